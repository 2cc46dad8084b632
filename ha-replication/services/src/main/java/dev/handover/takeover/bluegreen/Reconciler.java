package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens without an operator. The wanted version serves if it can. While the live colour is gone, a
 * version that has been live stands in. A new version is tried. Like {@link SwitchCore}, this class only computes the
 * next record.
 *
 * @param takesOver true if any version may stand in, false if none may; null if one that has been live may
 * @param switchesAt number of ready instances of a new version at which a switch begins; 0 for never
 */
record Reconciler(String service, String colour, String version, @Nullable Boolean takesOver, int switchesAt) {
    /** How long the wanted version must be ready before it returns. Each further take-over triples the time. */
    private static final Duration FIRST_WAIT = Duration.ofSeconds(10);

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(30);

    /**
     * What an instance has observed over time.
     *
     * @param available whether this instance could become live
     * @param liveGone whether the live colour has had no instance that can serve for some time
     * @param liveVersions the versions that were last seen live, with commas
     * @param liveFor how long the colour has been live
     * @param wantedReadyFor how long an instance of the wanted version has been ready; null if none is
     */
    record Observed(
            boolean available,
            boolean liveGone,
            String liveVersions,
            Duration liveFor,
            @Nullable Duration wantedReadyFor) {}

    /** Returns the next record; null if nothing is due. */
    @Nullable
    SwitchRecord next(SwitchRecord record, Evidence evidence, Observed observed) {
        if (!evidence.complete() || !evidence.inSyncEverywhere(colour).containsKey(evidence.self())) {
            return null;
        }
        Release wanted = record.versions().wanted();
        if (observed.liveGone() && observed.available() && !record.live().equals(colour)) {
            return takeOver(record, evidence, observed);
        } else if (record.open() != null) {
            return null;
        }
        List<String> serving = evidence.running(record.live()).versions();
        if (!record.versions().served().containsAll(serving)) {
            return record.with(record.versions().serving(serving));
        }
        return wanted.colour().equals(record.live())
                ? identify(record, evidence)
                : giveBack(record, evidence, observed);
    }

    /** Returns whether a version in this colour may get work without a switch. */
    boolean admits(Versions versions, String candidate) {
        return !versions.isRejected(colour, candidate)
                && (Boolean.TRUE.equals(takesOver) || versions.isProven(colour, candidate));
    }

    /** Returns why this colour does not become live by itself when the live one is gone; empty if it does. */
    String obstacle(Versions versions, Evidence evidence) {
        for (String one : evidence.versionsOf(colour)) { // all of them would become live
            if (!admits(versions, one)) {
                return one
                        + (versions.isRejected(colour, one) || versions.served().contains(one)
                                ? " was rejected"
                                : " was never live");
            }
        }
        return Boolean.FALSE.equals(takesOver) && !versions.wanted().includes(colour, version)
                ? "its take-over is turned off"
                : "";
    }

    /** Names the wanted build in a record that is new, or that previews 1 to 6 have stored. */
    private static @Nullable SwitchRecord identify(SwitchRecord record, Evidence evidence) {
        Versions versions = record.versions();
        Release serving = evidence.running(record.live());
        boolean due = !Release.hasBuild(versions.wanted().version())
                && !serving.versions().isEmpty()
                && serving.versions().stream().allMatch(Release::hasBuild);
        return due ? record.with(versions.wanting(serving, versions.previous())) : null;
    }

    private @Nullable SwitchRecord giveBack(SwitchRecord record, Evidence evidence, Observed observed) {
        Versions versions = record.versions();
        Release wanted = versions.wanted();
        Release serving = evidence.running(record.live());
        Duration ready = observed.wantedReadyFor();
        // A report can outlive its instance, so only an instance of the wanted version decides.
        if (ready == null
                || !wanted.includes(colour, version)
                || !observed.available()
                || !evidence.versionsOf(wanted.colour()).stream()
                        .allMatch(one -> wanted.includes(wanted.colour(), one))) {
            return null;
        }
        Switching last = record.last();
        boolean urgent = versions.isRejected(serving);
        if (urgent
                && last != null
                && last.trial()
                && last.step() == SwitchStep.ABORTED
                && last.from().equals(wanted.colour())) {
            return record.with(
                    last.at(
                            SwitchStep.ROLL_BACK,
                            last.from() + " is in sync again. The switch had failed: " + last.reason()),
                    evidence);
        }
        boolean proven = evidence.stopped().isEmpty() && ready.compareTo(waitAfter(versions.standIns())) >= 0;
        return urgent || proven
                ? atOnce(
                        record,
                        Switching.direct(serving, wanted, "the wanted version " + wanted + " is ready again", evidence),
                        evidence)
                : null;
    }

    private static Duration waitAfter(int standIns) {
        double seconds = FIRST_WAIT.toSeconds() * Math.pow(3, Math.max(0, standIns - 1));
        return Duration.ofSeconds(Math.min(LONGEST_WAIT.toSeconds(), (long) seconds));
    }

    private @Nullable SwitchRecord takeOver(SwitchRecord record, Evidence evidence, Observed observed) {
        Versions versions = record.versions();
        Release own = evidence.running(colour);
        if (!obstacle(versions, evidence).isEmpty()) {
            return null;
        }
        String why = colour + " takes over, because " + record.live() + " has no instance that can serve";
        Switching open = record.open();
        if (open == null) {
            if (versions.wanted().colour().equals(record.live())) {
                versions = versions.withStandIns(
                        observed.liveFor().compareTo(LONGEST_WAIT) < 0 ? versions.standIns() + 1 : 1);
            }
            return atOnce(
                    record.with(versions),
                    Switching.direct(Release.of(record.live(), observed.liveVersions()), own, why, evidence),
                    evidence);
        } else if (!open.mayGoBack()) {
            return record.with(open.at(SwitchStep.COMMITTED, "without a drain: " + why), evidence);
        }
        boolean waitsForThis = open.step() == SwitchStep.GATE
                && open.to().equals(colour)
                && !open.plan().dryRun();
        return waitsForThis ? record.with(open.at(SwitchStep.SWITCH, why), evidence) : null;
    }

    private static SwitchRecord atOnce(SwitchRecord record, Switching change, Evidence evidence) {
        return record.with(change, evidence).with(change.at(SwitchStep.COMMITTED, change.reason()), evidence);
    }

    /** Returns whether the colour runs only versions that were never wanted or tried. */
    static boolean isNew(String colour, SwitchRecord record, Evidence evidence) {
        Set<String> versions = evidence.versionsOf(colour);
        return evidence.complete()
                && !versions.isEmpty()
                && Collections.disjoint(versions, record.versions().known())
                && Collections.disjoint(versions, evidence.versionsOf(record.live()));
    }

    /** Returns the beginning of a switch if this version is new and enough instances are ready; otherwise null. */
    @Nullable
    SwitchRecord newVersion(SwitchRecord record, Evidence evidence, Function<String, SwitchPlan> plans) {
        if (switchesAt == 0
                || record.open() != null
                || !evidence.stopped().isEmpty()
                || !isNew(colour, record, evidence)
                || !evidence.versionsOf(colour).stream()
                        .map(Release::nameOf)
                        .allMatch(Release.nameOf(version)::equals)) {
            return null;
        }
        long ready = evidence.instancesOf(colour).stream()
                .filter(InstanceReport::isAvailable)
                .count();
        if (ready < switchesAt || evidence.groupsOf(colour).stream().anyMatch(group -> ready < group.minInSync())) {
            return null;
        }
        String by = ready + " ready instances of the new version " + version;
        SwitchRecord begun = SwitchCore.open(service, record, plans.apply(colour), by, evidence);
        return begun.with(begun.versions().knowing(List.of(version))); // also if the plan is a dry run
    }
}
