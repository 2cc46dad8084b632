package dev.handover.jmh.snapshots;

import com.sun.management.OperatingSystemMXBean;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.Restore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.jmh.snapshots.Replicas.Replica;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * Measures how long it takes to archive a group in a directory, to verify the archive, to restore the group from it,
 * and to start the group until it serves. The group has a given number of entries, or a snapshot of a given size.
 */
final class RestoreMeasurement {
    /** Number of entries after which the first file of the log is deleted, so that a restore needs the snapshot. */
    private static final long DROPPED_ENTRIES = 100_000;

    /** Measures processor time, which depends less than elapsed time on other load. */
    private static final OperatingSystemMXBean PROCESS =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private final long entries;
    private final long stateBytes;
    private final int commandBytes;

    RestoreMeasurement(long entries, long stateBytes, int commandBytes) {
        this.entries = entries;
        this.stateBytes = stateBytes;
        this.commandBytes = commandBytes;
    }

    void run() throws Exception {
        if (entries > 0) {
            try (Replicas replicas = new Replicas(1 << 20)) {
                measure(replicas, entries + " entries of " + commandBytes + " bytes", true);
            }
        }
        if (stateBytes > 0) {
            try (Replicas replicas = new Replicas(stateBytes)) {
                Replica replica = founded(replicas);
                StartupMeasurement.write(replica, DROPPED_ENTRIES, commandBytes);
                replica.log().snapshot().get();
                replica.log().submit(new byte[commandBytes]).get();
                replica.log().snapshot().get(); // deletes the log before the previous snapshot
                replicas.stop("a");
                measure(replicas, "a snapshot of " + (stateBytes >> 20) + " MiB", false);
            }
        }
    }

    private static Replica founded(Replicas replicas) throws Exception {
        Replica replica = replicas.start("a", replicas.state());
        replica.awaitInSync();
        return replica;
    }

    private void measure(Replicas replicas, String what, boolean writes) throws Exception {
        replicas.archive();
        Replica replica = founded(replicas);
        long commands = timed("archived", what, () -> {
            if (writes) {
                StartupMeasurement.write(replica, entries, commandBytes);
            }
            awaitArchived(replicas, replica);
            return replica.state().commands();
        });
        replicas.stop("a");
        replicas.wipe("a");
        try (ArchiveStore store = ArchiveStores.open(replicas.archiveLocation())) {
            timed("verified", what, () -> {
                List<?> problems = ArchiveVerification.verify(store, ArchiveKeys.none(), Replicas.GROUP, progress -> {})
                        .problems();
                if (!problems.isEmpty()) {
                    throw new IllegalStateException("the archive is not sound: " + problems);
                }
                return problems;
            });
            timed("restored", what, () -> {
                try (ConfigurationStore configurations = replicas.configurations()) {
                    RestorePlan plan = Restore.from(store, Replicas.GROUP).plan(configurations, List.of());
                    return plan.carryOut(replicas.data("a"), progress -> {});
                }
            });
        }
        Replica again = timed("served", what, () -> founded(replicas));
        if (again.state().commands() != commands) {
            throw new IllegalStateException("there were " + commands + " commands before, and "
                    + again.state().commands() + " after the restore");
        }
    }

    private static void awaitArchived(Replicas replicas, Replica replica) throws Exception {
        try (ArchiveStore store = ArchiveStores.open(replicas.archiveLocation())) {
            long last = replica.log().status().commitIndex();
            while (replica.node()
                                    .archiveStatus(Replicas.GROUP)
                                    .map(ArchiveStatus::archivedIndex)
                                    .orElse(0L)
                            < last
                    || RestoreHistory.list(store, Replicas.GROUP).stream()
                            .allMatch(history -> history.states().isEmpty())) {
                Thread.sleep(50);
            }
        }
    }

    private static <T> T timed(String done, String what, Callable<T> task) throws Exception {
        long begin = System.nanoTime();
        long beginProcessor = PROCESS.getProcessCpuTime();
        T result = task.call();
        System.out.println(String.format(
                Locale.ROOT,
                "%s with %s: %.1f s, %.1f s of processor time",
                done,
                what,
                (System.nanoTime() - begin) / 1e9,
                (PROCESS.getProcessCpuTime() - beginProcessor) / 1e9));
        return result;
    }
}
