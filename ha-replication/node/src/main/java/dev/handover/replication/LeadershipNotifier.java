package dev.handover.replication;

import dev.handover.Registration;
import dev.handover.io.SystemExit;
import dev.handover.leadership.Leadership;
import dev.handover.logging.Loggers;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Has the leadership of a group confirmed repeatedly, and notifies one listener of the result. Uses its own thread,
 * from start to close.
 */
final class LeadershipNotifier implements Registration {
    private static final Logger LOG = Loggers.of(LeadershipNotifier.class);
    private static final int CONFIRMATIONS = 4;
    private static final long CLOSE_MILLIS = 1000;

    private final GroupLeadership leadership;
    private final ReplicatedLog log;
    private final long beliefNanos;
    private final Consumer<? super Leadership> listener;
    private final Semaphore changes = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;
    private volatile boolean finishing;
    private @Nullable Leadership told;
    private @Nullable Registration registration;

    /** Epoch of the newest confirmation, and when that was requested. Belongs to the thread. */
    private long confirmedEpoch;

    private long confirmedNanos;

    LeadershipNotifier(
            GroupLeadership leadership, ReplicatedLog log, Duration belief, Consumer<? super Leadership> listener) {
        this.leadership = leadership;
        this.log = log;
        this.beliefNanos = belief.toNanos();
        this.listener = listener;
        thread = new Thread(this::run, "handover-" + log.group() + "-leadership");
        thread.setDaemon(true);
    }

    void start() {
        registration = log.onStatus(status -> changes.release());
        thread.start();
    }

    private void run() {
        try {
            while (!closed && !finishing) {
                changes.drainPermits();
                Leadership now = leadership.of(log.status());
                if (now instanceof Leadership.Leading leading) {
                    now = confirm(leading);
                }
                tell(now);
                if (!finishing) { // a change ends the pause
                    changes.tryAcquire(beliefNanos / CONFIRMATIONS, TimeUnit.NANOSECONDS);
                }
            }
            tell(new Leadership.Unsure(Instant.now(), log.group() + ": the replica was closed"));
        } catch (InterruptedException e) {
            LOG.debug("{}: no longer watched", log.group(), e); // interrupted by close
        }
    }

    /** Waits for a confirmation, at most until the previous one expires. */
    private Leadership confirm(Leadership.Leading leading) throws InterruptedException {
        long asked = System.nanoTime();
        boolean known = confirmedEpoch == leading.epoch();
        long until = (known ? confirmedNanos : asked) + beliefNanos;
        String reason;
        CompletableFuture<Boolean> answer = leadership.ask(leading.epoch());
        try {
            boolean confirmed = answer.get(Math.max(0, until - asked), TimeUnit.NANOSECONDS);
            long now = System.nanoTime();
            if (confirmed && now - until < 0) { // otherwise the process was paused, and asks again
                confirmedEpoch = leading.epoch();
                confirmedNanos = asked;
                return leading;
            }
            reason = confirmed ? "the answer came late" : "it does not lead epoch " + leading.epoch() + " any more";
        } catch (TimeoutException e) {
            reason = "no confirmation of epoch " + leading.epoch() + " for " + beliefNanos / 1_000_000 + " ms";
        } catch (ExecutionException e) {
            if (known && System.nanoTime() - until < 0) {
                return leading; // refused, for example by too many reads: the previous confirmation is still valid
            }
            reason = String.valueOf(e.getMessage()); // has the cause
        }
        confirmedEpoch = 0;
        return new Leadership.Unsure(Instant.now(), log.group() + ": " + reason);
    }

    private void tell(Leadership now) {
        Leadership before = told;
        if (Objects.equals(before, now)
                || (before instanceof Leadership.Unsure && now instanceof Leadership.Unsure)
                || closed) {
            return;
        }
        if (before instanceof Leadership.Leading && now instanceof Leadership.Unsure unsure) {
            LOG.info(
                    "{}. Tasks of the leader are interrupted until the leadership is confirmed again", unsure.reason());
        }
        told = now;
        try {
            listener.accept(now);
        } catch (Throwable e) { // the listener is still notified of the next change
            LOG.error("{}: a listener of the leadership failed on {}", log.group(), now, e);
        }
        if (!closed) {
            Thread.interrupted(); // set by the listener; it would end the watch
        }
    }

    /** Ends the watch after a last notification, because the replica has stopped. */
    void finish() {
        finishing = true;
        changes.release();
        end(false);
    }

    @Override
    public void close() {
        closed = true;
        end(true);
    }

    private void end(boolean interrupts) {
        Registration source = registration;
        if (source != null) {
            source.close();
        }
        if (Thread.currentThread() == thread || SystemExit.isCalledBy(thread)) { // the thread cannot end now
            return;
        }
        if (interrupts) {
            thread.interrupt();
        }
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
