package dev.handover.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The order of a candidate's reads and writes. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class ElectionClientTest {
    private static final String PATH = "/jobs/billing";
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final UUID instance = UUID.randomUUID();
    private Ensemble ensemble;
    private CuratorFramework curator;
    private CandidacyState state;

    @BeforeEach
    void start() throws Exception {
        ensemble = new Ensemble(directory);
        curator = ensemble.client(ensemble.connectString(), LONG);
        curator.blockUntilConnected();
        CandidacySettings settings = new CandidacySettings(
                "a", 0, "", null, LONG, LONG, LONG, ZooKeeperAccess.OPEN, null, null, null, false, null);
        state = new CandidacyState(curator, PATH, settings, instance);
    }

    @AfterEach
    void stop() throws Exception {
        state.loop.close();
        state.callbacks.close();
        ensemble.close();
    }

    @Test
    void shouldIgnoreAReadThatItsOwnWriteHasOvertaken() throws Exception {
        create(ViewReader.pauses(PATH), new byte[0]);
        create(ViewReader.leader(PATH), Records.encode(new Records.LeaderNode(1, "a", instance, "")));
        create(ViewReader.candidates(PATH) + "/a", Records.encode(new Candidate("a", instance, 0, "", 0)));
        ZooKeeper zooKeeper = curator.getZookeeperClient().getZooKeeper();
        CompletableFuture<View> first = new CompletableFuture<>();
        ElectionClient client = new ElectionClient(
                state,
                () -> {},
                (handle, view) -> first.complete(view),
                (handle, code) -> first.completeExceptionally(KeeperException.create(code)));

        // A new candidate needs a second request. Holding ZooKeeper's event thread puts that behind the write.
        CompletableFuture<Void> sent = new CompletableFuture<>();
        zooKeeper.sync(PATH, (rc, path, context) -> sent.join(), null);
        state.loop.execute(() -> {
            client.read(zooKeeper);
            client.write(zooKeeper, List.of(Op.delete(ViewReader.leader(PATH), -1)), code -> client.read(zooKeeper));
            sent.complete(null);
        });

        assertThat(first.get().leader()).as("the leader after its release").isNull();
    }

    private void create(String path, byte[] content) throws Exception {
        curator.create().creatingParentsIfNeeded().forPath(path, content);
    }
}
