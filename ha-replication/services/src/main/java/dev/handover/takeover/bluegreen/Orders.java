package dev.handover.takeover.bluegreen;

import dev.handover.SwitchRefusedException;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.SwitchCore.Decision;
import dev.handover.takeover.bluegreen.SwitchStatus.WayBack;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operator's choices of the wanted version: going back, and confirming a stand-in. Nothing is compared, and nothing
 * reverses them. Like {@link SwitchCore}, this class only computes the next record.
 */
final class Orders {
    private Orders() {}

    /** Returns the version to go back to: the wanted one while a newer one serves, and otherwise the previous one. */
    private static @Nullable Release destination(SwitchRecord record, Evidence evidence) {
        Switching open = record.open();
        Release wanted = record.versions().wanted();
        Release previous = record.versions().previous();
        if (open != null && open.isOnProbation()) {
            return Release.of(open.from(), open.fromVersion());
        }
        boolean previousStandsIn = previous != null && previous.overlaps(evidence.running(record.live()));
        return previousStandsIn || wanted.colour().equals(record.live()) ? previous : wanted;
    }

    static WayBack wayBack(SwitchRecord record, Evidence evidence) {
        Release destination = destination(record, evidence);
        if (destination == null) {
            return new WayBack(
                    null, "", "there is no previous version; to run an older one, release it like a new one");
        }
        return new WayBack(destination.colour(), destination.version(), obstacle(destination, evidence));
    }

    private static String obstacle(Release destination, Evidence evidence) {
        if (!evidence.complete()) {
            return evidence.self() + " does not know all instances and groups; try again, or ask another instance";
        }
        List<InstanceReport> instances = evidence.instancesOf(destination.colour());
        List<String> reasons = new ArrayList<>();
        for (InstanceReport report : instances) {
            if (!destination.includes(report.colour(), report.version())) {
                return report.node() + " runs " + report.version() + " instead of " + destination
                        + "; replace it with that version";
            }
        }
        if (instances.stream().anyMatch(report -> report.standby().notReady().isEmpty())) {
            return "";
        }
        for (InstanceReport report : evidence.reports().values()) {
            String why = report.unfit().isEmpty() ? report.standby().notReady() : report.unfit();
            if (report.colour().equals(destination.colour()) && !why.isEmpty()) {
                reasons.add(report.node() + ": " + why);
            }
        }
        return "no instance of " + destination + " is ready and in sync; "
                + (reasons.isEmpty() ? "start one, or see its log if it runs" : Checks.words(reasons));
    }

    /**
     * Returns the record after a request for a switch. It is an order if the colour runs the wanted or the previous
     * version, and otherwise a trial.
     *
     * @throws SwitchRefusedException if it cannot begin
     */
    static SwitchRecord switchTo(String service, SwitchRecord record, SwitchPlan plan, String by, Evidence evidence) {
        Switching open = record.open();
        Release wanted = record.versions().wanted();
        Release previous = record.versions().previous();
        if (!plan.dryRun() && !record.live().equals(plan.to()) && (open == null || !open.mayGoBack())) {
            if (runs(wanted, plan.to(), evidence)) {
                return order(
                        service,
                        record,
                        wanted,
                        record.versions().withStandIns(0),
                        "return requested through " + by,
                        evidence);
            } else if (previous != null
                    && runs(previous, plan.to(), evidence)
                    && !mayBeNew(previous, wanted, evidence)) {
                return goBack(service, record, by, evidence);
            } else if (previous != null
                    && !evidence.complete()
                    && evidence.reports().values().stream()
                            .noneMatch(report -> report.colour().equals(plan.to()))) {
                throw new SwitchRefusedException(
                        "[" + service + "] " + obstacle(previous, evidence)); // it may be the way back
            }
        }
        return SwitchCore.open(service, record, plan, by, evidence);
    }

    /** Instances that are not in sync count, too, so that no trial of the previous version begins while it starts. */
    private static boolean runs(Release release, String colour, Evidence evidence) {
        List<InstanceReport> reports = evidence.reports().values().stream()
                .filter(report -> report.colour().equals(colour))
                .toList();
        return !reports.isEmpty()
                && !release.versions().isEmpty()
                && reports.stream().allMatch(report -> release.includes(colour, report.version()));
    }

    /**
     * If both colours have the same build, releases differ only in settings. A new process may then be a new release.
     */
    private static boolean mayBeNew(Release previous, Release wanted, Evidence evidence) {
        return wanted.versions().stream()
                        .anyMatch(one -> previous.versions().contains(one)
                                || previous.versions().contains(Release.nameOf(one)))
                && !evidence.instancesOf(previous.colour()).stream()
                        .allMatch(report -> report.standby().wasLive());
    }

    /**
     * Returns the record in which the previous version is wanted, and the one that is left is rejected.
     *
     * @throws SwitchRefusedException if the way back is closed
     */
    static SwitchRecord goBack(String service, SwitchRecord record, String by, Evidence evidence) {
        String why = "way back requested through " + by;
        Switching open = record.open();
        Release destination = destination(record, evidence);
        WayBack way = wayBack(record, evidence);
        if (open != null && (open.step() == SwitchStep.ROLL_BACK || !open.trial())) {
            return record; // under way already
        } else if (destination == null || !way.isOpen()) {
            throw new SwitchRefusedException("[" + service + "] the way back is closed: " + way.obstacle());
        } else if (open != null && open.isOnProbation()) {
            return SwitchCore.abort(service, record, why, evidence);
        }
        Release wanted = record.versions().wanted();
        Versions next = record.versions()
                .wanting(destination, null)
                .rejecting(wanted)
                .rejecting(evidence.running(record.live()));
        return order(service, record, destination, next, why, evidence);
    }

    private static SwitchRecord order(
            String service,
            SwitchRecord record,
            Release destination,
            Versions versions,
            String why,
            Evidence evidence) {
        String obstacle = obstacle(destination, evidence);
        if (!obstacle.isEmpty()) {
            throw new SwitchRefusedException("[" + service + "] " + obstacle);
        }
        Switching open = record.open();
        SwitchRecord closed = open == null
                ? record
                : record.with(
                        open.mayGoBack()
                                ? open.at(SwitchStep.ABORTED, why)
                                : open.at(SwitchStep.COMMITTED, "without a drain: " + why),
                        evidence);
        boolean isLive = record.live().equals(destination.colour());
        Switching order = Switching.direct(
                isLive ? record.versions().wanted() : evidence.running(record.live()), destination, why, evidence);
        return !isLive
                        && evidence.instancesOf(destination.colour()).stream()
                                .anyMatch(report -> report.standby().drained())
                ? closed.with(versions).with(order.at(SwitchStep.WARM, why), evidence)
                : makeLive(closed.with(versions), order, evidence);
    }

    private static SwitchRecord makeLive(SwitchRecord record, Switching order, Evidence evidence) {
        return record.with(order.at(SwitchStep.SWITCH, order.reason()), evidence)
                .with(order.at(SwitchStep.COMMIT, order.reason()), evidence);
    }

    /** Waits for the warm-up of drained instances, and then for the leaders. The version that is left is not asked. */
    static Decision carryOut(SwitchRecord record, Switching order, Evidence evidence) {
        boolean timedOut =
                evidence.inStepNanos() >= order.plan().timeout(order.step()).toNanos();
        if (order.step() != SwitchStep.WARM) {
            boolean led = evidence.notLedBy(order.to()).isEmpty();
            String waiting = "not every group is led by " + order.to() + " yet";
            return led || timedOut
                    ? new Decision(
                            record.with(
                                    order.at(SwitchStep.COMMITTED, order.reason() + (led ? "" : "; " + waiting)),
                                    evidence),
                            "")
                    : Decision.waiting(waiting);
        }
        List<InstanceReport> instances = evidence.instancesOf(order.to());
        long warm = instances.stream()
                .filter(report -> report.takesPartIn(order)
                        && report.warm().isDone()
                        && report.standby().notReady().isEmpty())
                .count();
        List<String> failed = Checks.failed(order, evidence, InstanceReport::warm);
        if (!timedOut && warm + failed.size() < instances.size()) {
            return Decision.waiting(order.to() + " warms up after its drain");
        }
        String why = "no instance of " + order.to() + " is ready after its warm-up; restart one, and it becomes live. "
                + Checks.words(failed);
        return new Decision(
                warm > 0
                        ? makeLive(record, order, evidence)
                        : record.with(order.at(SwitchStep.ABORTED, why.strip()), evidence),
                "");
    }

    /** Returns cause and remedy if another version than the wanted one serves outside a trial; otherwise empty. */
    static String standIn(String service, SwitchRecord record, Evidence evidence) {
        Switching open = record.open();
        Release wanted = record.versions().wanted();
        Release serving = evidence.running(record.live());
        boolean asWanted =
                wanted.colour().equals(serving.colour()) && (serving.versions().isEmpty() || wanted.overlaps(serving));
        return asWanted || (open != null && open.isOnProbation())
                ? ""
                : serving + " stands in for the wanted version " + wanted
                        + ", which returns when it has been ready for a while. Start it if it does not run, or keep the"
                        + " stand-in with 'ha-admin switch --service " + service + " --keep'";
    }

    /**
     * Returns the record in which the version that serves is wanted.
     *
     * @throws SwitchRefusedException if it is no stand-in
     */
    static SwitchRecord confirm(String service, SwitchRecord record, String by, Evidence evidence) {
        Release serving = evidence.running(record.live());
        Versions versions = record.versions();
        if (record.open() != null) {
            throw new SwitchRefusedException("[" + service + "] a switch is open; wait for its end, or abort it");
        } else if (!evidence.complete() || serving.versions().isEmpty()) {
            throw new SwitchRefusedException(
                    "[" + service + "] no instance of " + record.live() + " is known to be in sync; start one");
        } else if (standIn(service, record, evidence).isEmpty()) {
            throw new SwitchRefusedException("[" + service + "] " + serving + " is already the wanted version");
        }
        Release previous = versions.wanted().colour().equals(record.live()) ? versions.previous() : versions.wanted();
        Switching order = Switching.direct(versions.wanted(), serving, "stand-in confirmed through " + by, evidence);
        return record.with(versions.wanting(serving, previous))
                .with(order.at(SwitchStep.COMMIT, order.reason()), evidence)
                .with(order.at(SwitchStep.COMMITTED, order.reason()), evidence);
    }
}
