package dev.handover.replication.internal.replica;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.io.SystemExit;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.LeaderTaskRunner;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The leader tasks and the listeners of one replica's leadership. Tasks end before the replica gives up the leadership,
 * and listeners after it has stopped. Any thread.
 */
public final class LeaderWork {
    private static final Logger LOG = Loggers.of(LeaderWork.class);
    /** Interval of the checks whether a task has called {@link System#exit}. */
    private static final long EXIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Environment environment;
    private final Set<Tracked> tasks = new CopyOnWriteArraySet<>();
    private final Set<Runnable> listenerEnds = new CopyOnWriteArraySet<>();
    private volatile boolean tasksEnded;
    private volatile boolean listenersEnded;

    public LeaderWork(Environment environment) {
        this.environment = environment;
    }

    /** Runs the task while the source leads, until the registration is closed or {@link #endTasks} is called. */
    public Registration run(String name, LeadershipSource source, LeaderTask task) {
        Tracked tracked = new Tracked(name, task);
        tracked.start(source);
        tasks.add(tracked);
        if (tasksEnded) {
            tracked.end();
        }
        return () -> {
            tracked.close();
            tasks.remove(tracked);
        };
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
        private final LeaderTask task;
        private volatile @Nullable LeaderTaskRunner runner;
        private volatile boolean ended;
        /** The thread of the task while it runs. */
        private @Nullable Thread working;

        private boolean excused;

        Tracked(String name, LeaderTask task) {
            this.name = name;
            this.task = task;
        }

        void start(LeadershipSource source) {
            runner = new LeaderTaskRunner(name, source, this);
        }

        @Override
        public void run(Leadership.Leading leading) throws Exception {
            if (!begin()) {
                return;
            }
            try {
                task.run(new Leadership.Leading(leading.epoch(), () -> !ended && leading.isValid()));
            } finally {
                if (finish()) {
                    close();
                }
            }
        }

        private synchronized boolean begin() {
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
            boolean runs;
            synchronized (this) {
                ended = true;
                runs = working != null;
            }
            LeaderTaskRunner present = runner;
            if (runs && present != null) {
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
                            "{}: the task has not returned within drainTimeout of its interrupt, and may overlap with the"
                                    + " next leader's. Let it end on an interrupt, or raise drainTimeout",
                            name);
                    break;
                }
                try {
                    environment.waitOn(this, Math.min(left, EXIT_CHECK_NANOS));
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
