package dev.handover.compatibility;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.RecordStore;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Program;
import dev.handover.leadership.Leadership;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A ZooKeeper and a node whose groups count, with all their data in one directory. {@code compatibility/record} runs it with
 * the classes of a release, and {@link StoredDataTest} opens what is left with those of today.
 */
final class StoredData implements AutoCloseable {
    static final String ELECTION = "/jobs/billing";
    static final String RECORD = "note";
    static final byte[] CONTENT = "kept".getBytes(StandardCharsets.US_ASCII);

    private static final int GROUPS = 12; // from eight busy ones on they share a journal
    private static final int ROUNDS = 100;
    private static final long LIMIT = 60;

    final Map<String, Numbers> states = new LinkedHashMap<>();
    final Map<String, ReplicatedLog> logs = new LinkedHashMap<>();
    final EmbeddedZooKeeper zooKeeper;
    final HaNode node;
    final LeaderElection election;

    StoredData(Path directory) throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(Duration.ofSeconds(LIMIT));
        election = LeaderElection.builder(zooKeeper.connectString(), ELECTION)
                .candidate("a")
                .start();
        node = HaNode.builder(NodeId.of("a"))
                .configurationStore(ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                        .cluster("handover")
                        .build())
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(directory.resolve("a"))
                .start();
        for (int i = 0; i < GROUPS; i++) {
            String name = "group-" + i;
            states.put(name, new Numbers());
            logs.put(name, node.join(GroupId.of(name), states.get(name)));
        }
    }

    /** The epoch in which it leads the election. */
    long epoch() {
        Leadership leading = Await.value("it leads", election::current, Leadership.Leading.class::isInstance);
        return ((Leadership.Leading) leading).epoch();
    }

    @Override
    public void close() {
        election.close();
        node.close();
        zooKeeper.close();
    }

    /** Arguments: an empty directory, and {@code closed} or {@code killed}. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        StoredData data = new StoredData(directory);
        data.node
                .records()
                .compareAndSet(RECORD, RecordStore.NOT_EXISTING, CONTENT)
                .get(LIMIT, SECONDS);
        int written = 0;
        while (written < ROUNDS) {
            data.write(written++);
        }
        for (int i = 0; i < GROUPS; i += 3) { // some begin with a snapshot
            data.logs.get("group-" + i).snapshot().get(LIMIT, SECONDS);
        }
        while (written < 2 * ROUNDS || !data.hasJournal(directory)) {
            data.write(written++);
        }
        Files.writeString(directory.resolve("promised.txt"), written + " " + data.epoch());
        if (arguments[1].equals("killed")) {
            Program.of("kill", "-9", String.valueOf(ProcessHandle.current().pid()))
                    .start();
            while (true) {
                data.write(written++);
            }
        }
        data.close();
    }

    /** One command for each group, all at the same time. */
    private void write(int number) throws Exception {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (ReplicatedLog log : logs.values()) {
            answers.add(log.submit(Numbers.command(number)));
        }
        for (CompletableFuture<byte[]> answer : answers) {
            answer.get(LIMIT, SECONDS);
        }
    }

    private boolean hasJournal(Path directory) throws IOException {
        Path journals = directory.resolve("a/_journal");
        if (!Files.isDirectory(journals)) {
            return false;
        }
        try (var files = Files.newDirectoryStream(journals, "*.journal")) {
            return files.iterator().hasNext();
        }
    }
}
