package dev.handover.replication.internal.outbox;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Outbox.Message;
import dev.handover.replication.Outbox.Sender;
import dev.handover.replication.internal.calls.Copies;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes the messages of an outbox to its {@link Sender} while this replica leads. It has a thread only while there are
 * messages, and the leadership is confirmed only then, so that an idle group can rest (R21).
 *
 * <p>Each round confirms the leadership, calls the sender with the oldest messages, and waits until the log has the
 * acknowledgement. So at most the messages of one call come again after a failover. A call gets more messages than the
 * previous one only if that was fast.
 */
public final class OutboxDelivery {
    /** What this class uses of the replica. Any thread. */
    public interface Link extends Environment.Holder {
        /** Returns the prefix of log lines. */
        String label();

        GroupId group();

        /** Returns whether this replica leads, by asking the others. Blocks for a while. */
        boolean confirmsLeadership();

        /** Has the log note that the messages up to this id were delivered. It may be lost. */
        void acknowledge(long upTo);
    }

    private static final Logger LOG = Loggers.of(OutboxDelivery.class);
    private static final int MAX_MESSAGES = 256;
    private static final long MAX_BYTES = 1 << 20;
    /** A call that was faster is followed by one with twice as many messages; one that was slower, by half as many. */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long UNCONFIRMED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** After this time, an acknowledgement is considered lost. */
    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long the thread waits for the next message before it ends. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final long EXIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final OutboxState state;
    /** That of the replica, from {@link #connect} on. There is no thread before. */
    private volatile Environment environment;

    // Guarded by this object.
    private @Nullable Sender sender;
    private @Nullable Link link;
    private boolean leads;
    private boolean finishing;
    private @Nullable ManagedThread thread;
    /** Completes when the thread ends. */
    private CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Whether the sender is being called; only then is the thread interrupted. */
    private boolean calling;

    private boolean interrupted;

    // Used only by the thread; a new one sees what the previous one has left.
    private int count = 1;
    /** Messages up to this id come one at a time, because a call with several of them has failed. */
    private long singleUpTo;

    private long deliveredUpTo;
    private int failures;

    public OutboxDelivery(Environment environment, OutboxState state) {
        this.environment = environment;
        this.state = state;
    }

    public OutboxState state() {
        return state;
    }

    // ---- the application

    public synchronized Registration deliver(Sender newSender) {
        Objects.requireNonNull(newSender, "sender");
        if (sender != null) {
            throw new IllegalStateException("this outbox has a sender already; close its registration first");
        }
        sender = newSender;
        onMessagesChanged();
        return () -> end(newSender);
    }

    private synchronized void end(Sender former) {
        if (sender == former) {
            sender = null;
            interrupt();
            awaitEnd(CLOSE_TIMEOUT.toNanos());
            if (thread != null && !thread.isCurrent()) {
                LOG.warn("{}: the sender has not returned within {} of its interrupt", name(), CLOSE_TIMEOUT);
            }
        }
    }

    // ---- the replica

    public synchronized void connect(Link newLink) {
        environment = newLink.environment();
        link = newLink;
        finishing = false;
        onMessagesChanged();
    }

    /** Called when the replica begins or ceases to lead. Does not wait. */
    public synchronized void leads(boolean now) {
        leads = now;
        if (now) {
            onMessagesChanged();
        } else {
            interrupt();
        }
    }

    /** Called after messages were added or removed. */
    public synchronized void onMessagesChanged() {
        if (thread != null) {
            environment.wakeAll(this);
        } else if (mayDeliver() && !state.isEmpty()) {
            ManagedThread next = environment.newThread(name(), this::run);
            thread = next;
            ended = new CompletableFuture<>();
            next.start();
        }
    }

    /**
     * Begins no more calls, because the replica is about to stop. Completes when the present one has ended and is
     * acknowledged, so that the next leader does not repeat it.
     */
    public synchronized CompletableFuture<Void> finish() {
        finishing = true;
        environment.wakeAll(this);
        return thread == null || thread.isInSystemExit() ? CompletableFuture.completedFuture(null) : ended;
    }

    /** Ends the delivery, because the replica has ended. Does not wait. */
    public synchronized void disconnect() {
        link = null;
        leads = false;
        interrupt();
    }

    private boolean mayDeliver() {
        return sender != null && link != null && leads && !finishing;
    }

    private String name() {
        Link now = link;
        return "handover-" + (now == null ? "" : now.group() + "-") + "outbox";
    }

    private void interrupt() {
        ManagedThread now = thread;
        if (now != null && calling && !interrupted) {
            interrupted = true;
            now.interrupt();
        }
        environment.wakeAll(this);
    }

    /** Waits for the end of the thread, unless that is calling, or never ends because it has called System.exit. */
    private void awaitEnd(long nanos) {
        long end = environment.nanoTime() + nanos;
        boolean interrupted = false;
        while (thread != null && !thread.isCurrent() && !thread.isInSystemExit()) {
            long left = end - environment.nanoTime();
            if (left <= 0) {
                break;
            }
            try {
                environment.waitOn(this, Math.min(left, EXIT_CHECK_NANOS));
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    // ---- the thread

    private void run() {
        while (true) {
            Link now = awaitMessages();
            if (now == null) {
                return;
            }
            if (state.has(deliveredUpTo)) {
                acknowledge(now);
            } else if (now.confirmsLeadership()) {
                call(now, state.oldest(count, MAX_BYTES));
            } else {
                pause(UNCONFIRMED_NANOS);
            }
        }
    }

    /** Waits until there is something to do. Returns null, and forgets the thread, if it has to end. */
    private synchronized @Nullable Link awaitMessages() {
        long idleSince = environment.nanoTime();
        while (mayDeliver() && state.isEmpty()) {
            long left = IDLE_NANOS - (environment.nanoTime() - idleSince);
            if (left <= 0) {
                break;
            }
            await(left);
        }
        if (mayDeliver() && !state.isEmpty()) {
            return link;
        }
        thread = null;
        environment.wakeAll(this);
        ended.complete(null);
        return null;
    }

    private void await(long nanos) {
        try {
            environment.waitOn(this, nanos);
        } catch (InterruptedException e) {
            LOG.trace("{}: looks again", name(), e); // left behind by the sender
        }
    }

    private void call(Link now, List<Message> messages) {
        Sender to = messages.isEmpty() ? null : begin(); // a late acknowledgement may have removed them
        if (to == null) {
            return;
        }
        long begun = environment.nanoTime();
        Throwable failure = null;
        try {
            to.send(messages.stream()
                    .map(one -> new Message(one.id(), one.timestampMillis(), Copies.of(one.payload())))
                    .toList());
        } catch (Throwable e) { // the application's
            environment.callbackFailed(e);
            failure = e;
        }
        long last = messages.get(messages.size() - 1).id();
        if (!hasEndedByItself()) { // an interrupted sender may have left out messages, and returned all the same
            LOG.debug("{} the sender of the outbox was interrupted", now.label(), failure);
        } else if (failure == null) {
            failures = 0;
            deliveredUpTo = last;
            resize(environment.nanoTime() - begun, last);
            acknowledge(now);
        } else {
            failed(now, messages, failure);
        }
    }

    private synchronized @Nullable Sender begin() {
        if (!mayDeliver()) {
            return null;
        }
        calling = true;
        return sender;
    }

    /** Returns whether the call has ended by itself, and not because it was interrupted here. */
    private synchronized boolean hasEndedByItself() {
        boolean itself = !interrupted;
        calling = false;
        interrupted = false;
        if (Thread.interrupted()) {
            LOG.trace("{}: an interrupt is over", name());
        }
        return itself;
    }

    private void resize(long nanos, long last) {
        if (last < singleUpTo || nanos > SLOW_NANOS) {
            count = last < singleUpTo ? 1 : Math.max(1, count / 2);
        } else if (nanos < FAST_NANOS) {
            count = Math.min(MAX_MESSAGES, 2 * count);
        }
    }

    private void failed(Link now, List<Message> messages, Throwable failure) {
        count = 1;
        singleUpTo = Math.max(singleUpTo, messages.get(messages.size() - 1).id());
        long pause = FIRST_PAUSE_NANOS << Math.min(failures, 20);
        pause = Math.min(pause, LONGEST_PAUSE_NANOS);
        failures++;
        LOG.warn(
                "{} the outbox's sender has failed {} times in a row, now on {} from id {} on. It is called again in {} ms,"
                        + " and later messages wait. If a message can never be delivered, let the sender set it aside",
                now.label(),
                failures,
                messages.size() == 1 ? "the message" : messages.size() + " messages",
                messages.get(0).id(),
                TimeUnit.NANOSECONDS.toMillis(pause),
                failure);
        pause(pause);
    }

    /** Waits for this time, or until nothing more may be delivered. */
    private synchronized void pause(long nanos) {
        long end = environment.nanoTime() + nanos;
        for (long left = nanos; left > 0 && mayDeliver(); left = end - environment.nanoTime()) {
            await(left);
        }
    }

    /** Has the log note what was delivered, and waits until this replica has applied that. */
    private void acknowledge(Link now) {
        now.acknowledge(deliveredUpTo);
        synchronized (this) {
            long end = environment.nanoTime() + REPEAT_NANOS;
            for (long left = REPEAT_NANOS;
                    left > 0 && leads && state.has(deliveredUpTo);
                    left = end - environment.nanoTime()) {
                await(left);
            }
        }
    }
}
