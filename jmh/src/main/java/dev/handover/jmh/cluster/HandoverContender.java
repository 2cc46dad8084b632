package dev.handover.jmh.cluster;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStores;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.examples.harness.LocalSecret;
import dev.handover.jmh.copies.Copies;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Consistency;
import dev.handover.replication.EventLoopLog;
import dev.handover.replication.HaNode;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * This project: with voters and the defaults, with certificates, with an archive on the same disk, with ZooKeeper,
 * without records of outcomes, or in an earlier release.
 */
final class HandoverContender implements Contender {
    static final String NAME = "handover";
    static final String TLS = "handover-tls";
    static final String ARCHIVE = "handover-archive";
    static final String ZOOKEEPER = "handover-zookeeper";
    static final String UNRECORDED = "handover-unrecorded";
    static final String EARLIER = "handover-earlier";
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final String name;
    private final boolean tls;
    private final boolean archive;
    private final boolean voters;

    /**
     * Creates the system.
     *
     * @param name one of the names above
     */
    HandoverContender(String name) {
        this.name = name;
        tls = name.equals(TLS);
        archive = name.equals(ARCHIVE);
        voters = !name.equals(ZOOKEEPER);
    }

    static String node(int replica) {
        return "n" + replica;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String title() {
        return switch (name) {
            case TLS -> "Handover with certificates";
            case ARCHIVE -> "Handover with an archive";
            case ZOOKEEPER -> "Handover with ZooKeeper";
            case UNRECORDED -> "Handover without records";
            case EARLIER -> "Handover, earlier";
            default -> "Handover";
        };
    }

    @Override
    public String version() {
        return name.equals(EARLIER) ? "of " + jars().get(0) : "of this checkout";
    }

    @Override
    public List<Path> jars() {
        Path jar = Path.of(System.getProperty("earlier", ""));
        if (name.equals(EARLIER) && !Files.isRegularFile(jar)) {
            throw new IllegalArgumentException(EARLIER + " needs the benchmarks.jar of that release, and '" + jar
                    + "' is no file; put -Dearlier=JAR before -jar");
        }
        return name.equals(EARLIER) ? List.of(jar) : List.of();
    }

    /** An earlier release knows only the usual name. */
    @Override
    public String replicaName() {
        return name.equals(EARLIER) ? NAME : name;
    }

    @Override
    public List<String> settings() {
        return List.of(
                (tls ? "TLS between the replicas (mutual, the JDK's, EC certificates), else " : "")
                        + (archive ? "an archive in a directory on the disk of the replicas, else " : "")
                        + "defaults, with a snapshot after every 256 MiB of log; all replicas are in the"
                        + " in-sync set during each slice, which is checked; each syncs every command, and of"
                        + " three or more a commit does not wait for the slowest",
                "client: one frame for each command over TCP to the leader's process, which submits it to its replicated log",
                voters
                        ? "the replicas are the voters"
                        : "ZooKeeper: one embedded server in the benchmark's own process");
    }

    @Override
    public boolean reads() {
        return true;
    }

    @Override
    public boolean needsZooKeeper() {
        return !voters;
    }

    @Override
    public void prepare(Layout layout) throws IOException, InterruptedException {
        if (tls) {
            BenchmarkTls.make(layout);
        }
        if (archive) {
            Files.createDirectories(archive(layout));
        }
    }

    private static Path archive(Layout layout) {
        return layout.directory().resolve("archive");
    }

    /** All replicas vote, or all but one if their number is even. */
    private static String voters(Layout layout) {
        int count = (layout.replicas() - 1) / 2 * 2 + 1;
        return IntStream.range(0, Math.min(5, count))
                .mapToObj(replica -> node(replica) + "=" + Layout.HOST + ":" + layout.port(replica, 1))
                .collect(Collectors.joining(","));
    }

    @Override
    public Server serve(Layout layout, int self) throws Exception {
        Ledger ledger = new Ledger();
        NettyTransport.Builder transport =
                NettyTransport.builder(Layout.HOST, layout.port(self, 1)).secret(LocalSecret.VALUE);
        if (tls) {
            transport.tls(BenchmarkTls.options(layout));
        }
        HaNode.Builder builder = HaNode.builder(NodeId.of(node(self)))
                .transport(transport.build())
                .dataDirectory(layout.data(self));
        if (voters) {
            builder.voters(voters(layout));
        } else {
            builder.configurationStore(ZooKeeperConfigurationStore.builder(layout.zooKeeper())
                    .cluster("handover")
                    .build());
        }
        if (archive) {
            builder.archive(ArchiveStores.open("file:" + archive(layout)));
        }
        HaNode node = builder.start();
        ReplicatedLog log =
                node.join(GroupId.of("bench-" + layout.directory().getFileName()), new InPlaceStateMachine() {
                    @Override
                    public boolean recordsOutcomes() {
                        return !name.equals(UNRECORDED);
                    }

                    @Override
                    public byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command) {
                        long applied = ledger.apply(command.getLong());
                        byte[] result = new byte[Long.BYTES];
                        Ledger.putNumber(result, applied);
                        return result;
                    }

                    @Override
                    public StateSnapshot snapshot() {
                        return (StateSnapshot.Handle) ledger.snapshot()::writeTo;
                    }

                    @Override
                    public void restore(InputStream in) throws IOException {
                        ledger.restore(in);
                    }
                });
        log.awaitInSync(WAIT).get();
        Front.listen(layout.port(self, 0), eventLoop -> new OnEventLoop(log, log.onEventLoop(eventLoop), ledger));
        return new Server(() -> log.status().role().leads(), ledger, () -> Copies.of(log.status()));
    }

    private record OnEventLoop(ReplicatedLog log, EventLoopLog own, Ledger ledger) implements Front.Backend {
        @Override
        public boolean leads() {
            return log.status().role().leads();
        }

        @Override
        public void submit(byte[] command, Front.Answer answer) {
            submit(ByteBuffer.wrap(command), answer);
        }

        @Override
        public void submit(ByteBuffer command, Front.Answer answer) {
            own.submit(command, answer);
        }

        @Override
        public void read(Front.Answer answer) {
            own.read(Consistency.LINEARIZABLE, ledger::applied).whenComplete(answer);
        }
    }

    @Override
    public Client connect(Layout layout) throws Exception {
        return new FrontClient(layout);
    }
}
