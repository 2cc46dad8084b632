package dev.handover.compatibility;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.comparison.AnswerComparison;
import dev.handover.replication.protocol.Message;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.transport.Envelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Uses only what preview 10 has, too: {@link ReleasedLibraries} runs it with those classes. */
final class ValidatingNode implements ValidatingInstance {
    /** Small, so that a snapshot soon lets a node delete the beginning of its log. */
    static final int SEGMENT_BYTES = 16 << 10;

    private final List<String> differences = new CopyOnWriteArrayList<>();
    private final BreakableTransport connections = new BreakableTransport(NettyTransport.listen("127.0.0.1", 0));
    private final ValidatedNumbers numbers;
    private final HaNode node;
    private final ReplicatedLog log;

    /** Starts a node with a disk. */
    ValidatingNode(String name, String zooKeeper, Path directory, int minimum) {
        this(name, zooKeeper, directory, minimum, true);
    }

    /** @param reports false if the node's reports do not reach its leader, so that its replay is never compared */
    ValidatingNode(String name, String zooKeeper, Path directory, int minimum, boolean reports) {
        this(
                HaNode.builder(NodeId.of(name))
                        .configurationStore(ZooKeeperConfigurationStore.connect(zooKeeper))
                        .dataDirectory(directory)
                        .storage(StorageOptions.defaults().withSegmentBytes(SEGMENT_BYTES))
                        .snapshotMarginEntries(0),
                minimum,
                reports);
    }

    /** Starts a disposable instance. */
    ValidatingNode(DataSource database, Path directory, int minimum) {
        this(HaNode.builder().database(database, "shop").temporaryDirectory(directory), minimum, true);
    }

    private ValidatingNode(HaNode.Builder builder, int minimum, boolean reports) {
        numbers = new ValidatedNumbers(minimum);
        node = builder.transport(connections.transport())
                .attribute("version", "from" + minimum)
                .failureTimeout(Duration.ofSeconds(2)) // also on a busy machine
                .commandTimeout(Await.LIMIT)
                .start();
        node.events().subscribe(event -> {
            if (event instanceof HaEvent.ReplicasDiffer difference) {
                differences.add(difference.explained());
            }
        });
        if (!reports) {
            connections.drop(this::isReport);
        }
        log = node.join(GroupId.of("numbers"), numbers);
    }

    private boolean isReport(Envelope envelope) {
        return envelope.message() instanceof Message.Replies replies
                && AnswerComparison.isIn(replies)
                && node.status(envelope.group())
                        .filter(status -> status.role().leads())
                        .isEmpty();
    }

    @Override
    public String name() {
        return node.id().value();
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return log.submit(command);
    }

    @Override
    public void awaitReady() throws Exception {
        Await.get(log.awaitInSync(Await.LIMIT));
    }

    @Override
    public boolean isLeader() {
        return log.status().role() == Role.LEADER;
    }

    @Override
    public int featureLevel() {
        return Objects.requireNonNull(log.status().configuration(), "configuration")
                .featureLevel();
    }

    @Override
    public List<Integer> applied() {
        return numbers.applied();
    }

    @Override
    public List<Integer> read() throws Exception {
        return Await.get(log.read(Consistency.LINEARIZABLE, numbers::applied));
    }

    @Override
    public @Nullable String fault() {
        return log.status().fault();
    }

    @Override
    public List<String> inSync() {
        Configuration configuration = log.status().configuration();
        return configuration == null
                ? List.of()
                : configuration.inSync().stream()
                        .map(replica -> replica.node().value())
                        .toList();
    }

    @Override
    public List<String> differences() {
        return List.copyOf(differences);
    }

    @Override
    public int restores() {
        return numbers.restores();
    }

    @Override
    public void snapshot() throws Exception {
        Await.get(log.snapshot());
    }

    @Override
    public void transferTo(String target) throws Exception {
        Await.get(log.transferTo(NodeId.of(target)));
    }

    @Override
    public void disconnect() {
        connections.disconnect();
    }

    @Override
    public void close() {
        node.close();
    }
}
