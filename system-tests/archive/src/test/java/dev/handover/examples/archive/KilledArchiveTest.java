package dev.handover.examples.archive;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.NodeId;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The process that uploads, the store's and the one that restores are killed with SIGKILL at any moment. After
 * each kill the group is restored: it has all numbers in order up to one that was sent, and all that were shown as
 * archived. {@code -Dhandover.archive.kills=200} for more rounds, {@code -Dseed} for the same moments.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
@Tag(Tier.SYSTEM)
@Tag(Tier.LONG)
class KilledArchiveTest {
    private static final int ROUNDS = Integer.getInteger("handover.archive.kills", 3);
    private static final Duration SOON = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private final long seed = Repetitions.seed();
    private final Random random = new Random(seed);
    private final int port = FreePort.next();
    private EmbeddedZooKeeper zooKeeper;
    private Child store;
    private Child uploader;
    private long acknowledged;
    private long archived;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .clientAddress("127.0.0.1", 0)
                .start();
        zooKeeper.awaitServing(SOON);
        Files.createDirectories(directory.resolve("archive"));
        startStore();
        startUploader();
    }

    @AfterEach
    void stop() {
        for (Child child : new Child[] {uploader, store}) {
            if (child != null) {
                child.close();
            }
        }
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }

    private Child start(Class<?> program, String... arguments) {
        return Program.java(program, "-Xmx256m")
                .with(arguments)
                .errorsTo(directory.resolve("log"))
                .limit(SOON)
                .start();
    }

    private void startStore() {
        store = start(StoreProcess.class, directory.resolve("archive").toString(), Integer.toString(port));
        store.awaitLine("ready");
    }

    private void startUploader() {
        uploader = start(
                ArchivingProcess.class,
                directory.resolve("a").toString(),
                zooKeeper.connectString(),
                Integer.toString(port));
        uploader.awaitLine("ready");
    }

    private void pause(int atMostMillis) {
        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(1_000 * atMostMillis)));
    }

    @Test
    void shouldRestoreWhatWasShownWhateverIsKilled() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            long before = Math.max(archived, Reported.by(uploader, "archived"));
            uploader.awaitLine(
                    "more archived than " + before,
                    line -> line.startsWith("archived ")
                            && Long.parseLong(line.substring("archived ".length())) > before);
            pause(500);
            String victim = List.of("uploader", "store", "restore").get(round % 3);
            Path target = directory.resolve("restored");
            String cluster = "round" + round;
            switch (victim) {
                case "uploader" -> {
                    uploader.kill();
                    note();
                }
                case "store" -> {
                    store.kill();
                    note();
                    startStore();
                }
                default -> {
                    note();
                    killRestore(target, cluster);
                }
            }
            long last = restored(target, cluster);
            String what = "round " + round + " of seed " + seed + ", in which the " + victim + " was killed: restored "
                    + last + ", archived " + archived + ", acknowledged " + acknowledged;
            System.out.println(what);
            assertThat(last).as(what).isGreaterThanOrEqualTo(archived);
            note(); // it may have gone on
            assertThat(last).as(what).isLessThanOrEqualTo(acknowledged + ArchivingProcess.WINDOW);
            if (!uploader.isAlive()) {
                startUploader();
            }
        }
        uploader.kill();
        assertThat(ArchiveVerification.verify(
                                new SocketStore(port), ArchiveKeys.none(), ArchivingProcess.GROUP, progress -> {})
                        .problems())
                .as("seed " + seed)
                .isEmpty();
    }

    private void note() {
        acknowledged = Math.max(acknowledged, Reported.by(uploader, "acknowledged"));
        archived = Math.max(archived, Reported.by(uploader, "archived"));
    }

    private void killRestore(Path target, String cluster) throws Exception {
        try (Child restore = start(
                RestoringProcess.class,
                target.toString(),
                zooKeeper.connectString(),
                cluster,
                Integer.toString(port))) {
            restore.awaitLine("ready");
            pause(1_000);
        }
    }

    /** Restores the group, unless a process has just done so, starts it, and gives its last number. */
    private long restored(Path target, String cluster) throws Exception {
        if (!Files.exists(target.resolve(ArchivingProcess.GROUP.value()))) {
            RestoringProcess.restore(target, zooKeeper.connectString(), cluster, port);
        }
        Numbers numbers = new Numbers();
        try (InMemoryNetwork network = new InMemoryNetwork();
                HaNode node = HaNode.builder(NodeId.of("a"))
                        .configurationStore(RestoringProcess.connect(zooKeeper.connectString(), cluster))
                        .transport(network.transport())
                        .dataDirectory(target)
                        .start()) {
            ReplicatedLog log = node.join(ArchivingProcess.GROUP, numbers);
            log.awaitInSync(SOON).get(SOON.toSeconds(), SECONDS);
            return log.read(Consistency.LINEARIZABLE, numbers::last).get(SOON.toSeconds(), SECONDS);
        } finally {
            Site.delete(target);
        }
    }
}
