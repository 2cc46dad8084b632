package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.internal.colours.ColourClaims.Rejection;
import dev.handover.replication.internal.colours.ReleaseView;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the latest record and evidence, and derives the operators' view when it is requested. */
final class ReleaseViews {
    /** @param baking the last evidence of the bake time, because instances withdraw their signals after a switch */
    private record Latest(
            SwitchRecord record,
            Evidence evidence,
            SwitchCore.Decision waiting,
            @Nullable Evidence baking,
            ReleaseView.Condition condition) {}

    private final Instance instance;
    private volatile @Nullable Latest latest;

    ReleaseViews(Instance instance) {
        this.instance = instance;
    }

    /** Called on the loop. */
    void update(SwitchRecord record, Evidence evidence, SwitchCore.Decision waiting, ReleaseView.Condition condition) {
        boolean isRejected = record.versions().isRejected(instance.colour(), instance.version())
                && !record.live().equals(instance.colour());
        instance.claim().publishRejection(new Rejection(isRejected, record.rejection()));
        Switching open = record.open();
        Latest before = latest;
        Evidence kept = before == null ? null : before.baking();
        boolean hasSignals = open != null
                && (open.step() == SwitchStep.BAKE || open.step() == SwitchStep.ROLL_BACK)
                && evidence.reports().values().stream()
                        .anyMatch(report -> report.colour().equals(open.to()) && report.since() != null);
        latest = new Latest(record, evidence, waiting, hasSignals ? evidence : kept, condition);
    }

    /** Returns null before the first update. Any thread. */
    @Nullable
    ReleaseView view() {
        Latest now = latest;
        if (now == null) {
            return null;
        }
        SwitchRecord record = now.record();
        SwitchStatus.WayBack way = Orders.wayBack(record, now.evidence());
        return new ReleaseView(
                instance.service(),
                instance.colour(),
                Release.nameOf(instance.version()),
                record.live(),
                now.evidence().reports().values().stream()
                        .map(report -> running(record, report))
                        .toList(),
                way.isOpen() ? way.colour() + " " + Release.nameOf(way.version()) : "",
                way.obstacle(),
                way.colour() == null,
                !now.condition().regression().isEmpty()
                        && record.versions().wanted().includes(instance.colour(), instance.version()),
                now.condition(),
                record.last() == null ? null : progress(record.last(), now),
                record.history().stream()
                        .map(line -> new ReleaseView.Step(
                                line.at(),
                                line.step(),
                                label(line.from(), line.fromVersion()),
                                label(line.to(), line.toVersion()),
                                line.reason(),
                                line.reason().startsWith(SwitchCore.BY_REQUEST)))
                        .toList());
    }

    private static String label(String colour, String version) {
        return (colour + " " + Release.nameOf(version)).strip();
    }

    private static ReleaseView.Running running(SwitchRecord record, InstanceReport report) {
        String standing = "idle";
        if (report.colour().equals(record.live())) {
            standing = "live";
        } else if (record.versions().isRejected(report.colour(), report.version())) {
            standing = "rejected";
        } else if (record.versions().isPrevious(report.colour(), report.version())) {
            standing = "previous";
        }
        return new ReleaseView.Running(
                report.node(),
                report.colour(),
                report.version(),
                standing,
                report.unfit().isEmpty()
                        ? report.standby().notReady().replace(InstanceReport.Standby.NOT_ASKED, "")
                        : report.unfit(),
                report.finishing().jobs());
    }

    private static ReleaseView.Switch progress(Switching last, Latest now) {
        Duration left = Duration.ZERO;
        Duration heldFor = now.waiting().heldFor();
        if (last.isOpen()) {
            Duration limit = last.step() == SwitchStep.BAKE
                    ? last.plan().bakeTime()
                    : last.plan().timeout(last.step());
            left = (heldFor == null ? limit : heldFor).minusNanos(now.evidence().inStepNanos());
        }
        return new ReleaseView.Switch(
                label(last.from(), last.fromVersion()),
                label(last.to(), last.toVersion()),
                last.step(),
                last.trial(),
                now.waiting().waitsFor(),
                heldFor != null,
                left.isNegative() ? Duration.ZERO : left,
                now.baking() == null
                        ? List.of()
                        : new Comparison(ThresholdAnalysis.defaults(), last, now.baking()).sideBySide());
    }
}
