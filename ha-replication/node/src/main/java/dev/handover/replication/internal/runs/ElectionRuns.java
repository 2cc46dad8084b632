package dev.handover.replication.internal.runs;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.io.internal.SystemExit;
import dev.handover.replication.internal.runs.Move.Calls;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls that are in progress under one election on this instance. Whatever moves the election asks here whether it
 * must wait, and each run asks whether it may begin. {@link Move} has the rules. One lock covers both questions, so an
 * election that was found idle stays idle while it moves. Any thread. Does not block.
 */
public final class ElectionRuns {
    /**
     * A move that no longer asks has happened or was given up. So no mover can keep runs from beginning for ever. A
     * release need not ask again, because the colour shows whether it is still wanted.
     */
    private static final long LAPSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LONGEST_BALANCE_NANOS = TimeUnit.HOURS.toNanos(1);

    /** A move that is wanted, with the calls that it found when it first asked. */
    private record Wait(Move move, List<Run> found, long sinceNanos, long lapseNanos) {
        boolean withholds(Calls kind) {
            return move.later.includes(kind) && found.stream().allMatch(run -> run.hasReturned);
        }
    }

    private final Environment environment;
    private final Supplier<@Nullable Move> ofColour;
    private final Runnable onFinished;
    private final Set<String> dependents = ConcurrentHashMap.newKeySet();

    // Guarded by this:
    private final Set<Run> runs = new LinkedHashSet<>();
    private final Map<Move, Wait> waits = new EnumMap<>(Move.class);

    private volatile boolean hasState;
    private volatile boolean isTransferring;
    /** Null until the election has jobs. */
    private volatile @Nullable Runnable onIdle;

    /** One call, until it is closed. */
    public final class Run implements Registration {
        private final Calls kind;
        private final String job;
        private final @Nullable Thread thread;
        private final Runnable interrupt;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile boolean hasReturned;

        /** Whether it has outlasted its leadership. */
        volatile BooleanSupplier isOutdated = () -> false;

        private Run(Calls kind, String job, @Nullable Thread thread, Runnable interrupt) {
            this.kind = kind;
            this.job = job;
            this.thread = thread;
            this.interrupt = interrupt;
            runs.add(this);
        }

        public String job() {
            return job;
        }

        /** Returns whether the next leader can be told to wait for it, whichever release that has. */
        public boolean isScheduled() {
            return Calls.SCHEDULED.includes(kind);
        }

        public CompletableFuture<Void> ended() {
            return ended;
        }

        @Override
        public void close() {
            closeAfter(CompletableFuture.completedFuture(null));
        }

        /** Notes that the call has returned. Moves also wait until its result is stored. */
        public void closeAfter(CompletableFuture<?> stored) {
            hasReturned = true;
            stored.thenRun(() -> {
                synchronized (ElectionRuns.this) {
                    runs.remove(this);
                }
                ended.complete(null);
                if (isScheduled() && ofColour.get() != null && !has(Calls.SCHEDULED)) {
                    onFinished.run();
                }
            });
            Runnable action = onIdle;
            if (action != null && isIdle()) {
                action.run();
            }
        }
    }

    /** Creates those of an election to which no colour applies. */
    public ElectionRuns(Environment environment) {
        this(environment, () -> null, () -> {});
    }

    /**
     * @param ofColour returns the move that blue-green demands; null while this instance may run jobs
     * @param onFinished called when the last scheduled run has ended during such a move
     */
    ElectionRuns(Environment environment, Supplier<@Nullable Move> ofColour, Runnable onFinished) {
        this.environment = environment;
        this.ofColour = ofColour;
        this.onFinished = onFinished;
    }

    /** Sets whether the group has a state machine, whose commands cannot wait for a run. */
    public void setHasState(boolean value) {
        hasState = value;
    }

    /** Notes that the election has jobs, with what they do whenever the last call has returned. */
    public void attachJobs(Runnable whenIdle) {
        onIdle = whenIdle;
    }

    public boolean hasJobs() {
        return onIdle != null;
    }

    /** Returns the modifiable names of the jobs and listeners that need this election. */
    public Set<String> dependents() {
        return dependents;
    }

    // ---- runs

    /** Returns whether a new call of this kind may begin, provided that this instance leads. */
    public synchronized boolean admits(Calls kind) {
        dropLapsedWaits();
        return kind == Calls.ALL
                || ((ofColour.get() == null || isFinishing())
                        && waits.values().stream().noneMatch(wait -> wait.withholds(kind)));
    }

    private void dropLapsedWaits() {
        long now = environment.nanoTime();
        waits.values().removeIf(wait -> wait.move == Move.RELEASE ? ofColour.get() == null : now - wait.lapseNanos > 0);
    }

    /**
     * Counts a call on this thread. The caller checks its leadership afterwards.
     *
     * @param kind the smallest set that has the call
     * @param continues whether it is part of a run that was admitted
     * @param interrupt asks the call to end; may be run after it has ended
     * @return null if it must not begin
     */
    public synchronized @Nullable Run begin(Calls kind, String job, boolean continues, Runnable interrupt) {
        boolean mayBegin = admits(kind) || (continues && (ofColour.get() == null || has(Calls.SCHEDULED)));
        return mayBegin ? new Run(kind, job, Thread.currentThread(), interrupt) : null;
    }

    /** Counts work that has no schedule and no thread of its own. */
    public synchronized Run begin(Runnable interrupt) {
        return new Run(Calls.ALL, "", null, interrupt);
    }

    /** Counts the leader task on this thread, which its runner interrupts. */
    public synchronized Run beginTask(String name) {
        return new Run(Calls.WITH_TASKS, name, Thread.currentThread(), () -> {});
    }

    /** Returns the calls and tasks that can still do something. One that has called {@link System#exit} cannot. */
    public List<Run> unfinished() {
        return present(Calls.WITH_TASKS).stream()
                .filter(run -> run.thread == null || !SystemExit.isCalledBy(run.thread))
                .toList();
    }

    public synchronized boolean has(Calls calls) {
        return runs.stream().anyMatch(run -> calls.includes(run.kind));
    }

    public synchronized List<Run> present(Calls calls) {
        return runs.stream().filter(run -> calls.includes(run.kind)).toList();
    }

    /** Returns the runs for which other instances wait. */
    public List<Run> awaitedByOthers() {
        return present(hasState ? Calls.NONE : Calls.SCHEDULED);
    }

    /** Completes when all these have ended. */
    public static CompletableFuture<Void> whenEnded(List<Run> runs) {
        return CompletableFuture.allOf(runs.stream().map(Run::ended).toArray(CompletableFuture[]::new));
    }

    public synchronized boolean isIdle() {
        return runs.stream().noneMatch(run -> Move.RESIGNATION.awaited.includes(run.kind) && !run.hasReturned);
    }

    public boolean isCalledByThisThread() {
        return present(Calls.ALL).stream().anyMatch(run -> run.thread == Thread.currentThread());
    }

    // ---- moves that let runs finish

    /**
     * Announces a move, and returns whether it must wait. On a colour that is not live, every move follows the rule of
     * blue-green. Only balancing can wait in a group with a state machine.
     *
     * @param periodNanos after which the caller asks again if it still wants the move; 0 for a second or less
     */
    public synchronized boolean delays(Move wanted, long periodNanos) {
        Move move = Objects.requireNonNullElse(ofColour.get(), wanted);
        if (hasState && move != Move.BALANCE) {
            return false;
        }
        dropLapsedWaits();
        long now = environment.nanoTime();
        Wait wait = waits.computeIfAbsent(move, first -> new Wait(move, present(move.awaited), now, now));
        waits.put(move, new Wait(move, wait.found, wait.sinceNanos, now + periodNanos + LAPSE_NANOS));
        return (has(move.later) || wait.found.stream().anyMatch(runs::contains))
                && (move != Move.BALANCE || now - wait.sinceNanos < LONGEST_BALANCE_NANOS);
    }

    /** Returns whether the election stays on a colour that is not live until its runs have ended. */
    public boolean isFinishing() {
        return ofColour.get() != null && delays(Move.RELEASE, 0);
    }

    // ---- moves that interrupt runs

    /** Returns the calls that the move waits for. One that stops the application itself cannot end first. */
    public List<Run> awaited(Move move, Thread mover) {
        return present(move.awaited).stream()
                .filter(run -> run.thread == null || !(run.thread == mover || SystemExit.isCalledBy(run.thread)))
                .toList();
    }

    /** Interrupts all calls but those of the mover, and returns them. */
    public List<Run> interrupt(Thread mover) {
        List<Run> left = awaited(Move.TRANSFER, mover);
        left.forEach(run -> run.interrupt.run());
        return left;
    }

    /** Begins a transfer, unless a call or another transfer is in progress. */
    public synchronized boolean tryTransfer() {
        boolean begins = !isTransferring && isIdle();
        isTransferring |= begins;
        return begins;
    }

    /** Sets whether a transfer is in progress, during which no call finds a valid leadership. */
    public synchronized void setTransferring(boolean value) {
        isTransferring = value;
    }

    public boolean isTransferring() {
        return isTransferring;
    }
}
