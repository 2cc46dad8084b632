package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Threads for tasks that are usually short, but may block, such as completing the application's futures. One thread
 * runs all waiting tasks. If a task has waited for a millisecond, a further thread joins it. Threads start when they
 * are needed, and end after a second without work. Any thread.
 */
public final class StageThreads implements Executor {
    /** Usual limit of threads. It grows by this number for each second in which tasks wait for one. */
    public static final int MAX = 256;

    private static final Logger LOG = Loggers.of(StageThreads.class);
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment environment;
    private final String name;
    private final BooleanSupplier flushesLater;
    // Guarded by this, like the fields of runners and lanes.
    private final TaskTurns tasks = new TaskTurns();
    private final Set<Runner> runners = new LinkedHashSet<>();
    /** The runners without a task, the most recent first. */
    private final Deque<Runner> idle = new ArrayDeque<>();

    private final Set<Lane> busyLanes = new LinkedHashSet<>();
    /** Whether an idle runner will soon look at the tasks. */
    private boolean called;

    private boolean finishing;
    private int started;
    private long begun;
    /** A further runner joins unless this number of tasks has begun at that time. */
    private long due;

    private long dueNanos;
    private int limit = MAX;
    /** The last time at which the limit was raised, or no task was waiting. */
    private long advancedNanos;

    private long begunAtCheck;
    private volatile int busy;
    /** Whether new tasks would wait for seconds, at the speed between the last two checks. */
    private volatile boolean lags;

    /** @param flushesLater returns whether the calling thread adds a batch of tasks, and then calls {@link #flush} */
    public StageThreads(Environment environment, String name, BooleanSupplier flushesLater) {
        this.environment = environment;
        this.name = name;
        this.flushesLater = flushesLater;
        advancedNanos = environment.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        execute(this, task);
    }

    /** @param origin usually the thread that has made the call. The tasks of different origins take turns */
    public synchronized void execute(Object origin, Runnable task) {
        tasks.add(origin, task);
        if (!flushesLater.getAsBoolean()) {
            flush();
        }
    }

    /** Has a thread look at the waiting tasks. */
    public synchronized void flush() {
        if (tasks.isEmpty() || called && idle.size() < runners.size()) {
            return;
        }
        if (idle.isEmpty() && runners.size() < limit) {
            startRunner();
        }
        called = !idle.isEmpty();
        if (called) {
            idle.getFirst().thread.wake();
        }
    }

    private void startRunner() {
        Runner runner = new Runner();
        try {
            runner.thread.start(); // the thread waits for this lock before it takes a task
            runners.add(runner);
            idle.push(runner);
        } catch (OutOfMemoryError e) {
            // No more threads can be created: the tasks wait for an existing one, or for the next call.
            Loggers.failure(LOG, Level.ERROR, "Thread {} cannot be started, callbacks wait", runner.thread.name(), e);
        }
    }

    /** Lets tasks continue that wait behind blocked ones. Call it ten times a second. */
    public synchronized void check() {
        long now = environment.nanoTime();
        busy = runners.size() - idle.size();
        lags = busy >= MAX && tasks.size() > 2 * MAX + (begun - begunAtCheck) * (STALL_NANOS / CHECK_NANOS);
        begunAtCheck = begun;
        if (tasks.isEmpty()) {
            advancedNanos = now;
            limit = Math.max(MAX, runners.size());
        } else if (busy >= limit && now - advancedNanos >= STALL_NANOS) {
            // The stages may wait for the queued tasks, and nothing else could end such a wait.
            advancedNanos = now;
            limit = busy + MAX;
            LOG.warn(
                    "Stages of futures have blocked all {} threads {} for a second, so up to {} more are started. Chain"
                            + " the next step with thenCompose, or block on an executor of your own (thenApplyAsync)",
                    busy,
                    name,
                    MAX);
        }
        busyLanes.forEach(Lane::check);
        flush();
    }

    /** Returns whether a call of this thread must be refused: far too many threads are busy, or its tasks lag. */
    public boolean isOverloaded() {
        return busy >= 4 * MAX || (lags && hasTasksOf(Thread.currentThread()));
    }

    private synchronized boolean hasTasksOf(Object origin) {
        return tasks.has(origin);
    }

    /** Returns whether the caller is one of these threads. */
    public synchronized boolean isCurrentThread() {
        return runners.stream().anyMatch(runner -> runner.thread.isCurrent());
    }

    /** Keeps {@link #finish} from waiting for the calling thread, which waits for the closing itself. */
    public synchronized void excuseCurrentThread() {
        runners.removeIf(runner -> runner.thread.isCurrent());
        flush();
    }

    /** Waits until all tasks are done and the threads have ended, and interrupts those that do not end in time. */
    public void finish(long millis) {
        long deadline = environment.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean interrupted = false;
        List<Runner> blocked;
        synchronized (this) {
            finishing = true;
            excuseCurrentThread();
            idle.forEach(runner -> runner.thread.wake());
            long checkNanos = environment.nanoTime() + CHECK_NANOS;
            while (!(runners.isEmpty() && isDrained()) && deadline - environment.nanoTime() > 0) {
                try {
                    environment.waitOn(this, Math.max(1, checkNanos - environment.nanoTime()));
                } catch (InterruptedException e) {
                    interrupted = true; // closing continues; the flag is restored at the end
                }
                if (environment.nanoTime() - checkNanos >= 0) {
                    checkNanos = environment.nanoTime() + CHECK_NANOS;
                    runners.removeIf(runner -> runner.thread.isInSystemExit()); // such a thread cannot end
                    check();
                }
            }
            blocked = List.copyOf(runners);
            busyLanes.forEach(Lane::dissolve);
        }
        for (Runner runner : blocked) {
            String thread = runner.thread.name();
            LOG.warn("A callback on thread {} has not returned within {} ms; it is interrupted", thread, millis);
            runner.thread.interrupt();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isDrained() {
        return tasks.isEmpty() && busyLanes.stream().allMatch(lane -> lane.waiting.isEmpty());
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            String thread = Thread.currentThread().getName();
            Loggers.failure(LOG, Level.ERROR, "A callback on thread {} failed", thread, e);
        }
        Thread.interrupted(); // a callback may have left it set
    }

    /** One of the threads. */
    private final class Runner {
        final ManagedThread thread = environment.newLoop(name + "-" + ++started, this::turn);
        private long workedNanos = environment.nanoTime();
        private long sleepNanos;
        private boolean hasTask;

        private long turn() {
            for (Runnable task = next(true); task != null; task = next(false)) {
                run(task);
            }
            return sleepNanos;
        }

        /** Returns the next task, or null after it has determined how long this thread sleeps. */
        private @Nullable Runnable next(boolean wasIdle) {
            synchronized (StageThreads.this) {
                if (wasIdle) {
                    idle.remove(this);
                    called = false;
                }
                hasTask = false;
                long now = environment.nanoTime();
                if (tasks.isEmpty() || !runners.contains(this)) {
                    sleepNanos = rest(wasIdle, now);
                    return null;
                }
                if (wasIdle && runners.stream().anyMatch(other -> other.advances(now)) && !isOverdue(now)) {
                    called = true;
                    idle.push(this);
                    sleepNanos = Math.max(0, dueNanos - now);
                    return null;
                }
                Runnable task = tasks.remove();
                hasTask = true;
                workedNanos = now;
                due = wasIdle ? 0 : due;
                begun++;
                flush();
                return task;
            }
        }

        /** Returns whether this runner has begun its task so recently that it will probably take the next one. */
        private boolean advances(long now) {
            return hasTask && now - workedNanos < PATIENCE_NANOS;
        }

        /** Returns whether the other runners are too slow. If they are not, this is asked again at the due time. */
        private boolean isOverdue(long now) {
            if (begun >= due) {
                due = begun + tasks.size();
                dueNanos = now + PATIENCE_NANOS;
            }
            return now - dueNanos >= 0;
        }

        private long rest(boolean wasIdle, long now) {
            workedNanos = wasIdle ? workedNanos : now;
            long nanos = workedNanos + IDLE_NANOS - now;
            if (nanos > 0 && !finishing && runners.contains(this)) {
                idle.push(this);
                return nanos;
            }
            runners.remove(this);
            environment.wakeAll(StageThreads.this);
            return ManagedThread.END;
        }
    }

    private record Queued(Runnable task, long sinceNanos) {}

    /**
     * Runs tasks one after another. A task that blocks is overtaken at its second {@link StageThreads#check}. If it is
     * a future, that must be complete by then. A future that has waited for a second is overtaken once it is complete.
     */
    public final class Lane implements Executor {
        private final Queue<Queued> waiting = new ArrayDeque<>();
        /** Stands for the one thread that may begin tasks; null while there are none. */
        private @Nullable Object owner;

        private @Nullable Runnable running;
        private @Nullable Thread runningThread;
        private @Nullable Runnable runningAtCheck;

        @Override
        public void execute(Runnable task) {
            execute(task, () -> false);
        }

        /**
         * Adds a task, unless it is the only one and another thread takes it. That thread calls {@link #release}.
         *
         * @param offer returns whether another thread has taken the task
         */
        void execute(Runnable task, BooleanSupplier offer) {
            synchronized (StageThreads.this) {
                if (owner == null && offer.getAsBoolean()) {
                    owner = task;
                    running = task;
                    busyLanes.add(this);
                    return;
                }
                waiting.add(new Queued(task, environment.nanoTime()));
                if (owner == null) {
                    passOn();
                }
            }
        }

        void release(@Nullable Object taken) {
            synchronized (StageThreads.this) {
                if (owner == taken && waiting.isEmpty()) {
                    end();
                } else if (owner == taken) {
                    passOn();
                }
            }
        }

        /** Lets the next task begin if the calling thread runs the present one, because it is about to wait. */
        void stepAside() {
            synchronized (StageThreads.this) {
                if (runningThread == Thread.currentThread()) {
                    release(owner);
                }
            }
        }

        private void check() {
            boolean blocks = running != null && running == runningAtCheck;
            if (blocks && !(running instanceof Future<?> future && !future.isDone())) {
                passOn();
            }
            runningAtCheck = running;
        }

        /** Gives up the order, because no further check follows. */
        private void dissolve() {
            waiting.forEach(queued -> StageThreads.this.execute(queued.task));
            waiting.clear();
        }

        private void passOn() {
            running = null;
            runningThread = null;
            Object next = new Object();
            owner = next;
            busyLanes.add(this);
            StageThreads.this.execute(this, () -> {
                for (Runnable task = next(next); task != null; task = next(next)) {
                    run(task);
                }
            });
        }

        private @Nullable Runnable next(Object asking) {
            synchronized (StageThreads.this) {
                if (owner != asking) {
                    return null;
                }
                Queued queued = waiting.poll();
                if (queued == null) {
                    end();
                    return null;
                }
                running = queued.task;
                runningThread = Thread.currentThread();
                if (environment.nanoTime() - queued.sinceNanos >= STALL_NANOS
                        && running instanceof CompletableFuture<?> late) {
                    late.whenComplete((value, failure) -> release(asking)); // the newest stage runs first
                }
                return queued.task;
            }
        }

        private void end() {
            owner = null;
            running = null;
            runningThread = null;
            runningAtCheck = null;
            busyLanes.remove(this);
        }
    }
}
