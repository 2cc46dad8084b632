package dev.handover.compatibility;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.Outbox;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Uses only what preview 3 has, because {@link ReleasedLibraries} also runs it with those classes. */
final class SiteNode implements SiteInstance {

    private static final Duration CENTURY = Duration.ofDays(36_500);

    private final Mails mails = new Mails();
    private final HaNode node;
    private final ReplicatedLog log;
    private final SharedState shared;

    /** Has a message for each number. */
    private static final class Mails implements StateMachine {
        final Numbers numbers = new Numbers();
        final Outbox outbox = new Outbox();

        @Override
        public byte[] apply(Command command) {
            outbox.add(command.payload());
            return numbers.apply(command);
        }

        @Override
        public StateSnapshot snapshot() {
            return numbers.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            numbers.restore(in);
        }

        @Override
        public Outbox outbox() {
            return outbox;
        }
    }

    SiteNode(String name, int port, String voters, String otherSite, boolean second, Path directory) {
        this(name, port, voters, otherSite, second, directory, Await.LIMIT);
    }

    /** Returns a node that keeps the way back to the last release. */
    static SiteNode withWayBack(
            String name, int port, String voters, String otherSite, boolean second, Path directory) {
        HaNode.Builder builder = HaNode.builder(NodeId.of(name)).maxFeatureLevel(FeatureLevels.LONG_LEASE);
        return new SiteNode(builder.commandTimeout(Await.LIMIT), port, voters, otherSite, second, directory);
    }

    SiteNode(String name, int port, String voters, String otherSite, boolean second, Path directory, Duration timeout) {
        this(HaNode.builder(NodeId.of(name)).commandTimeout(timeout), port, voters, otherSite, second, directory);
    }

    private SiteNode(
            HaNode.Builder builder, int port, String voters, String otherSite, boolean second, Path directory) {
        node = builder.voters(voters)
                .otherSite(otherSite)
                .secondSite(second)
                .transport(NettyTransport.listen("127.0.0.1", port))
                .dataDirectory(directory)
                .start();
        log = node.join(GroupId.of("mails"), mails);
        StateMachine machine = SharedState.stateMachine();
        shared = SharedState.of(node.join(GroupId.of("shared"), machine), machine); // does not wait for the others
    }

    /** For calls that only the classes of today have. */
    SharedState shared() {
        return shared;
    }

    private List<ReplicatedLog> logs() {
        return node.groups().stream()
                .map(group -> node.log(group).orElseThrow())
                .toList();
    }

    @Override
    public void awaitReady() throws Exception {
        for (ReplicatedLog each : logs()) {
            Await.get(each.awaitInSync(Await.LIMIT));
        }
    }

    @Override
    public List<String> siteStates() {
        return node.groups().stream()
                .map(group -> node.siteStatus(group).orElseThrow().state().name())
                .toList();
    }

    @Override
    public void write(int number) throws Exception {
        shared.map("lasting").put("key " + number, "value " + number);
        shared.map("expiring").put("key " + number, "value " + number, CENTURY);
        shared.counter("written").add(1);
        Await.get(log.submit(Numbers.command(number)));
    }

    @Override
    public long nextToken() {
        try (SharedLock lock = shared.tryLock("billing", Await.LIMIT)) {
            return lock.token();
        }
    }

    @Override
    public boolean takePermit() {
        return shared.limit("payments", 1000, Duration.ofSeconds(1)).tryAcquire();
    }

    @Override
    public void snapshot() throws Exception {
        for (ReplicatedLog each : logs()) {
            Await.get(each.snapshot());
        }
    }

    @Override
    public Map<String, String> map(String name) {
        return shared.map(name).view();
    }

    @Override
    public long count() {
        return shared.counter("written").get();
    }

    @Override
    public List<Integer> applied() throws Exception {
        return Await.get(log.read(Consistency.LINEARIZABLE, mails.numbers::applied));
    }

    @Override
    public void deliverTo(Map<Long, Integer> delivered) {
        mails.outbox.deliver(messages -> {
            for (Outbox.Message message : messages) {
                delivered.put(message.id(), Integer.valueOf(new String(message.payload(), StandardCharsets.US_ASCII)));
            }
        });
    }

    @Override
    public long undelivered() {
        return mails.outbox.backlog().messages();
    }

    @Override
    public void close() {
        node.close();
    }
}
