package dev.handover.replication;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Has the leadership of a group confirmed repeatedly, and notifies one listener of the result. Uses its own thread,
 * from start to close. Jobs, tasks and the application's listeners all learn from it when their work must end.
 *
 * <p>With a patience, the leadership lasts as long as the pledges, after which a successor begins. Without one, a
 * read confirms its beginning, and it lasts while the leader hears all members. That needs no message of its own, so an
 * idle group can rest. When a member falls silent, reads confirm it again, and they wait for every slow follower. The
 * listener then learns of a doubt only if it lasts.
 */
final class LeadershipNotifier implements Registration {
    private static final Logger LOG = Loggers.of(LeadershipNotifier.class);
    private static final int CHECKS_PER_TIMEOUT = 8;
    /** Outlasts the removal of a silent follower, during which no read is confirmed. */
    private static final long SHORTEST_DOUBT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LOST_PLEDGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Pledges are checked when they expire. Checks before that only find a lost one, which has a grace anyway. */
    private static final long PLEDGE_CHECK_NANOS = LOST_PLEDGE_NANOS / 4;

    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A confirmation that was requested. It is awaited at most until {@code untilNanos}. */
    private record Question(
            Leadership.Leading leading, CompletableFuture<Boolean> answer, long askedNanos, long untilNanos) {}

    private final Environment environment;
    private final GroupLeadership leadership;
    private final ReplicatedLog log;
    private final Consumer<? super Leadership> listener;
    private final ManagedThread thread;
    private volatile boolean changed = true;
    private volatile boolean closed;
    private volatile boolean finishing;
    private @Nullable Leadership told;
    private @Nullable Registration registration;

    /** Epoch of the newest confirmation, and when that was requested. Belongs to the thread. */
    private long confirmedEpoch;

    private long confirmedNanos;
    /** When the pledges that were last seen would expire, until they are found to be gone. */
    private long pledgedUntilNanos;

    /** Without a patience: when the present doubt is reported; null if the last read has confirmed the leadership. */
    private @Nullable Long doubtEndNanos;

    private @Nullable Question question;
    /** End of the pause between two looks at the leadership. */
    private long nextNanos;

    LeadershipNotifier(GroupLeadership leadership, ReplicatedLog log, Consumer<? super Leadership> listener) {
        this.leadership = leadership;
        this.log = log;
        this.listener = listener;
        environment = Environment.ofHolder(leadership);
        pledgedUntilNanos = environment.nanoTime();
        thread = environment.newLoop("handover-" + log.group() + "-leadership", this::turn);
    }

    void start() {
        registration = log.onStatus(status -> {
            changed = true;
            thread.wake();
        });
        thread.start();
    }

    /** Does one step. It sleeps only directly after its checks, because a listener that waits may use up a wake-up. */
    private long turn() {
        if (closed) {
            return ManagedThread.END;
        }
        long now = environment.nanoTime();
        Question asked = question;
        if (asked != null
                && (leadership.believedNanos(asked.leading.epoch()) > 0
                        || !asked.leading.equals(leadership.current()))) {
            question = null; // the read may wait for a slow replica
            changed = true;
        } else if (asked != null) {
            if (!asked.answer.isDone() && asked.untilNanos - now > 0) {
                return Math.min(asked.untilNanos - now, intervalNanos());
            }
            question = null;
            Leadership result = resultOf(asked, now);
            if (result instanceof Leadership.Leading || !toleratesDoubt(asked, now)) {
                doubtEndNanos = null;
                notifyListener(result);
            }
            nextNanos = environment.nanoTime() + intervalNanos();
        } else if (finishing) {
            notifyListener(unsure("the replica was closed"));
            return ManagedThread.END;
        } else if (changed || now - nextNanos >= 0) {
            checkLeadership(now);
        } else {
            return nextNanos - now;
        }
        return 0;
    }

    private void checkLeadership(long nowNanos) {
        changed = false;
        Leadership known = leadership.of(log.status());
        if (known instanceof Leadership.Leading leading) {
            long believedNanos = leadership.believedNanos(leading.epoch());
            if (believedNanos > 0) {
                confirmedEpoch = leading.epoch();
                confirmedNanos = nowNanos - Math.max(0, validityNanos() - believedNanos); // ends with the belief
                pledgedUntilNanos = nowNanos + believedNanos;
                notifyListener(leading);
                nextNanos = nowNanos + Math.min(believedNanos, Math.max(intervalNanos(), PLEDGE_CHECK_NANOS));
                return;
            } else if (isConfirmedByContact(leading, nowNanos)) {
                long periodNanos = leadership.failureTimeoutNanos() / 2;
                nextNanos = nowNanos + periodNanos - Math.floorMod(nowNanos, periodNanos); // all groups together
                return;
            }
            long until = answerDue(leading, nowNanos);
            CompletableFuture<Boolean> answer = leadership.ask(leading.epoch(), true);
            question = new Question(leading, answer, nowNanos, until);
            answer.whenComplete((confirmed, failure) -> thread.wake());
        } else {
            doubtEndNanos = null;
            notifyListener(known);
            boolean follows = known instanceof Leadership.Following; // ends with a status, which wakes this thread
            nextNanos = environment.nanoTime() + (follows ? 2 * leadership.failureTimeoutNanos() : intervalNanos());
        }
    }

    private boolean isConfirmedByContact(Leadership.Leading leading, long nowNanos) {
        if (!leadership.patience().isZero() || !leading.equals(told) || doubtEndNanos != null) {
            return false;
        }
        confirmedNanos = nowNanos - Math.min(nowNanos - confirmedNanos, leadership.sinceContactNanos());
        return nowNanos - confirmedNanos < leadership.failureTimeoutNanos() / 8 * 7;
    }

    private long intervalNanos() {
        return leadership.failureTimeoutNanos() / CHECKS_PER_TIMEOUT;
    }

    /** With a patience: for how long a read confirms. A member without a pledge waits only for the failure time-out. */
    private long validityNanos() {
        return leadership.failureTimeoutNanos() / 2;
    }

    private long longestDoubtNanos() {
        return Math.max(SHORTEST_DOUBT_NANOS, 2 * leadership.failureTimeoutNanos());
    }

    private long answerDue(Leadership.Leading leading, long nowNanos) {
        if (leadership.patience().isZero()) {
            // The doubt began with the last confirmation, but a pause of this process does not count.
            long doubtedNanos = Math.min(nowNanos - confirmedNanos, leadership.failureTimeoutNanos());
            long sinceNanos = leading.equals(told) ? nowNanos - doubtedNanos : nowNanos;
            return doubtEndNanos != null ? doubtEndNanos : sinceNanos + longestDoubtNanos() / 2;
        }
        return confirmedEpoch == leading.epoch() ? confirmationDue(nowNanos) : nowNanos + validityNanos();
    }

    /** After a failed read, half of the time is always left for another one, because this process may have paused. */
    private boolean toleratesDoubt(Question failed, long nowNanos) {
        if (!leadership.patience().isZero() || (told != null && !failed.leading.equals(told))) {
            return false;
        }
        if (doubtEndNanos == null) {
            doubtEndNanos = nowNanos + longestDoubtNanos() / 2 + Math.max(0, failed.untilNanos - nowNanos);
        }
        return doubtEndNanos - nowNanos > 0;
    }

    /**
     * A pledge is lost with its connection, mostly because the other process has ended. Its removal takes a commit of
     * the store, so the task is not interrupted at once. {@code isValid()} waits for that confirmation, too.
     */
    private long confirmationDue(long nowNanos) {
        long grace = Math.min(LOST_PLEDGE_NANOS, pledgedUntilNanos - nowNanos);
        pledgedUntilNanos = nowNanos + grace;
        return nowNanos + Math.max(grace, confirmedNanos + validityNanos() - nowNanos);
    }

    private Leadership resultOf(Question asked, long nowNanos) {
        long epoch = asked.leading.epoch();
        boolean inTime = nowNanos - asked.untilNanos < 0; // otherwise the process was paused, and asks again
        String reason;
        try {
            if (!asked.answer.isDone()) {
                reason = leadership.patience().isZero()
                        ? "no confirmation of epoch " + epoch + " for " + longestDoubtNanos() / 1_000_000 + " ms"
                        : "the in-sync replicas or the store have not confirmed epoch " + epoch + " in time";
            } else if (!asked.answer.getNow(false)) {
                reason = "it does not lead epoch " + epoch + " any more";
            } else if (!inTime) {
                reason = "the answer came late";
            } else {
                confirmedEpoch = epoch;
                confirmedNanos = asked.askedNanos;
                return asked.leading;
            }
        } catch (CompletionException e) {
            if (confirmedEpoch == epoch && inTime && !leadership.patience().isZero()) {
                return asked.leading; // refused, for example by too many reads: the previous confirmation is valid
            }
            reason = String.valueOf(e.getMessage()); // has the cause
        }
        confirmedEpoch = 0;
        return unsure(reason);
    }

    private Leadership unsure(String reason) {
        return new Leadership.Unsure(environment.now(), log.group() + ": " + reason);
    }

    private void notifyListener(Leadership now) {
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
            environment.callbackFailed(e);
            LOG.error("{}: a listener of the leadership failed on {}", log.group(), now, e);
        }
        if (!closed) {
            Thread.interrupted(); // set by the listener
        }
    }

    /** Ends the watch after a last notification, because the replica has stopped. */
    void finish() {
        finishing = true;
        end(false);
    }

    @Override
    public void close() {
        closed = true;
        end(true);
    }

    private void end(boolean interrupts) {
        thread.wake();
        Registration source = registration;
        if (source != null) {
            source.close();
        }
        if (thread.isCurrent() || thread.isInSystemExit()) { // the thread cannot end now
            return;
        }
        if (interrupts) {
            thread.interrupt();
        }
        try {
            thread.join(CLOSE_NANOS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
