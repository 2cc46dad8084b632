package dev.handover.leadership.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.internal.RefusedEpoch;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a task while a {@link LeadershipSource} says that this process leads, and never twice at the same time. At the
 * end of the leadership the task is interrupted. It is not started for a later epoch before it has returned. A task
 * that returns while the leadership is valid is finished, and is not started again in the same epoch.
 *
 * <p>{@link LeaderTask} has the rules for tasks that throw, or find their leadership invalid.
 */
public final class LeaderTaskRunner implements AutoCloseable {
    /** Default number of failures in a row after which the leadership is offered to another candidate. */
    public static final int DEFAULT_FAILURES_BEFORE_HAND_OVER = 5;

    private static final Logger LOG = Loggers.of(LeaderTaskRunner.class);
    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final long EXIT_CHECK_NANOS = Duration.ofMillis(50).toNanos();
    /** Time in which a task that has found its leadership invalid can return without an interrupt. */
    private static final long RETURN_NANOS = Duration.ofSeconds(1).toNanos();

    private static final ThreadLocal<@Nullable Validity> OF_THIS_THREAD = new ThreadLocal<>();

    private final Environment environment;
    private final String name;
    private final LeadershipSource source;
    private final LeaderTask task;
    private final HandOverPolicy handOvers;
    private final ManagedThread thread;
    private final Registration registration;
    private final Object lock = new Object();
    private Leadership.@Nullable Leading wanted;
    private long finishedEpoch;
    /** Null while the task does not run. */
    private @Nullable Validity running;

    private boolean interrupted; // this run, by this class
    private long interruptedNanos;
    private boolean closed;

    /**
     * Starts a runner.
     *
     * @param name name of the thread, and in log messages
     * @param failuresBeforeHandOver number of failures in a row after which the leadership is offered to another
     *     candidate; 0 for never
     */
    public LeaderTaskRunner(String name, LeadershipSource source, LeaderTask task, int failuresBeforeHandOver) {
        environment = Environment.ofHolder(source);
        this.name = name;
        this.source = source;
        this.task = task;
        handOvers = new HandOverPolicy(environment, failuresBeforeHandOver);
        thread = environment.newThread(name, this::loop);
        thread.start();
        registration = source.listen(this::know);
    }

    /**
     * Receives what the source reports. Another epoch than before, or the end of the leadership, interrupts the task.
     */
    private void know(Leadership leadership) {
        synchronized (lock) {
            Leadership.Leading next = leadership instanceof Leadership.Leading leading ? leading : null;
            if (!closed) {
                want(next);
            }
        }
    }

    /** Interrupts the task once for each change, so that its clean-up is not interrupted again. */
    private void want(Leadership.@Nullable Leading next) {
        if (Objects.equals(next, wanted)) {
            return;
        }
        wanted = next;
        if (running != null) {
            interrupt();
        }
        environment.wakeAll(lock);
    }

    private void interrupt() {
        interrupted = true;
        interruptedNanos = environment.nanoTime();
        thread.interrupt();
    }

    /** The answers that one run of the task has got. Its fields are guarded by the lock. */
    private final class Validity {
        private final Leadership.Leading leading;
        /** Whether the value that the run was given has answered false. */
        private boolean hasEnded;
        /** Whether any check of this epoch has answered false on the task's thread, such as {@code isLeader()}. */
        private boolean wasDoubted;

        Validity(Leadership.Leading leading) {
            this.leading = leading;
        }

        boolean check() {
            boolean isValid = !hasEnded() && leading.isValid();
            synchronized (lock) {
                if (!isValid && !hasEnded && running == this) {
                    hasEnded = true;
                    environment.timers().after(RETURN_NANOS, TimeUnit.NANOSECONDS, this::interruptIfRunning);
                }
                return isValid && !hasEnded;
            }
        }

        private boolean hasEnded() {
            synchronized (lock) {
                return hasEnded;
            }
        }

        private void interruptIfRunning() {
            synchronized (lock) {
                if (running == this && !interrupted) {
                    interrupt();
                }
            }
        }

        public void noteInvalid(long epoch) {
            synchronized (lock) {
                wasDoubted |= epoch == leading.epoch();
            }
        }
    }

    /** Notes that a check has failed on this thread. If the task then returns, it is not finished. */
    public static void noteInvalid(long epoch) {
        Validity validity = OF_THIS_THREAD.get();
        if (validity != null) {
            validity.noteInvalid(epoch);
        }
    }

    /** Returns whether the task itself is calling, because it cannot wait for its own end. */
    private boolean isTaskThread() {
        return thread.isCurrent();
    }

    /** Returns whether the task may still be working. */
    private boolean isAtWork() {
        return running != null && !thread.isInSystemExit();
    }

    /**
     * Interrupts the task before the source reports the end of the leadership, and waits for it. A source calls this
     * before it releases its leadership.
     *
     * @param timeout how long to wait; zero or less only interrupts
     * @return whether the task has ended in time, or has called {@link System#exit}
     */
    public boolean stopAndAwait(Duration timeout) {
        synchronized (lock) {
            want(null);
            long left = TimeUnit.NANOSECONDS.convert(timeout);
            while (isAtWork() && left > 0 && !isTaskThread()) {
                try {
                    left -= await(Math.min(left, EXIT_CHECK_NANOS));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }
            return !isAtWork();
        }
    }

    /**
     * Interrupts the task and waits for it until ten seconds after its interrupt, also on an interrupted thread. Does
     * not wait if the task itself calls it. Closing twice has no effect.
     */
    @Override
    public void close() {
        registration.close();
        boolean callerInterrupted = Thread.interrupted();
        synchronized (lock) {
            closed = true;
            want(null);
            environment.wakeAll(lock);
            long end = interruptedNanos + CLOSE_TIMEOUT.toNanos();
            while (isAtWork() && !isTaskThread() && end - environment.nanoTime() > 0) {
                try {
                    await(Math.min(end - environment.nanoTime(), EXIT_CHECK_NANOS));
                } catch (InterruptedException e) {
                    callerInterrupted = true;
                }
            }
            if (isAtWork() && !isTaskThread()) {
                LOG.warn("{}: the task has not returned within 10 s of its interrupt", name);
            }
        }
        if (callerInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        synchronized (lock) {
            Leadership.Leading leading = wanted;
            return "LeaderTaskRunner[" + name + ", "
                    + (running != null ? "at work" : closed ? "closed" : "idle")
                    + (leading == null ? "" : " in epoch " + leading.epoch()) + "]";
        }
    }

    private void loop() {
        long pause = FIRST_PAUSE_NANOS;
        long pausedEpoch = 0;
        for (Validity validity = next(); validity != null; validity = next()) {
            Leadership.Leading leading = validity.leading;
            long begun = environment.nanoTime();
            Run run = run(validity);
            boolean lasted = environment.nanoTime() - begun > LONGEST_PAUSE_NANOS;
            if (leading.epoch() != pausedEpoch || lasted) {
                pausedEpoch = leading.epoch();
                pause = FIRST_PAUSE_NANOS;
            }
            Throwable failure = run.failure();
            if (lasted || failure == null && !run.ended()) {
                handOvers.succeeded();
            }
            if (failure != null && !run.ended()) {
                handOvers.failed(name, source, failure);
            }
            if (failure != null || run.ended()) {
                pause(leading, pause);
                pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
            }
            while (run.ended() && isWanted(leading) && !isValid(leading)) {
                pause(leading, FIRST_PAUSE_NANOS);
            }
        }
    }

    /**
     * The result of one run of the task.
     *
     * @param ended whether the leadership was over or not valid; the result then says nothing about the task
     */
    private record Run(@Nullable Throwable failure, boolean ended) {}

    /** Waits for a leadership in which the task still has to run; null after close. */
    private @Nullable Validity next() {
        synchronized (lock) {
            while (!closed) {
                Leadership.Leading next = wanted;
                if (next != null && next.epoch() != finishedEpoch) {
                    forgetInterrupt();
                    interrupted = false;
                    running = new Validity(next);
                    return running;
                }
                try {
                    await(Environment.FOREVER);
                } catch (InterruptedException e) {
                    LOG.trace("{}: an interrupt is over", name, e);
                }
            }
            return null;
        }
    }

    private Run run(Validity validity) {
        Leadership.Leading leading = validity.leading;
        Throwable thrown = null;
        OF_THIS_THREAD.set(validity);
        try {
            task.run(new Leadership.Leading(leading.epoch(), validity::check));
        } catch (Exception | Error e) {
            environment.callbackFailed(e);
            RefusedEpoch.noteIfCause(e, leading.epoch()); // for the check below
            thrown = e;
        }
        OF_THIS_THREAD.remove();
        boolean valid = isInterrupted() || isValid(leading);
        boolean ended;
        synchronized (lock) {
            running = null;
            ended = interrupted || !valid || validity.hasEnded || validity.wasDoubted;
            forgetInterrupt();
            if (thrown == null && !ended) {
                finishedEpoch = leading.epoch();
            }
            environment.wakeAll(lock);
        }
        if (thrown != null) {
            report(leading, ended, thrown);
        }
        return new Run(thrown, ended);
    }

    private boolean isWanted(Leadership.Leading leading) {
        synchronized (lock) {
            return leading.equals(wanted);
        }
    }

    private boolean isInterrupted() {
        synchronized (lock) {
            return interrupted;
        }
    }

    /** Checks the leadership between two runs. The source also learns in this way of a token that was refused. */
    private boolean isValid(Leadership.Leading leading) {
        forgetInterrupt(); // the check may exchange messages, which an interrupt would end
        try {
            return leading.isValid();
        } catch (RuntimeException | Error e) {
            LOG.warn("{}: it is unknown whether the leadership of epoch {} is valid", name, leading.epoch(), e);
            return false;
        }
    }

    /** Clears an interrupt that was meant for the run that has ended, or that the task has left behind. */
    private void forgetInterrupt() {
        if (Thread.interrupted()) {
            LOG.trace("{}: an interrupt is over", name);
        }
    }

    private void report(Leadership.Leading leading, boolean ended, Throwable thrown) {
        long epoch = leading.epoch();
        try {
            if (!ended) {
                LOG.warn(
                        "{}: the task failed in epoch {}; it is started again while this process leads",
                        name,
                        epoch,
                        thrown);
            } else if (thrown instanceof InterruptedException) {
                LOG.debug("{}: interrupted in epoch {}", name, epoch, thrown);
            } else {
                LOG.info("{}: the task ended with an exception after the leadership of epoch {}", name, epoch, thrown);
            }
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "{}: the task failed in epoch {} with a {} that cannot be logged",
                    name,
                    epoch,
                    thrown.getClass(),
                    e);
        }
    }

    private void pause(Leadership.Leading leading, long nanos) {
        synchronized (lock) {
            try {
                long left = nanos;
                while (!closed && leading.equals(wanted) && left > 0) {
                    left -= await(left);
                }
            } catch (InterruptedException e) {
                LOG.debug("{}: interrupted while it waits; it looks again at who leads", name, e);
            }
        }
    }

    /** Releases the lock until there is a change, for at most this time. Returns how long it has waited. */
    private long await(long nanos) throws InterruptedException {
        long begun = environment.nanoTime();
        environment.waitOn(lock, nanos);
        return environment.nanoTime() - begun;
    }
}
