package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Redundancy;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.continuity.Incident;
import dev.handover.coordination.MemberAttributes;
import dev.handover.ops.OpsModel;
import dev.handover.replication.Pods.Observed;
import dev.handover.replication.Pods.Pod;
import dev.handover.replication.database.internal.StoreTable;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Replaces disposable nodes many times, and compares what is left with what was left after ten replacements. */
final class Replacements {
    /** Longer than sessions, records and alerts outlive their node. */
    private static final Duration FORGOTTEN = Duration.ofMinutes(11);

    /**
     * The objects in lists of recent events and samples, whose fixed lengths ten replacements do not reach, and in the
     * last segment of the log.
     */
    private static final Map<String, Integer> RECENT = Map.ofEntries(
            Map.entry("ClueCollector.noticed", 128 * 5),
            Map.entry("FailoverFields.inSync", 64 * 3),
            Map.entry("LeaderHistory.leaders", 64 * 5),
            Map.entry("Timeline.lines", OpsModel.MAX_EVENTS * 4),
            Map.entry("PeerConnections.lostNanos", 16 * 5),
            Map.entry("Members.logs", 16 * 4),
            Map.entry("EpochIndex.starts", 1000),
            Map.entry("Epochs.starts", 1000),
            Map.entry("ReplicaLog.tail", 1000),
            Map.entry("LogEntry.head", 1000),
            Map.entry("WindowedMinimum.floors", 200));

    /** Each replacement adds about four objects to the archive, which merges them when there are many. */
    private static final int ARCHIVE_ROWS = 300;

    /** This many single writes fill a replica's list of checkpoints, so that each count sees it full. */
    private static final int CHECKPOINTS = 64;

    private record Remains(int rows, int meters, int members, int audited, Map<String, Integer> objects) {}

    private final Pods pods;
    private final Observed survivor;
    private int replaced;

    private Replacements(Pods pods) throws Exception {
        this.pods = pods;
        Pod first = pods.start();
        survivor = pods.observe(pods.start(builder -> builder.attribute(MemberAttributes.PRIORITY, "-1")));
        pods.start();
        pods.sleep(Duration.ofSeconds(2));
        pods.kill(first); // a real failover, which must stay in the audit trail
        pods.start();
    }

    static void check(int count) throws Exception {
        try (Pods pods = new Pods(true)) {
            Replacements run = new Replacements(pods);
            Remains afterTen = run.replaceUpTo(10);
            Remains afterAll = run.replaceUpTo(count);

            Map<String, Integer> grown = new TreeMap<>();
            afterAll.objects().forEach((field, objects) -> {
                int more = objects - afterTen.objects().getOrDefault(field, 0);
                if (more > RECENT.getOrDefault(field, 10)) {
                    grown.put(field, more);
                }
            });
            assertThat(grown)
                    .as("additional objects, by the field that holds them")
                    .isEmpty();
            assertThat(afterAll)
                    .usingRecursiveComparison()
                    .ignoringFields("objects")
                    .isEqualTo(afterTen);
            assertThat(run.survivor.pod().node().continuity().export()).contains("\"failure\":\"killed\"");
        }
    }

    private Remains replaceUpTo(int count) throws Exception {
        HaNode node = survivor.pod().node();
        for (; replaced < count; replaced++) {
            if (replaced % 10 == 5) {
                replaceKilledFollower();
            } else {
                replaceOldest();
            }
        }
        for (int i = 0; i < CHECKPOINTS; i++) {
            pods.sleep(FORGOTTEN.dividedBy(CHECKPOINTS));
            survivor.pod().shared().counter("looks").add(1); // sessions expire with the next entry
        }
        survivor.model().snapshot();
        assertThat(pods.database.rowNames(ArchiveTable.NAME, Pods.CLUSTER)).hasSizeLessThan(ARCHIVE_ROWS);
        pods.await("the risks are known", () -> node.continuity().knownRisks().isPresent());
        assertThat(pods.redundancy().level()).isEqualTo(Redundancy.Level.FULL);
        assertThat(node.continuity().incidents()).hasSize(1).noneMatch(Incident::isOpen);
        assertThat(node.continuity().profiles().all()).hasSize(3);
        return new Remains(
                pods.database.rowNames(StoreTable.NAME, Pods.CLUSTER).size(),
                survivor.meters().getMeters().size(),
                node.members().size(),
                (int) node.continuity().export().lines().count(),
                new RetainedObjects(node, survivor.pod().shared(), survivor.metrics(), survivor.model()).counts());
    }

    private void replaceOldest() throws Exception {
        pods.takeWarnings();
        Pod oldest = pods.running.get(1);
        pods.start();
        pods.sleep(Duration.ofMillis(1200)); // it writes its profile
        pods.stop(oldest);
        assertThat(pods.takeWarnings()).isEmpty();
    }

    /** The follower dies with a lock. */
    private void replaceKilledFollower() throws Exception {
        Pod follower = pods.running.get(pods.running.get(1) == pods.leader() ? 2 : 1);
        assertThat(follower.shared().tryLock("billing", Duration.ofSeconds(1))).isNotNull();
        pods.kill(follower);
        pods.start();
        pods.sleep(Duration.ofSeconds(1));
    }
}
