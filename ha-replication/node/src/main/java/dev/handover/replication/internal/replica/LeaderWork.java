package dev.handover.replication.internal.replica;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.io.internal.SystemExit;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.leadership.internal.LeaderTaskRunner;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.Move.Calls;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The leader tasks and the listeners of one replica's leadership. Tasks end before the replica gives up the leadership,
 * and listeners after it has stopped. Any thread.
 */
public final class LeaderWork {
    private static final Logger LOG = Loggers.of(LeaderWork.class);
    /** Interval of the checks whether a task has called {@link System#exit}, or its predecessor has returned. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Environment environment;
    private final Set<Tracked> tasks = new CopyOnWriteArraySet<>();
    private final Set<Runnable> listenerEnds = new CopyOnWriteArraySet<>();
    private final ElectionRuns runs;
    private final JobLease lease;
    private volatile Supplier<@Nullable String> heldBack = () -> null;
    private volatile Predicate<String> lingers = name -> false;
    private volatile LongSupplier contactAge = () -> Long.MAX_VALUE;
    private volatile boolean onlyHandsOver;
    private volatile boolean tasksEnded;
    private volatile boolean listenersEnded;

    /** @param patience zero unless the group only elects a job's leader */
    public LeaderWork(Environment environment, Duration patience, ElectionRuns runs) {
        this.runs = runs;
        this.environment = environment;
        lease = new JobLease(environment, patience);
    }

    /** Hides the leadership from the application while the supplier returns a reason. */
    public void holdBackWhile(Supplier<@Nullable String> reason) {
        heldBack = reason;
    }

    /** Lets a task wait while the predicate says that one of its name has outlasted a stop. */
    public void delayTasksWhile(Predicate<String> predicate) {
        lingers = predicate;
    }

    /** Returns why the application must not work although the replica leads; null if it may. */
    public @Nullable String whyHeldBack() {
        return onlyHandsOver ? "this instance is stopping, and leads only to hand over" : heldBack.get();
    }

    /** Hides a leadership that begins during a stop or outlasts it, so that the application begins no work in it. */
    public void onlyHandOver() {
        onlyHandsOver = true;
    }

    boolean onlyHandsOver() {
        return onlyHandsOver;
    }

    public void setContactAge(LongSupplier nanos) {
        contactAge = nanos;
    }

    /** Returns how long ago the leader had heard all members; see {@code LeaderContact}. */
    public long sinceContactNanos() {
        return contactAge.getAsLong();
    }

    public JobLease lease() {
        return lease;
    }

    public ElectionRuns runs() {
        return runs;
    }

    /** Returns whether the next leader should wait for a task or a call. */
    boolean isAtWork() {
        return runs.has(Calls.WITH_TASKS);
    }

    /**
     * Runs the task while the source leads, until the registration is closed or {@link #endTasks} is called.
     *
     * @param owner returns the work of the replica, which may not exist before the first run
     */
    public Registration run(String name, LeadershipSource source, LeaderTask task, Supplier<LeaderWork> owner) {
        Tracked tracked = new Tracked(name, source, task, owner);
        tracked.start();
        adopt(tracked);
        return () -> {
            tracked.close();
            tasks.remove(tracked);
            owner.get().tasks.remove(tracked);
        };
    }

    private void adopt(Tracked tracked) {
        tasks.add(tracked);
        if (tasksEnded) {
            tracked.end();
        }
    }

    /** Registers what ends a listener. It is run at once if the replica has stopped. */
    public Registration listening(Runnable end) {
        listenerEnds.add(end);
        if (listenersEnded) {
            endListeners();
        }
        return () -> listenerEnds.remove(end);
    }

    public boolean hasTasks() {
        return !tasks.isEmpty();
    }

    /** Notes that the calling thread closes the replica. If it runs a task, the closing cannot wait for that task. */
    public void closedByThisThread() {
        tasks.forEach(Tracked::excuseIfCurrent);
    }

    /** Interrupts all tasks, and starts none again. Does not wait for them. */
    public void endTasks() {
        tasksEnded = true;
        tasks.forEach(Tracked::end);
    }

    /** Waits for the tasks after {@link #endTasks}, at most until this value of {@link Environment#nanoTime}. */
    public void awaitTasks(long deadlineNanos) {
        for (Tracked task : List.copyOf(tasks)) {
            if (task.await(deadlineNanos)) {
                task.close();
            }
            tasks.remove(task);
        }
    }

    /** Notifies all listeners of the end, and ends their threads. */
    public void endListeners() {
        listenersEnded = true;
        for (Runnable end : List.copyOf(listenerEnds)) {
            if (listenerEnds.remove(end)) {
                end.run();
            }
        }
    }

    /** A task and its runner. */
    private final class Tracked implements LeaderTask {
        private final String name;
        private final LeadershipSource source;
        private final LeaderTask task;
        private final Supplier<LeaderWork> owner;
        private volatile @Nullable LeaderTaskRunner runner;
        private volatile boolean ended;
        /** The thread of the task while it runs. */
        private @Nullable Thread working;

        private boolean excused;

        Tracked(String name, LeadershipSource source, LeaderTask task, Supplier<LeaderWork> owner) {
            this.name = name;
            this.source = source;
            this.task = task;
            this.owner = owner;
        }

        void start() {
            runner = new LeaderTaskRunner(name, source, this, LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER);
        }

        @Override
        public void run(Leadership.Leading leading) throws Exception {
            LeaderWork replicas = owner.get();
            replicas.tasks.add(this);
            if (replicas.lingers.test(name)) {
                LOG.info("{}: begins when the task of a stopped instance has returned, or its process has ended", name);
            }
            while (replicas.lingers.test(name)) {
                environment.sleep(CHECK_NANOS);
            }
            if (!begin(replicas)) {
                return;
            }
            ElectionRuns.Run counted = replicas.runs.beginTask(name);
            try {
                // Otherwise the next leader may not have waited for this run. The failed check makes the runner try
                // again.
                if (!ended && (leading.equals(source.current()) || leading.isValid())) {
                    task.run(new Leadership.Leading(leading.epoch(), () -> !ended && leading.isValid()));
                }
            } finally {
                counted.close();
                if (finish()) {
                    close();
                }
            }
        }

        private synchronized boolean begin(LeaderWork replicas) {
            ended |= replicas.tasksEnded;
            working = ended ? null : Thread.currentThread();
            return !ended;
        }

        /** Returns whether the task was ended while it ran. */
        private synchronized boolean finish() {
            working = null;
            environment.wakeAll(this);
            return ended;
        }

        synchronized void excuseIfCurrent() {
            excused |= working == Thread.currentThread();
            environment.wakeAll(this);
        }

        /** A task that runs is interrupted, and closes its runner when it returns. */
        void end() {
            boolean isRunning;
            synchronized (this) {
                ended = true;
                isRunning = working != null;
            }
            LeaderTaskRunner present = runner;
            if (isRunning && present != null) {
                present.stopAndAwait(Duration.ZERO);
            } else {
                close();
            }
        }

        /** Returns whether the task has returned. */
        synchronized boolean await(long deadlineNanos) {
            while (working != null && !excused && !SystemExit.isCalledBy(working)) {
                long left = deadlineNanos - environment.nanoTime();
                if (left <= 0) {
                    LOG.warn(
                            "{}: the task has not returned within {} of its interrupt, and the next leader's waits"
                                    + " for it. Let it end on an interrupt",
                            name,
                            owner.get().lease.patience().isZero() ? "drainTimeout" : "jobPatience");
                    break;
                }
                try {
                    environment.waitOn(this, Math.min(left, CHECK_NANOS));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    break;
                }
            }
            return working == null;
        }

        void close() {
            LeaderTaskRunner present = runner;
            if (present != null) {
                present.close();
            }
        }
    }
}
