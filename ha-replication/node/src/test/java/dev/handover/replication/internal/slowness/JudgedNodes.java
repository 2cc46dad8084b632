package dev.handover.replication.internal.slowness;

import dev.handover.NodeId;
import dev.handover.replication.internal.disk.SyncTimes;
import dev.handover.replication.internal.slowness.SlownessJudge.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Nodes that measure, report and judge on a simulated clock, each at another moment of the interval. */
final class JudgedNodes {
    /** More syncs in a period are not simulated. They would only make the median steadier. */
    private static final int MAX_SYNCS = 15;

    private static final long INTERVAL_MICROS = SlownessJudge.INTERVAL_NANOS / 1000;

    /** A node, with the conditions under which it runs. */
    final class Node {
        final NodeId id;
        final PeerTimings peers = new PeerTimings();
        final SlownessJudge judge = new SlownessJudge(peers, nowNanos);
        private final SyncTimes syncs = new SyncTimes();
        private final RoundTrips roundTrips = new RoundTrips();

        double syncMicros = 200;
        int files = 1;
        long bytesOfSync = 300;
        /** Added to each message from and to this node. */
        double wayMicros = 50;

        long pausedMillis;
        long collectedMillis;
        boolean snapshots;
        boolean reports = true;

        Node(String name) {
            id = NodeId.of(name);
        }

        boolean isSlow() {
            return judge.score().slow();
        }

        private void look() {
            long left = INTERVAL_MICROS;
            for (int i = 0; i < Math.min(writes, MAX_SYNCS) && left > 0; i++) {
                long micros = (long) (syncMicros * jitter());
                syncs.add(micros * 1000, files, bytesOfSync);
                left -= micros;
            }
            SyncTimes.Period period = syncs.take();
            judge.judge(
                    new Measured(period, pausedMillis * 1_000_000, collectedMillis * 1_000_000, snapshots), nowNanos);
            for (Node other : all) {
                if (other != this && reports) {
                    report(period, other);
                }
            }
        }

        private void report(SyncTimes.Period period, Node to) {
            byte[] sent = new TimingReport(
                            false,
                            false,
                            false,
                            period.medianMicros(),
                            period.loadPercent(),
                            judge.pausedPermille(),
                            roundTrips.echo(to.id, nowNanos))
                    .encode();
            TimingReport report = Objects.requireNonNull(TimingReport.decode(sent));
            double way = Math.min((wayMicros + to.wayMicros) * jitter(), INTERVAL_MICROS / (all.size() + 1.0));
            to.roundTrips.received(id, report.echo(), nowNanos + (long) (way * 1000));
            to.peers.received(id, report, nowNanos);
        }
    }

    final SplittableRandom random;
    final List<Node> all = new ArrayList<>();
    /** Commands in each period; all nodes write them. */
    int writes = 1000;

    private long nowNanos = Long.MAX_VALUE - Duration.ofSeconds(20).toNanos(); // the clock overflows, as it may

    JudgedNodes(long seed, String... names) {
        random = new SplittableRandom(seed);
        for (String name : names) {
            all.add(new Node(name));
        }
    }

    /** Log-normal around 1; one value in fifty is from a Pareto tail without a finite variance, from 5 times on. */
    private double jitter() {
        return random.nextInt(50) == 0
                ? 5 / Math.pow(1 - random.nextDouble(), 1 / 1.1)
                : Math.exp(0.5 * random.nextGaussian());
    }

    /** Lets one interval pass. */
    void step() {
        for (Node node : all) {
            nowNanos += SlownessJudge.INTERVAL_NANOS / all.size();
            node.look();
        }
    }

    /** Returns the time until the condition holds, or the limit if it never does. */
    Duration until(Duration limit, BooleanSupplier condition) {
        long passed = 0;
        for (; passed < limit.toNanos() && !condition.getAsBoolean(); passed += SlownessJudge.INTERVAL_NANOS) {
            step();
        }
        return Duration.ofNanos(passed);
    }

    boolean anyIsSlow() {
        return all.stream().anyMatch(node -> node.judge.finding() != null);
    }
}
