package dev.handover.compatibility;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.ArchiveStores;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.EvidenceKey;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * A pair of nodes that archives its group, encrypted, and records its failovers, signed, with everything that it leaves in
 * one directory. {@code compatibility/record} runs it with the classes of a release, and {@link StoredHistoryTest} reads
 * what is left with those of today.
 */
final class StoredHistory implements AutoCloseable {
    static final GroupId GROUP = GroupId.of("numbers");
    static final String ELECTION = "/jobs/billing";
    static final String RECORDS = "records.jsonl";
    static final String CHECKPOINT = "checkpoint.txt";
    static final String ELECTIONS = "elections";
    static final String PUBLIC_KEY = "public.pem";
    static final int WRITTEN = 3200;
    static final Duration LIMIT = Duration.ofSeconds(60);
    static final ArchiveKeys KEYS = ArchiveKeys.of("2026-12:"
            + Base64.getEncoder()
                    .encodeToString("an archive key of thirty-two byt".getBytes(StandardCharsets.US_ASCII)));

    private static final String PRIVATE_KEY = "private.pem";
    /** So much that the log loses its beginning, and the archive has to begin with a snapshot. */
    private static final int BEFORE_THE_ARCHIVE = 3000;

    final EmbeddedZooKeeper zooKeeper;
    final List<HaNode> nodes = new ArrayList<>();
    final List<ReplicatedLog> logs = new ArrayList<>();
    final List<Numbers> states = new ArrayList<>();

    StoredHistory(Path directory) throws Exception {
        this(directory, true);
    }

    private StoredHistory(Path directory, boolean archives) throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(LIMIT);
        for (String name : List.of("a", "b")) {
            HaNode.Builder builder = HaNode.builder(NodeId.of(name))
                    .configurationStore(ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                            .cluster("handover")
                            .build())
                    .transport(NettyTransport.listen("127.0.0.1", 0))
                    .dataDirectory(directory.resolve(name))
                    .storage(new StorageOptions(64 << 10, 0))
                    .snapshotMarginEntries(0)
                    .evidenceKey(EvidenceKey.read(directory.resolve(PRIVATE_KEY)))
                    .drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO));
            if (archives) {
                builder.archive(ArchiveSettings.of(ArchiveStores.open(archive(directory)))
                        .withInterval(Duration.ofMillis(100))
                        .withKeys(KEYS));
            }
            HaNode node = builder.start();
            nodes.add(node);
            states.add(new Numbers());
            logs.add(node.join(GROUP, states.get(states.size() - 1)));
        }
        for (ReplicatedLog log : logs) { // not before both run: only the one that was closed last can lead
            log.awaitInSync(LIMIT).get(60, SECONDS);
        }
    }

    static String archive(Path directory) {
        return "file:" + directory.resolve("archive");
    }

    void write(int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            logs.get(0).submit(Numbers.command(i)).get(60, SECONDS);
        }
    }

    /** Number of the node that leads. */
    private int leader() throws InterruptedException {
        Await.until("one node leads", () -> logs.stream()
                .anyMatch(log -> log.status().role() == Role.LEADER));
        return logs.get(0).status().role() == Role.LEADER ? 0 : 1;
    }

    /** Gives the leadership to the other node. */
    void transfer() throws Exception {
        int leader = leader();
        logs.get(leader).transferTo(nodes.get(1 - leader).id()).get(60, SECONDS);
    }

    /** Waits until everything that is committed can be restored from the archive. */
    void awaitArchived() throws InterruptedException {
        long last = logs.get(0).status().commitIndex();
        Await.until("archived up to " + last, () -> nodes.stream().anyMatch(node -> node.archiveStatus(GROUP)
                .filter(status -> status.restorableSince() != null)
                .map(ArchiveStatus::archivedIndex)
                .filter(index -> index >= last)
                .isPresent()));
    }

    /** Lines of the records that the nodes keep. */
    List<String> records() {
        return Continuity.of(nodes.get(0)).export().lines().toList();
    }

    @Override
    public void close() {
        nodes.forEach(HaNode::close);
        zooKeeper.close();
    }

    /** Argument: an empty directory. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        Files.createDirectories(directory.resolve("archive"));
        makeKeys(directory);
        try (StoredHistory history = new StoredHistory(directory, false)) {
            for (int i = 0; i < BEFORE_THE_ARCHIVE; i += 500) {
                history.write(i, i + 500);
                for (ReplicatedLog log : history.logs) {
                    log.snapshot().get(60, SECONDS);
                }
            }
        }
        try (StoredHistory history = new StoredHistory(directory)) {
            int half = (BEFORE_THE_ARCHIVE + WRITTEN) / 2;
            history.write(BEFORE_THE_ARCHIVE, half);
            history.transfer();
            Await.until("the transfer is recorded", () -> !history.records().isEmpty());
            Continuity.of(history.nodes.get(history.leader()))
                    .drill(DrillKind.HAND_OVER, GROUP)
                    .get(60, SECONDS);
            Await.until("the drill is recorded", () -> history.records().size() > 1);
            history.write(half, WRITTEN);
            history.awaitArchived();
            try (Stream<Path> archived = Files.walk(directory.resolve("archive/" + GROUP))) {
                if (archived.noneMatch(file -> file.getParent().endsWith("snapshot"))) {
                    throw new IllegalStateException("the archive has no snapshot: write more before it begins");
                }
            }
            Continuity continuity = Continuity.of(history.nodes.get(0));
            Files.writeString(directory.resolve(RECORDS), continuity.export());
            Files.writeString(directory.resolve(CHECKPOINT), continuity.checkpoint());
            recordElections(history.zooKeeper.connectString(), directory);
        }
    }

    private static void makeKeys(Path directory) throws GeneralSecurityException, IOException {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        writePem(
                directory.resolve(PRIVATE_KEY), "PRIVATE KEY", pair.getPrivate().getEncoded());
        writePem(directory.resolve(PUBLIC_KEY), "PUBLIC KEY", pair.getPublic().getEncoded());
    }

    private static void writePem(Path file, String type, byte[] content) throws IOException {
        Files.writeString(
                file,
                "-----BEGIN " + type + "-----\n"
                        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + type
                        + "-----\n");
    }

    /** The leadership of an election without a log goes from one candidate to the other. */
    private static void recordElections(String zooKeeper, Path directory) throws Exception {
        LeaderElection second;
        try (LeaderElection first = candidate(zooKeeper, directory, "a")) {
            Await.until("a leads", first::isLeader);
            second = candidate(zooKeeper, directory, "b");
        }
        try (second) {
            Await.until("b leads", second::isLeader);
            Await.until("the change is recorded", () -> !elections(directory).isEmpty());
        }
    }

    private static LeaderElection candidate(String zooKeeper, Path directory, String name) throws IOException {
        return LeaderElection.builder(zooKeeper, ELECTION)
                .candidate(name)
                .recordFailovers(directory.resolve(ELECTIONS))
                .start();
    }

    /** What the candidates of the election have recorded, one text for each that has seen a change. */
    static List<String> elections(Path directory) {
        try (var files = Files.newDirectoryStream(directory.resolve(ELECTIONS), "*.jsonl")) {
            List<String> records = new ArrayList<>();
            for (Path file : files) {
                if (Files.size(file) > 0) {
                    records.add(Files.readString(file));
                }
            }
            return records;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
