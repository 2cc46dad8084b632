package dev.handover.continuity;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.ErrorBudget.State;
import dev.handover.continuity.internal.budget.BudgetHolds;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.coordination.RecordStore;
import dev.handover.guard.Guard;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Judges the error budgets of a node once a minute, and shares in {@link BudgetHolds} whether one burns. A node without
 * a budget has no timer for them, and does not watch the record. Any thread.
 */
final class Budgets implements AutoCloseable {
    /** Name of the budget of {@link Targets#availability}. */
    static final String MINUTES = "good-minutes";

    private static final Logger LOG = Loggers.of(Budgets.class);
    private static final int MAX_BUDGETS = 50;
    private static final int MAX_NAME = 100;
    private static final long CHECK_MILLIS = 1000;
    private static final int SAVE_MINUTES = 10;

    private final Environment environment;
    private final NodeId self;
    private final BudgetFile file;
    /** Called when a budget has begun or ceased to burn. */
    private final Consumer<ErrorBudget> alarmChanged;

    private final List<ErrorBudget> budgets = new CopyOnWriteArrayList<>();
    private final CoalescingTimer share;
    private final SharedRecord<BudgetHolds> holds;
    private volatile LongSupplier wall;
    private volatile Consumer<Boolean> holdChanged = held -> {};
    // Guarded by this:
    private Supplier<Optional<Boolean>> lastMinute = Optional::empty;
    private @Nullable RecordStore records;
    private @Nullable Registration timer;
    private long minute;
    private boolean isDisposable;
    private final List<BudgetRecord> lasting = new ArrayList<>();

    /** The minutes of an outage in which this process has started, and how many of them were counted. */
    private long outageMinutes;

    private long countedOutageMinutes;
    private boolean closed;

    Budgets(Environment environment, NodeId self, Path directory, Consumer<ErrorBudget> alarmChanged) {
        this.environment = environment;
        this.self = self;
        this.alarmChanged = alarmChanged;
        wall = environment::currentTimeMillis;
        share = new CoalescingTimer(environment, this::share);
        file = new BudgetFile(environment, self, directory);
        holds = new SharedRecord<>(environment, self, BudgetHolds.RECORD, BudgetHolds.STORED, () -> share.schedule(0));
    }

    /** Sets the wall clock. Call it before the first budget is added. */
    void clock(LongSupplier millis) {
        wall = millis;
    }

    /** Sets the listener that is told repeatedly whether automatic actions are {@linkplain #held held back}. */
    void onHold(Consumer<Boolean> listener) {
        holdChanged = listener;
        listener.accept(held().isPresent());
    }

    /** Sets the store in which alarms are shared. Without one, a budget holds back only its own node. */
    synchronized void shareIn(RecordStore store) {
        records = store;
    }

    /**
     * Adds the budget of good minutes.
     *
     * @param servedSince whether callers were served in time since a value of the monotonic clock; empty if unknown
     */
    synchronized void countMinutes(double percent, LongFunction<Optional<Boolean>> servedSince) {
        long[] sinceNanos = {environment.nanoTime()};
        lastMinute = () -> {
            long since = sinceNanos[0];
            sinceNanos[0] = environment.nanoTime();
            return servedSince.apply(since);
        };
        add(MINUTES, percent, null);
    }

    /** Keeps the counts in the store from now on. Call it before the first budget is added. */
    synchronized void disposable() {
        isDisposable = true;
    }

    /** Counts the minutes of the outage in which this process has started as bad, once for all groups. */
    synchronized void startedInOutage(Duration time) {
        outageMinutes = Math.max(outageMinutes, Math.min(time.toMinutes() + 1, TimeUnit.DAYS.toMinutes(30)));
    }

    /** Returns a budget of calls, which is created unless it exists. */
    ErrorBudget calls(String name, double percent, @Nullable Guard guard) {
        if (Objects.requireNonNull(name, "the name of an error budget").isBlank()
                || name.length() > MAX_NAME
                || name.equals(MINUTES)) {
            throw new IllegalArgumentException("an error budget cannot be named '" + RecordText.shortened(name)
                    + "'; use 1 to " + MAX_NAME + " characters, other than '" + MINUTES + "'");
        }
        return add(name, percent, guard);
    }

    private synchronized ErrorBudget add(String name, double percent, @Nullable Guard guard) {
        double allowed = ErrorBudget.allowed("the target of the error budget '" + name + "'", percent);
        for (ErrorBudget known : budgets) {
            if (known.name().equals(name) && known.target() == percent && known.counts(guard)) {
                return known;
            } else if (known.name().equals(name)) {
                throw new IllegalArgumentException("the error budget '" + name + "' exists with the target "
                        + known.target() + ", or for other calls; use the same arguments or another name");
            }
        }
        if (closed || budgets.size() >= MAX_BUDGETS) {
            throw new IllegalStateException("[" + self + "] cannot add the error budget '" + name + "': "
                    + (closed ? "the node is closed" : "a node has at most " + MAX_BUDGETS + "; combine some"));
        }
        if (timer == null) {
            minute = TimeUnit.MILLISECONDS.toMinutes(wall.getAsLong());
            timer = environment.timers().every(CHECK_MILLIS, TimeUnit.MILLISECONDS, this::evaluateIfDue);
            if (records != null) {
                holds.start(records);
            }
        }
        ErrorBudget added = new ErrorBudget(name, percent, guard, file.read(name, allowed, minute));
        budgets.add(added);
        if (isDisposable && records != null) {
            BudgetRecord record = new BudgetRecord(environment, self, added);
            lasting.add(record);
            record.start(records);
        }
        changed(added, State.UNKNOWN);
        share();
        return added;
    }

    /** Returns the budgets in the order in which they were added. */
    List<ErrorBudget> all() {
        return List.copyOf(budgets);
    }

    /** Returns a line for each budget, for the profile: the target in percent, and the name. */
    String describe() {
        return budgets.stream()
                .map(budget -> budget.target() + " " + Loggers.escaped(budget.name()))
                .collect(Collectors.joining("\n"));
    }

    /** Returns which budget holds automatic actions back, of this node or of another one. */
    Optional<String> held() {
        long now = wall.getAsLong();
        return burning()
                .map(detail -> new BudgetHolds.Hold(self, detail, now).describe())
                .or(() -> holds.known().flatMap(known -> known.reason(self, now)));
    }

    private Optional<String> burning() {
        return budgets.stream()
                .filter(budget -> budget.state() == State.BURNING)
                .findFirst()
                .map(ErrorBudget::toString);
    }

    /** Judges the budgets if a minute is over. */
    synchronized void evaluateIfDue() {
        long now = TimeUnit.MILLISECONDS.toMinutes(wall.getAsLong());
        if (now == minute || closed) {
            return;
        }
        minute = now;
        for (ErrorBudget budget : budgets) {
            if (budget.name().equals(MINUTES)) {
                Optional<Boolean> served = lastMinute.get();
                if (countedOutageMinutes == outageMinutes) {
                    served.ifPresent(budget::record);
                }
                for (; countedOutageMinutes < outageMinutes; countedOutageMinutes++) {
                    budget.record(false);
                }
            }
            State before = budget.state();
            budget.advanceTo(now);
            changed(budget, before);
        }
        share();
        lasting.forEach(BudgetRecord::save);
        if (now % SAVE_MINUTES == 0) {
            file.save(all());
        }
    }

    private void changed(ErrorBudget budget, State before) {
        State now = budget.state();
        if (now != before && now == State.BURNING) {
            LOG.warn("[{}] {}. Drills, switches and transfers for convenience wait until it is over", self, budget);
        } else if (now != before && now == State.DRAINING) {
            LOG.warn("[{}] {}. At this rate it does not last for 30 days", self, budget);
        } else if (now != before && (before == State.BURNING || before == State.DRAINING)) {
            LOG.info("[{}] {}", self, budget);
        }
        if ((now == State.BURNING) != (before == State.BURNING)) {
            alarmChanged.accept(budget);
        }
    }

    private synchronized void share() {
        if (closed) {
            return;
        }
        holdChanged.accept(held().isPresent());
        holds.offer(new SharedRecord.Change<>() {
            @Override
            public @Nullable BudgetHolds next(BudgetHolds now, boolean exists) {
                BudgetHolds next = now.with(self, burning().orElse(null), wall.getAsLong());
                return next.equals(now) ? null : next;
            }

            @Override
            public void stored(BudgetHolds content) {}
        });
    }

    /** Saves the counts. An alarm of this node holds the others back until it expires. */
    @Override
    public void close() {
        synchronized (this) {
            boolean isRunning = !closed && timer != null;
            closed = true;
            if (timer != null) {
                timer.close();
            }
            if (!isRunning) {
                return;
            }
            budgets.forEach(budget -> budget.advanceTo(minute));
            lasting.forEach(BudgetRecord::close);
        }
        share.close();
        holds.close();
        file.close(all());
    }
}
