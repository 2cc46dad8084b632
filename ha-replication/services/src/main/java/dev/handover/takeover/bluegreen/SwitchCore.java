package dev.handover.takeover.bluegreen;

import static dev.handover.event.HaEvent.SwitchStep.ABORTED;
import static dev.handover.event.HaEvent.SwitchStep.BAKE;
import static dev.handover.event.HaEvent.SwitchStep.COMMIT;
import static dev.handover.event.HaEvent.SwitchStep.COMMITTED;
import static dev.handover.event.HaEvent.SwitchStep.DRAIN;
import static dev.handover.event.HaEvent.SwitchStep.GATE;
import static dev.handover.event.HaEvent.SwitchStep.PREPARE;
import static dev.handover.event.HaEvent.SwitchStep.REHEARSED;
import static dev.handover.event.HaEvent.SwitchStep.ROLLED_BACK;
import static dev.handover.event.HaEvent.SwitchStep.ROLL_BACK;
import static dev.handover.event.HaEvent.SwitchStep.SWITCH;
import static dev.handover.event.HaEvent.SwitchStep.WARM;
import static dev.handover.takeover.bluegreen.Checks.words;

import dev.handover.NodeId;
import dev.handover.SwitchRefusedException;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The switch as a state machine. It computes the next record from the current one and from what an instance knows, or
 * decides to wait. It uses no thread, clock or store. The result is proposed by a compare-and-set on the version on
 * which it is based. Therefore, only one of several deciding instances succeeds, and another one can continue after a
 * failure.
 */
final class SwitchCore {
    /** Begins the stored reason of a switch that was ended by a request, and not by a failure. */
    static final String BY_REQUEST = "aborted: ";

    /** A commit needs a newer report of every new instance. They report twice a second during the bake time. */
    static final Duration FRESH = Duration.ofSeconds(3);
    /** An older report causes a roll-back. */
    private static final Duration STALE = Duration.ofSeconds(10);

    private final SwitchAnalysis analysis;

    SwitchCore(SwitchAnalysis analysis) {
        this.analysis = analysis;
    }

    /**
     * The next step, or the reason to wait.
     *
     * @param record null if nothing is to be proposed
     * @param waitsFor the reason to wait, in words; empty if there is none
     * @param heldFor how long the step can last in all, if it waits for an approval; otherwise null
     */
    record Decision(@Nullable SwitchRecord record, String waitsFor, @Nullable Duration heldFor) {
        Decision(@Nullable SwitchRecord record, String waitsFor) {
            this(record, waitsFor, null);
        }

        static Decision waiting(String what) {
            return new Decision(null, what);
        }
    }

    /** Returns what this instance proposes now. */
    Decision decide(SwitchRecord record, Evidence evidence) {
        return decide(record, evidence, List.of());
    }

    /** @param breakers what operators have opened or disabled during the switch, in words for its result */
    Decision decide(SwitchRecord record, Evidence evidence, Collection<String> breakers) {
        Switching current = record.open();
        if (current == null) {
            return Decision.waiting("");
        }
        if (!evidence.complete()) {
            return Decision.waiting("this instance does not know all instances and groups yet");
        }
        return current.trial()
                ? new Deciding(record, current, evidence, breakers).next()
                : Orders.carryOut(record, current, evidence);
    }

    /** Returns whether an instance of the colour could lead every group. */
    private static boolean isServedBy(String colour, Evidence evidence) {
        return !evidence.inSyncEverywhere(colour).isEmpty();
    }

    /** Notes the versions of the new colour until the participants are fixed, so that an abort rejects them. */
    private static Switching withSeenVersions(Switching current, Evidence evidence) {
        if (current.step() != PREPARE) {
            return current;
        }
        TreeSet<String> versions = new TreeSet<>(List.of(current.toVersion().split(",", -1)));
        versions.remove("");
        evidence.reports().values().stream()
                .filter(report -> report.colour().equals(current.to()))
                .forEach(report -> versions.add(report.version()));
        return current.withParticipants(current.participants(), current.fromVersion(), String.join(",", versions));
    }

    /** Makes one decision. */
    private final class Deciding {
        private final SwitchRecord record;
        private final Switching current;
        private final Evidence evidence;
        private final Collection<String> breakers;

        Deciding(SwitchRecord record, Switching current, Evidence evidence, Collection<String> breakers) {
            this.breakers = breakers;
            this.record = record;
            this.current = current;
            this.evidence = evidence;
        }

        Decision next() {
            HistoryLine rollBack = record.begunRollBack();
            if (rollBack != null && current.isOnProbation()) { // live again only because the old colour was lost
                return back(rollBack.detail());
            }
            boolean uncommitted = EnumSet.of(WARM, GATE, SWITCH, BAKE).contains(current.step());
            List<String> lost = uncommitted ? Checks.lost(current, evidence) : List.of();
            if (!lost.isEmpty()) {
                return back(words(lost));
            }
            return switch (current.step()) {
                case PREPARE -> prepare();
                case WARM -> warm();
                case GATE -> gate();
                case SWITCH -> switched();
                case BAKE -> bake();
                case COMMIT -> commit();
                case DRAIN -> drain();
                case ROLL_BACK -> rolledBack();
                case COMMITTED, ROLLED_BACK, ABORTED, REHEARSED -> Decision.waiting("");
            };
        }

        private Decision prepare() {
            List<String> problems =
                    new ArrayList<>(Checks.ready(current.to(), current.plan().maxLag(), evidence));
            problems.addAll(Checks.unaware(current, evidence));
            if (!problems.isEmpty()) {
                return timedOut() ? back(words(problems)) : Decision.waiting(words(problems));
            }
            SortedMap<NodeId, UUID> participants = evidence.inSyncEverywhere(current.to());
            TreeSet<String> old = new TreeSet<>();
            evidence.reports().values().stream()
                    .filter(report -> report.colour().equals(current.from()))
                    .forEach(report -> old.add(report.version()));
            String version = evidence.running(current.to()).version();
            Switching prepared = current.withParticipants(participants, String.join(",", old), version);
            return enter(prepared, WARM, participants.keySet() + " in version " + version + " are in sync");
        }

        private Decision warm() {
            List<String> failed = Checks.failed(current, evidence, InstanceReport::warm);
            if (!failed.isEmpty()) {
                return back("the warm-up failed: " + words(failed));
            }
            List<String> pending = Checks.pending(current, evidence, InstanceReport::warm);
            String waiting = "the warm-up of " + pending + " is not done";
            if (!pending.isEmpty()) {
                return timedOut() ? back(waiting + " within " + timeout()) : Decision.waiting(waiting);
            }
            return enter(current, GATE, "all instances are warm");
        }

        private Decision gate() {
            List<String> problems =
                    new ArrayList<>(Checks.ready(current.to(), current.plan().maxLag(), evidence));
            problems.addAll(Checks.failed(current, evidence, InstanceReport::gate));
            List<String> pending = Checks.pending(current, evidence, InstanceReport::gate);
            if (!pending.isEmpty()) {
                problems.add(pending + " are not ready");
            }
            if (!problems.isEmpty()) {
                return timedOut() ? back(words(problems)) : Decision.waiting(words(problems));
            }
            return current.plan().dryRun()
                    ? to(current, REHEARSED, "all instances are ready; a dry run ends here")
                    : enter(current, SWITCH, "all instances are ready");
        }

        private Decision switched() {
            List<String> missing = groups(current.to());
            if (missing.isEmpty()) {
                return to(current, BAKE, "every group is led by an instance of colour " + current.to());
            }
            String waiting = "not led by an instance of colour " + current.to() + ": " + missing;
            return timedOut() ? back(waiting + " within " + timeout()) : Decision.waiting(waiting);
        }

        private Decision bake() {
            List<NodeId> silent = Checks.silent(current, evidence, STALE);
            if (!silent.isEmpty()) {
                return back(silent + " have not reported for " + STALE.toSeconds() + " s");
            }
            List<String> unready = Checks.failed(current, evidence, InstanceReport::gate);
            if (!unready.isEmpty()) {
                return back("no longer ready: " + words(unready));
            }
            Duration baked = Duration.ofNanos(evidence.inStepNanos());
            Comparison comparison = new Comparison(analysis, current, evidence);
            Finding finding = comparison.judge();
            List<String> hanging = Checks.hanging(current, evidence);
            if (finding.verdict() != Verdict.FAIL && !hanging.isEmpty()) {
                String why = "requests get no answer: " + words(hanging);
                // Unless nothing is answered, this is no failure yet, because a new long poll may still answer.
                finding = comparison.isStalled() ? new Finding(Verdict.FAIL, why) : comparison.undecided(why);
            }
            if (finding.verdict() == Verdict.FAIL) {
                return back(finding.reason());
            } else if (finding.verdict() == Verdict.PASS
                    && baked.compareTo(current.plan().bakeTime()) >= 0) {
                return commitIfProven(finding);
            }
            return Decision.waiting("baking: " + finding.reason());
        }

        private Decision commitIfProven(Finding finding) {
            TreeSet<NodeId> unproven = new TreeSet<>(Checks.unproven(current, evidence));
            unproven.addAll(Checks.silent(current, evidence, FRESH));
            List<String> missing = groups(current.to());
            if (unproven.isEmpty() && missing.isEmpty()) {
                return enter(current, COMMIT, finding.reason());
            }
            String waiting = unproven.isEmpty()
                    ? "not led by an instance of colour " + current.to() + ": " + missing
                    : unproven + " have no recent report of the whole bake time";
            Duration longest = longestStep().plus(STALE); // the time-out may be as short as the bake time
            if (current.plan().holdBefore().contains(COMMIT)) {
                longest = longest.plus(current.plan().approvalTimeout());
            }
            return evidence.inStepNanos() >= longest.toNanos() ? back(waiting) : Decision.waiting(waiting);
        }

        /** Returns what keeps the old instances from being switched off, to end a reason; empty if nothing does. */
        private String leftBehind() {
            List<String> left = Checks.leftBehind(current, evidence);
            return left.isEmpty() ? "" : ", but " + current.from() + " still has " + words(left);
        }

        private Decision commit() {
            List<String> problems = new ArrayList<>();
            evidence.groupsOf(current.to())
                    .forEach(group -> problems.addAll(Checks.redundancy(current.to(), group, evidence)));
            groups(current.to()).forEach(group -> problems.add("group " + group + " is not led by " + current.to()));
            if (problems.isEmpty()) {
                String left = leftBehind();
                return enter(
                        current,
                        DRAIN,
                        left.isEmpty() ? "the old version is no longer needed" : "the new version serves" + left);
            }
            return timedOut()
                    ? to(current, COMMITTED, "without a drain: " + words(problems))
                    : Decision.waiting(words(problems));
        }

        private Decision drain() {
            List<String> pending = Checks.undrained(current, evidence);
            if (pending.isEmpty()) {
                List<String> failed = evidence.reports().values().stream()
                        .filter(report ->
                                report.takesPartIn(current) && report.drain().isFailed())
                        .map(report -> report.node() + ": " + report.drain().detail())
                        .toList();
                String done = Checks.finishing(current, evidence).isEmpty() ? "drained" : "the new version serves";
                return to(
                        current,
                        COMMITTED,
                        (failed.isEmpty() ? done : "the drain failed: " + words(failed)) + leftBehind());
            }
            String waiting = "the drain of " + pending + " is not done";
            return timedOut()
                    ? to(current, COMMITTED, waiting + " within " + timeout() + leftBehind())
                    : Decision.waiting(waiting);
        }

        private Decision rolledBack() {
            if (!isServedBy(current.from(), evidence) && isServedBy(current.to(), evidence)) {
                return to(
                        current,
                        SWITCH,
                        "no instance of colour " + current.from() + " is in sync in every group; " + current.to()
                                + " stays live. The roll-back had begun because: " + current.reason());
            }
            List<String> missing = groups(current.from());
            if (missing.isEmpty()) {
                return to(current, ROLLED_BACK, current.reason());
            }
            String waiting = "not led by an instance of colour " + current.from() + ": " + missing;
            return timedOut()
                    ? to(current, ROLLED_BACK, current.reason() + "; still " + waiting)
                    : Decision.waiting(waiting);
        }

        private List<String> groups(String colour) {
            return evidence.notLedBy(colour).stream()
                    .map(group -> group.group().value())
                    .toList();
        }

        private Duration timeout() {
            return current.plan().timeout(current.step());
        }

        /** Waits that follow a prolonged bake begin at its end. */
        private Duration longestStep() {
            return current.step() == BAKE ? new Comparison(analysis, current, evidence).longest() : timeout();
        }

        private boolean timedOut() {
            return evidence.inStepNanos() >= timeout().toNanos();
        }

        /** Begins the step if it needs no approval, or is approved. */
        private Decision enter(Switching from, SwitchStep next, String why) {
            boolean approved = from.approved().contains(next);
            if (!approved && !evidence.stopped().isEmpty()) {
                return Decision.waiting(next + " waits, because automatic actions were " + evidence.stopped());
            }
            boolean held = from.plan().holdBefore().contains(next) && !approved;
            if (!held) {
                return to(from, next, why);
            }
            long longest = longestStep().plus(current.plan().approvalTimeout()).toNanos();
            if (evidence.inStepNanos() < longest) {
                return new Decision(null, next + " waits for an approval: " + why, Duration.ofNanos(longest));
            }
            String refusal = next + " was not approved within " + current.plan().approvalTimeout();
            return next == DRAIN ? to(from, COMMITTED, "without a drain: " + refusal) : back(refusal);
        }

        private Decision back(String why) {
            if (!current.isOnProbation()) {
                return to(withSeenVersions(current, evidence), ABORTED, why);
            }
            if (isServedBy(current.from(), evidence)) {
                return to(current, ROLL_BACK, why);
            }
            String noWayBack = why + "; but no instance of colour " + current.from()
                    + " is in sync in every group, so a roll-back is not possible";
            return timedOut() ? to(current, ABORTED, noWayBack) : Decision.waiting(noWayBack);
        }

        private Decision to(Switching from, SwitchStep next, String why) {
            String difference = next == COMMITTED || next == REHEARSED ? Checks.difference(from, evidence) : "";
            String switched = breakers.stream() // they can hide a broken call, or cause errors
                    .filter(breaker -> (next.isLast() || next == ROLL_BACK) && !why.contains(breaker))
                    .map(breaker -> "; " + breaker)
                    .collect(Collectors.joining());
            return new Decision(record.with(from.at(next, why + difference + switched), evidence), "");
        }
    }

    // ---- requests

    /**
     * Returns the record with a new switch.
     *
     * @throws SwitchRefusedException if the switch cannot begin
     */
    static SwitchRecord open(String service, SwitchRecord record, SwitchPlan plan, String by, Evidence evidence) {
        Switching current = record.open();
        if (current != null) {
            throw new SwitchRefusedException("[" + service + "] a switch from " + current.from() + " to " + current.to()
                    + " is open, in step " + current.step() + "; wait for its end, or abort it");
        }
        if (record.live().equals(plan.to())) {
            throw new SwitchRefusedException("[" + service + "] " + plan.to() + " is already live");
        }
        boolean known = evidence.reports().values().stream()
                .anyMatch(report -> report.colour().equals(plan.to()));
        if (evidence.complete() && !known) {
            TreeSet<String> colours = new TreeSet<>();
            evidence.reports().values().forEach(report -> colours.add(report.colour()));
            throw new SwitchRefusedException("[" + service + "] no in-sync instance has the colour " + plan.to()
                    + ", only " + colours + "; start one and wait until it is in sync");
        }
        Switching begun = new Switching(
                evidence.ids().get(),
                plan,
                record.live(),
                evidence.running(record.live()).version(),
                "",
                PREPARE,
                Collections.emptySet(),
                new TreeMap<>(),
                (plan.dryRun() ? "dry run " : "") + "requested by " + by,
                Collections.emptyMap(),
                true);
        return record.with(withSeenVersions(begun, evidence), evidence);
    }

    /**
     * Returns the record with the approval.
     *
     * @throws SwitchRefusedException if no switch waits for it
     */
    static SwitchRecord approve(String service, SwitchRecord record, SwitchStep step, Evidence evidence) {
        Switching current = required(service, record);
        if (!current.plan().holdBefore().contains(step)) {
            throw new SwitchRefusedException("[" + service + "] the open switch needs no approval of " + step
                    + ", only of " + current.plan().holdBefore());
        }
        return record.approved(step, evidence.self(), evidence.ids().get());
    }

    /**
     * Returns the record with the switch aborted or being rolled back.
     *
     * @throws SwitchRefusedException if that is not possible
     */
    static SwitchRecord abort(String service, SwitchRecord record, String why, Evidence evidence) {
        Switching current = required(service, record);
        if (!current.mayGoBack()) {
            throw new SwitchRefusedException("[" + service + "] the switch to " + current.to()
                    + " is committed; switch back to " + current.from() + " instead");
        }
        if (!current.trial()) {
            throw new SwitchRefusedException("[" + service + "] the way back to " + current.to()
                    + " cannot be aborted; wait for its end, and switch again");
        }
        if (current.step() == ROLL_BACK) {
            throw new SwitchRefusedException("[" + service + "] the switch is already being rolled back");
        }
        SwitchStep next = current.isOnProbation() ? ROLL_BACK : ABORTED;
        if (next == ROLL_BACK && evidence.complete() && !isServedBy(current.from(), evidence)) {
            throw new SwitchRefusedException("[" + service + "] no instance of colour " + current.from()
                    + " is in sync in every group, so no instance could serve after a roll-back; start one"
                    + " and wait until it is in sync");
        }
        return record.with(withSeenVersions(current, evidence).at(next, BY_REQUEST + why), evidence);
    }

    private static Switching required(String service, SwitchRecord record) {
        Switching current = record.open();
        if (current == null) {
            throw new SwitchRefusedException("[" + service + "] no switch is open; " + record.live() + " is live");
        }
        return current;
    }

    /**
     * Returns how many other instances should decide before this one. Any instance may conduct the switch, and the
     * first proposal counts. Instances of the old version come first, because the new version would judge itself.
     */
    static int rank(Switching current, Evidence evidence) {
        List<NodeId> order = new ArrayList<>();
        if (!evidence.groups().isEmpty()) {
            order.addAll(evidence.groups().get(0).inSync());
        }
        String first = current.trial() ? current.from() : current.to();
        order.sort((one, other) -> {
            int byColour = Boolean.compare(evidence.isOf(other, first), evidence.isOf(one, first));
            return byColour != 0 ? byColour : one.compareTo(other);
        });
        int place = order.indexOf(evidence.self());
        return place < 0 ? order.size() : place;
    }
}
