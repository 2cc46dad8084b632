package dev.handover.continuity;

import dev.handover.continuity.internal.budget.BurnRates;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardStatus;
import java.math.BigDecimal;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The errors that a target such as 99.9 % allows in 30 days, and how quickly this instance uses them.
 *
 * <pre>{@code
 * ErrorBudget checkout = Continuity.of(node).budget("checkout", 99.9);
 * checkout.record(status < 500); // for each request
 * }</pre>
 *
 * <p>While a budget of any instance is {@link State#BURNING}, the cluster begins no drill, no step of a blue-green
 * switch, and no transfer for convenience. The state changes at full minutes. Any thread may call the methods, and none
 * blocks. See {@code docs/operations/prevention.md}.
 *
 * <p>Fewer than three bad events in the long window are no alarm. Time in which the instance did not run counts as
 * good, so the rate of a new instance rises in its first hour. The Prometheus alerts use the same windows for all
 * instances together, and can fire earlier for a series that is younger than a window.
 *
 * <p>The hold of an instance that has ended expires after five minutes. An instance without any budget ignores holds. A
 * node saves its counts in the file {@code _budgets} of its data directory, every ten minutes and when it is closed.
 * Disposable nodes keep the 30 days in the configuration store, with the highest counts that any had in each hour.
 * Holds are in the record {@code holds} of the configuration store.
 */
public final class ErrorBudget {
    /**
     * How quickly a budget is used. A rate of 1 uses it in exactly 30 days. More than 90 % of bad events exceed every
     * rate, whatever the target is. Later releases may add constants.
     */
    public enum State {
        /** Nothing was measured in the last hour. */
        UNKNOWN,
        /** No alarm. */
        OK,
        /** Above 3 over a day and 2 hours, or above 1 over 3 days and 6 hours. Nothing is held back. */
        DRAINING,
        /** Above 14.4 over an hour and 5 minutes, or above 6 over 6 hours and 30 minutes. */
        BURNING
    }

    /** The results of a full minute. */
    private record Verdict(State state, String detail, double rate, double left) {}

    private final String name;
    private final double percent;
    private final @Nullable Guard guard;
    private final LongAdder good = new LongAdder();
    private final LongAdder bad = new LongAdder();
    private volatile Verdict verdict;
    // Guarded by this:
    private final BurnRates rates;
    private long countedGood;
    private long countedBad;

    /**
     * Creates a budget.
     *
     * @param guard whose calls count from now on; null for none
     */
    ErrorBudget(String name, double percent, @Nullable Guard guard, BurnRates rates) {
        this.name = name;
        this.percent = percent;
        this.guard = guard;
        this.rates = rates;
        countedGood = goodEvents();
        countedBad = badEvents();
        verdict = judge(rates);
    }

    /**
     * Returns the share of events that may be bad.
     *
     * @throws IllegalArgumentException if the target is not at least 50 and below 100
     */
    static double allowed(String what, double percent) {
        if (!(percent >= 50 && percent < 100)) {
            throw new IllegalArgumentException(
                    what + " is " + percent + "; use a percentage of at least 50 and below 100, such as 99.9");
        }
        return 1 - percent / 100;
    }

    /** Counts a call of the application. It takes a few nanoseconds. */
    public void record(boolean wasGood) {
        (wasGood ? good : bad).increment();
    }

    /** Returns the name, which is also the subject of its {@link Trouble}. */
    public String name() {
        return name;
    }

    /** Returns the target in percent, such as 99.9. */
    public double target() {
        return percent;
    }

    /** Returns the state at the last full minute. */
    public State state() {
        return verdict.state;
    }

    /** Returns the rate at which the budget was used in the last hour; {@link Double#NaN} if nothing was measured. */
    public double burnRate() {
        return verdict.rate;
    }

    /**
     * Returns the share of the budget of the last 30 days that is left: at most 1, and negative if it is overdrawn.
     * {@link Double#NaN} if nothing was measured.
     */
    public double left() {
        return verdict.left;
    }

    /** Returns the number of good calls or minutes in this process. */
    public long goodEvents() {
        return good.sum() + (guard == null ? 0 : guard.status().succeeded());
    }

    /** Returns the number of bad calls or minutes in this process, without calls that an operator's switch refused. */
    public long badEvents() {
        if (guard == null) {
            return bad.sum();
        }
        GuardStatus status = guard.status();
        return bad.sum() + status.failed() + guard.internals().refusedWithoutSwitch() + status.refusedFull();
    }

    boolean counts(@Nullable Guard other) {
        return guard == other;
    }

    /**
     * Adds the events since the last call to the current minute, and moves on.
     *
     * @param minute minutes since 1970
     */
    synchronized void advanceTo(long minute) {
        long newGood = goodEvents() - countedGood;
        long newBad = badEvents() - countedBad;
        countedGood += newGood;
        countedBad += newBad;
        rates.add(newGood + newBad, newBad);
        rates.moveTo(minute);
        verdict = judge(rates);
    }

    private static Verdict judge(BurnRates rates) {
        BurnRates.Alarm alarm = rates.alarm();
        double rate = rates.lastHour();
        if (alarm != null) {
            return alarm.quick()
                    ? new Verdict(State.BURNING, "burns: " + alarm.detail(), rate, rates.left())
                    : new Verdict(State.DRAINING, "drains: " + alarm.detail(), rate, rates.left());
        }
        return Double.isNaN(rate)
                ? new Verdict(State.UNKNOWN, "has measured nothing in the last hour", rate, rates.left())
                : new Verdict(State.OK, "has no alarm", rate, rates.left());
    }

    /** See {@link BurnRates#mergeHours}. */
    synchronized @Nullable String mergeHours(String shared) {
        String merged = rates.mergeHours(shared);
        verdict = judge(rates);
        return merged;
    }

    synchronized void write(Map<String, @Nullable Object> fields) {
        rates.write(fields);
    }

    /** Returns name, target and state in words. */
    @Override
    public String toString() {
        return "error budget '" + name + "' ("
                + BigDecimal.valueOf(percent).stripTrailingZeros().toPlainString() + " %) " + verdict.detail;
    }
}
