package dev.handover.examples.kv.system;

import dev.handover.Await;
import dev.handover.examples.kv.KvCluster;
import dev.handover.examples.kv.KvNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each node has a small file system of its own. */
class FullDiskIT extends SystemTest {

    @Test
    void shouldContinueOnAnotherNodeWhenTheLeadersDiskIsFull() throws IOException {
        KvCluster.Builder smallFiles = nodes(3).serverOptions(
                        "--timeout", COMMAND_TIMEOUT.toSeconds() + "s",
                        "--segment-size", "64k",
                        "--disk-reserve", "1024k");
        try (NodeDisks disks = NodeDisks.mount(directory, List.of("a", "b", "c"), new ArrayList<>())) {
            play(smallFiles, (cluster, load) -> {
                KvNode full = cluster.leader();
                disks.fill(full.id(), 0);

                Await.until("NO_ROOM in " + full.log(), () -> Files.readString(full.log())
                        .contains("NO_ROOM"));
                cluster.awaitOtherLeader(full);
                load.awaitWrites(200);

                disks.free(full.id());
                full.kill(); // its replica may have stopped, and then needs a restart
            });
        }
    }
}
