package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The settings of a switch. They are stored in the record of the service, so that any instance can continue the switch.
 * Immutable; the methods return changed copies. Later releases may add components.
 *
 * @param to colour that becomes live
 * @param timeouts time-out of each step, see {@link #withTimeout}
 * @param bakeTime how long the new version is compared with the old one before it is committed. Too short: few requests
 *     for a comparison. Too long: the old version is needed for longer
 * @param approvalTimeout how long to wait for an approval; without one, the switch ends as after a failure
 * @param holdBefore steps that begin only after an approval, see {@link #withApprovalBefore}
 * @param dryRun whether to end before {@link SwitchStep#SWITCH}, as {@link SwitchStep#REHEARSED}
 * @param maxLag how many committed entries of each group an instance of the new version may not have applied yet when
 *     {@link SwitchStep#PREPARE} ends
 * @param errorTimeout how long new errors can prolong the bake, see {@link #withErrorTimeout}
 */
public record SwitchPlan(
        String to,
        Map<SwitchStep, Duration> timeouts,
        Duration bakeTime,
        Duration approvalTimeout,
        Set<SwitchStep> holdBefore,
        boolean dryRun,
        long maxLag,
        Duration errorTimeout) {
    private static final Duration SHORTEST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofDays(7);

    /** Checks the values, and gives steps without a time-out their default. */
    public SwitchPlan {
        Colours.check(to);
        Map<SwitchStep, Duration> all = new EnumMap<>(DEFAULTS);
        all.putAll(timeouts);
        for (Map.Entry<SwitchStep, Duration> timeout : all.entrySet()) {
            if (timeout.getKey().isLast()) {
                throw new IllegalArgumentException(timeout.getKey() + " is not a step with a time-out");
            }
            check("time-out of " + timeout.getKey(), timeout.getValue());
        }
        check("bake time", bakeTime);
        check("approval time-out", approvalTimeout);
        check("error time-out", errorTimeout);
        if (all.getOrDefault(SwitchStep.BAKE, bakeTime).compareTo(bakeTime) < 0) {
            throw new IllegalArgumentException("time-out of BAKE " + all.get(SwitchStep.BAKE)
                    + " is below the bake time " + bakeTime + "; raise it, or the switch could never be committed");
        }
        Set<SwitchStep> held = EnumSet.noneOf(SwitchStep.class);
        held.addAll(holdBefore);
        for (SwitchStep step : held) {
            if (!HOLDABLE.contains(step)) {
                throw new IllegalArgumentException(
                        "an approval before " + step + " is not possible, only before " + HOLDABLE);
            }
        }
        if (maxLag < 0) {
            throw new IllegalArgumentException("maxLag " + maxLag + " is below 0");
        }
        timeouts = Collections.unmodifiableMap(all);
        holdBefore = Collections.unmodifiableSet(held);
    }

    private static final Map<SwitchStep, Duration> DEFAULTS = defaults();
    private static final Set<SwitchStep> HOLDABLE =
            EnumSet.of(SwitchStep.WARM, SwitchStep.GATE, SwitchStep.SWITCH, SwitchStep.COMMIT, SwitchStep.DRAIN);

    private static Map<SwitchStep, Duration> defaults() {
        Map<SwitchStep, Duration> defaults = new EnumMap<>(SwitchStep.class);
        defaults.put(SwitchStep.PREPARE, Duration.ofSeconds(30));
        defaults.put(SwitchStep.WARM, Duration.ofMinutes(1));
        defaults.put(SwitchStep.GATE, Duration.ofSeconds(30));
        defaults.put(SwitchStep.SWITCH, Duration.ofSeconds(10));
        defaults.put(SwitchStep.COMMIT, Duration.ofSeconds(30));
        defaults.put(SwitchStep.DRAIN, Duration.ofSeconds(30));
        defaults.put(SwitchStep.ROLL_BACK, Duration.ofSeconds(10));
        return defaults;
    }

    /**
     * Returns a plan with defaults: 30 s to prepare, 1 min to warm up, 30 s for the gate, 10 s to switch, 1 min to bake
     * (at most 3 min, or 15 min with new errors), 30 s to drain, no approvals (1 h if required), a lag of 1,000
     * entries.
     */
    public static SwitchPlan to(String colour) {
        return new SwitchPlan(
                colour,
                Map.of(),
                Duration.ofMinutes(1),
                Duration.ofHours(1),
                Set.of(),
                false,
                1000,
                Duration.ofMinutes(15));
    }

    /**
     * Returns a copy with another time-out for a step. It starts when an instance sees the step begin, and is measured
     * with that instance's monotonic clock. After it, the switch ends or is rolled back. A drain is given up, and the
     * switch stays committed. The time-out of {@link SwitchStep#BAKE}, by default three times the bake time, is how
     * long the analysis may be undecided. Setting it also sets the {@linkplain #withErrorTimeout error time-out}.
     */
    public SwitchPlan withTimeout(SwitchStep step, Duration timeout) {
        Map<SwitchStep, Duration> changed = new EnumMap<>(timeouts);
        changed.put(step, timeout);
        Duration errors = step == SwitchStep.BAKE ? timeout : errorTimeout;
        return new SwitchPlan(to, changed, bakeTime, approvalTimeout, holdBefore, dryRun, maxLag, errors);
    }

    /**
     * Returns a copy with another limit for a bake in which the new version has errors that are too few for a verdict;
     * default 15 min. If they continue until then, the switch is rolled back. The limit counts from the beginning of
     * the bake, and never ends it before the time-out of {@link SwitchStep#BAKE}.
     */
    public SwitchPlan withErrorTimeout(Duration timeout) {
        return new SwitchPlan(to, timeouts, bakeTime, approvalTimeout, holdBefore, dryRun, maxLag, timeout);
    }

    /** Returns a copy with another bake time. */
    public SwitchPlan withBakeTime(Duration time) {
        return new SwitchPlan(to, timeouts, time, approvalTimeout, holdBefore, dryRun, maxLag, errorTimeout);
    }

    /**
     * Returns a copy that needs an approval before each of these steps ({@link BlueGreen#approve}).
     *
     * @param timeout how long to wait for each approval
     */
    public SwitchPlan withApprovalBefore(Duration timeout, SwitchStep... steps) {
        return new SwitchPlan(to, timeouts, bakeTime, timeout, Set.of(steps), dryRun, maxLag, errorTimeout);
    }

    /** Returns a copy with another maximum number of entries that are not applied yet. */
    public SwitchPlan withMaxLag(long entries) {
        return new SwitchPlan(to, timeouts, bakeTime, approvalTimeout, holdBefore, dryRun, entries, errorTimeout);
    }

    /** Returns a copy that does everything up to the gate, and ends without a switch. */
    public SwitchPlan asDryRun() {
        return new SwitchPlan(to, timeouts, bakeTime, approvalTimeout, holdBefore, true, maxLag, errorTimeout);
    }

    /** Returns the time-out of a step. */
    Duration timeout(SwitchStep step) {
        Duration timeout = timeouts.get(step);
        return timeout != null ? timeout : bakeTime.multipliedBy(3);
    }

    /** Returns how long a bake with new errors can take. */
    Duration longestBake() {
        return Collections.max(List.of(timeout(SwitchStep.BAKE), errorTimeout));
    }

    /** Returns the longest time that a switch can take, provided that an instance is left to conduct it. */
    Duration longest() {
        Duration sum = approvalTimeout.multipliedBy(holdBefore.size());
        for (SwitchStep step : SwitchStep.values()) {
            if (!step.isLast()) {
                sum = sum.plus(step == SwitchStep.BAKE ? longestBake() : timeout(step));
            }
        }
        return sum.multipliedBy(2); // another instance may take over once in each step
    }

    void encode(Fields into) {
        into.put("plan.to", to)
                .put("plan.bakeMillis", bakeTime.toMillis())
                .put("plan.approvalMillis", approvalTimeout.toMillis())
                .putAll("plan.holdBefore", holdBefore)
                .put("plan.dryRun", dryRun)
                .put("plan.maxLag", maxLag)
                .put("plan.errorMillis", errorTimeout.toMillis());
        new TreeMap<>(timeouts).forEach((step, timeout) -> into.put("plan.millis." + step, timeout.toMillis()));
    }

    static SwitchPlan decode(Fields from) {
        Map<SwitchStep, Duration> timeouts = new EnumMap<>(SwitchStep.class);
        String prefix = "plan.millis.";
        for (String step : from.keys(prefix)) {
            timeouts.put(SwitchStep.valueOf(step), Duration.ofMillis(from.number(prefix + step)));
        }
        Set<SwitchStep> held = EnumSet.noneOf(SwitchStep.class);
        from.parts("plan.holdBefore").forEach(step -> held.add(SwitchStep.valueOf(step)));
        return new SwitchPlan(
                from.text("plan.to"),
                timeouts,
                Duration.ofMillis(from.number("plan.bakeMillis")),
                Duration.ofMillis(from.number("plan.approvalMillis")),
                held,
                Boolean.parseBoolean(from.text("plan.dryRun")),
                from.number("plan.maxLag"),
                // A plan of an earlier release ends its bake at the time-out.
                Duration.ofMillis(from.number(from.has("plan.errorMillis") ? "plan.errorMillis" : "plan.bakeMillis")));
    }

    private static void check(String what, Duration value) {
        if (value.compareTo(SHORTEST) < 0 || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    what + " " + value + " is out of range; use " + SHORTEST + " to " + LONGEST);
        }
    }
}
