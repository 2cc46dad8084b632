package dev.handover.continuity.internal.risk;

import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Predicts when the disk of a data directory is full. Pure, and for one thread at a time.
 *
 * <p>Six hours cannot tell a trend from the rising part of a daily cycle. They count only if the disk would be full
 * before the cycle ends. Growth through more than a whole day counts for a week ahead, because new logs also grow
 * until their first compaction. Growth over five days counts for a month. Half an hour of growth counts for two
 * hours.
 */
public final class DiskTrend {
    private static final int SOON = 2;
    private static final int DAY = 24;
    private static final int WEEK = 7 * DAY;
    private static final int MONTH = 30 * DAY;

    private final NodeId node;
    private final String directory;
    private final long reserveBytes;
    /** The free space with a negative sign, so that it rises as the disk fills. */
    private final WindowedMinimum used = new WindowedMinimum(Duration.ofHours(1), 8 * DAY);

    private final WindowedMinimum usedLately = new WindowedMinimum(Duration.ofMinutes(5), 7);
    private final WindowedMinimum free = new WindowedMinimum(Duration.ofHours(1), 2);

    /** @param reserveBytes free space at which the disk counts as full */
    public DiskTrend(NodeId node, String directory, long reserveBytes) {
        this.node = node;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    /** Adds a sample and returns the risk. With slow growth, its text changes hourly, and when space was freed. */
    public Optional<Risk> sample(long millis, long freeBytes) {
        used.add(millis, -freeBytes);
        usedLately.add(millis, -freeBytes);
        free.add(millis, freeBytes);
        if (freeBytes <= reserveBytes) {
            return Optional.of(risk(
                    Risk.Severity.CRITICAL,
                    "the disk has less free space than the reserve of " + RiskText.bytes(reserveBytes)
                            + ". As a leader, the node refuses commands when its log needs another file",
                    "free space"));
        }
        return quickly(freeBytes).or(() -> slowly(freeBytes));
    }

    private Optional<Risk> quickly(long freeBytes) {
        double room = Math.max(0, coarse(freeBytes) - reserveBytes);
        return Growth.steady(usedLately.rises(1, 7), 6)
                .filter(growth -> room / growth.slow() <= SOON)
                .map(growth -> filling(growth, room));
    }

    private Optional<Risk> slowly(long freeBytes) {
        long most = Math.max(-used.ago(1).orElse(-freeBytes), coarse(freeBytes));
        // The disk is full when the peaks reach the reserve. A swing in only one of two hours was a step.
        double room = Math.max(0, most - Math.min(swing(1), swing(2)) - reserveBytes);
        return Growth.mostly(used.rises(1, 7), 6)
                .filter(growth -> room / growth.slow() <= DAY)
                .or(() -> Growth.steady(used.rises(4, 8), 7).filter(growth -> room / growth.slow() <= WEEK))
                .or(() -> Growth.onTheWhole(used.rises(DAY, 8), 4).filter(growth -> growth.hoursFor(room) <= MONTH))
                .map(growth -> filling(growth, room));
    }

    private Risk filling(Growth growth, double room) {
        return risk(
                growth.hoursFor(room) <= WEEK ? Risk.Severity.CRITICAL : Risk.Severity.WARNING,
                "the disk is full in " + growth.timeFor(room) + ": " + RiskText.bytes(room)
                        + " are left, and it fills by " + RiskText.bytes(growth.usual() * DAY)
                        + " a day. The node then refuses commands or stops",
                "free " + RiskText.bytes(growth.fast() * (MONTH + WEEK) - room) + " or more");
    }

    /** Returns the difference between the most and the least free space in a past hour; 0 if it is not known. */
    private long swing(int hoursAgo) {
        OptionalLong least = free.ago(hoursAgo);
        return least.isEmpty() ? 0 : -used.ago(hoursAgo).orElseThrow() - least.getAsLong();
    }

    /** Rounds down by up to an eighth, so that the text does not change with each sample. */
    private static long coarse(long bytes) {
        long step = Math.max(1, Long.highestOneBit(bytes) / 8);
        return bytes / step * step;
    }

    private Risk risk(Risk.Severity severity, String problem, String remedy) {
        return new Risk(
                Risk.Kind.DISK_FILLS,
                severity,
                "node " + node + ", " + directory,
                problem,
                remedy + " on that disk, or enlarge it. 'du -xh -d 1 " + directory
                        + "' shows what the groups take; handover.snapshot-size limits their logs");
    }

    /** Returns the history, which changes once an hour. */
    public String stored() {
        return used.stored();
    }

    public void restore(String history) {
        used.restore(history);
    }
}
