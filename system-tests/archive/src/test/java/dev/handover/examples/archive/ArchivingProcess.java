package dev.handover.examples.archive;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A process with the only node of a group, which archives itself while it writes numbers: data directory,
 * ZooKeeper, port of the {@link StoreProcess}. It says {@code acknowledged N} and {@code archived N}, which is
 * what an operator is shown.
 */
final class ArchivingProcess {
    static final GroupId GROUP = GroupId.of("numbers");
    /** Numbers that are sent before one of them is acknowledged. */
    static final int WINDOW = 8;

    private static final int REST = 2_000;
    private static final Duration START = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private ArchivingProcess() {}

    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        Numbers numbers = new Numbers();
        ArchiveSettings archive = ArchiveSettings.of(new SocketStore(Integer.parseInt(arguments[2])))
                .withInterval(Duration.ofMillis(100))
                .withRetention(Duration.ofMinutes(1));
        try (InMemoryNetwork network = new InMemoryNetwork()) {
            HaNode node = HaNode.builder(NodeId.of("a"))
                    .configurationStore(ZooKeeperConfigurationStore.builder(arguments[1])
                            .cluster("handover")
                            .build())
                    .transport(network.transport())
                    .dataDirectory(Path.of(arguments[0]))
                    .storage(new StorageOptions(4 << 20, 0))
                    .snapshotBytes(16 << 20)
                    .archive(archive)
                    .start();
            ReplicatedLog log = node.join(GROUP, numbers);
            log.awaitInSync(START).get(START.toSeconds(), TimeUnit.SECONDS);
            log.read(Consistency.LINEARIZABLE, numbers::last).get(START.toSeconds(), TimeUnit.SECONDS);
            System.out.println("ready");
            write(node, log, numbers);
        }
    }

    /** Until it is killed. */
    private static void write(HaNode node, ReplicatedLog log, Numbers numbers) throws Exception {
        NavigableMap<Instant, Long> times = new TreeMap<>();
        Random random = new Random(1);
        byte[] rest = new byte[REST];
        long number = numbers.last();
        while (true) {
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            for (int i = 0; i < WINDOW; i++) {
                random.nextBytes(rest);
                answers.add(log.submit(Numbers.command(++number, rest)));
            }
            for (CompletableFuture<byte[]> answer : answers) {
                answer.get(START.toSeconds(), TimeUnit.SECONDS);
            }
            times.put(Instant.now(), number);
            System.out.println("acknowledged " + number);
            System.out.println("archived " + archived(node.archiveStatus(GROUP).orElseThrow(), numbers, times));
            LockSupport.parkNanos(PAUSE_NANOS); // so that the archive does not get too large
        }
    }

    private static long archived(ArchiveStatus status, Numbers numbers, NavigableMap<Instant, Long> times) {
        if (status.restorableSince() == null || status.completeUntil() == null) {
            return 0;
        }
        var before = times.lowerEntry(status.completeUntil());
        return Math.max(numbers.upTo(status.archivedIndex()), before == null ? 0 : before.getValue());
    }
}
