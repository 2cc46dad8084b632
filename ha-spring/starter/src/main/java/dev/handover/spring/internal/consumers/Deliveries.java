package dev.handover.spring.internal.consumers;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the attempts of one listener into one outcome for each message. A message fails when it is given up, or when it
 * has not succeeded soon after its first failure, because most brokers do not say whether it will return. Any thread.
 */
final class Deliveries {
    /** Counts nothing. */
    static final Deliveries NONE = new Deliveries((nanos, failed) -> {}, () -> {}, () -> 0);

    /** How long an outcome can still change. */
    static final Duration SETTLING = Duration.ofSeconds(3);
    /** A message whose last attempt is older no longer blocks the listener. */
    static final Duration BLOCKING = Duration.ofSeconds(10);

    static final int MAX_OPEN = 10_000;
    private static final Duration REMEMBERED = Duration.ofMinutes(10);

    /** Gets the outcome of each message. */
    interface Counter {
        void count(long nanos, boolean failed);
    }

    /**
     * Recognizes a message in its next attempt.
     *
     * @param message equal in all attempts
     * @param firstDelivery tells messages with an equal {@code message} apart; null if it may be a redelivery
     */
    record Id(Object message, @Nullable Object firstDelivery) {
        Id(Object message) {
            this(message, null);
        }
    }

    /** A message that has failed, or whose success is not certain. */
    private static final class Open {
        final Id id;
        int failures;
        long firstFailureNanos;
        long lastAttemptNanos;
        long successesBefore;
        long durationNanos;
        boolean isAccepted;
        boolean lacksAcknowledgement;
        boolean isCounted;

        Open(Id id) {
            this.id = id;
        }

        boolean is(Id other) {
            return other.firstDelivery() == null || other.firstDelivery().equals(id.firstDelivery());
        }
    }

    private final Counter counter;
    private final Runnable declareUnjudged;
    private final LongSupplier nanoTime;
    private final Map<Object, Open> open = new LinkedHashMap<>();
    private long successes;

    Deliveries(Counter counter, Runnable declareUnjudged, LongSupplier nanoTime) {
        this.declareUnjudged = declareUnjudged;
        this.counter = counter;
        this.nanoTime = nanoTime;
    }

    boolean counts() {
        return this != NONE;
    }

    /** Notes that the successes may include rejected messages. The result of a switch then says "not judged". */
    void mayHideRejections() {
        declareUnjudged.run();
    }

    void succeeded(Id id, long nanos) {
        if (counts() && isFirstOutcome(id)) {
            counter.count(nanos, false);
        }
    }

    private synchronized boolean isFirstOutcome(Id id) {
        successes++;
        Open known = open.isEmpty() ? null : open.get(id.message());
        if (known == null || !known.is(id)) {
            return true;
        }
        open.remove(id.message());
        return !known.isCounted;
    }

    /** Notes a call that has returned, while a future or a commit can still fail. */
    synchronized void accepted(Id id, long nanos) {
        Open message = attempt(id);
        message.isAccepted = true;
        message.durationNanos = nanos;
    }

    /** Notes a call that has returned before the listener has acknowledged or rejected its message. */
    synchronized void unacknowledged(Id id, long nanos) {
        accepted(id, nanos);
        attempt(id).lacksAcknowledgement = true;
    }

    synchronized void acknowledged(Id id) {
        Open known = open.get(id.message());
        if (known != null && known.is(id)) {
            known.lacksAcknowledgement = false;
        }
    }

    /** Notes a failure that follows an accepted call. Any other failure is known already. */
    synchronized void failedLater(Id id) {
        Open known = open.get(id.message());
        if (known != null && known.isAccepted) {
            failed(id);
        }
    }

    synchronized void failed(Id id) {
        Open message = attempt(id);
        message.isAccepted = false;
        if (message.failures++ == 0) {
            message.firstFailureNanos = message.lastAttemptNanos;
            message.successesBefore = successes;
        }
    }

    /** Notes that a failed message is skipped or has become a dead letter. */
    synchronized void givenUp(Id id) {
        Open known = open.get(id.message());
        if (known != null && !known.isAccepted) {
            known.failures = 0;
            count(known);
        }
    }

    private Open attempt(Id id) {
        Open message = open.get(id.message());
        if (message == null || !message.is(id)) {
            if (message != null) {
                count(message);
            } else if (open.size() >= MAX_OPEN) {
                Iterator<Open> oldest = open.values().iterator();
                count(oldest.next());
                oldest.remove();
            }
            message = new Open(id);
            if (counts()) {
                open.put(id.message(), message);
            }
        }
        message.lastAttemptNanos = nanoTime.getAsLong();
        return message;
    }

    private void count(Open message) {
        if (message.isAccepted) {
            successes++;
            if (message.lacksAcknowledgement) {
                mayHideRejections();
            }
        }
        if (!message.isCounted) {
            message.isCounted = true;
            counter.count(message.isAccepted ? message.durationNanos : 0, !message.isAccepted);
        }
    }

    /** Counts the messages whose time is over. Must be called regularly. */
    synchronized void settle() {
        long now = nanoTime.getAsLong();
        for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
            Open message = all.next();
            long age = now - message.lastAttemptNanos;
            if ((message.isAccepted ? age : now - message.firstFailureNanos) >= SETTLING.toNanos()) {
                count(message);
                if (message.isAccepted || age >= REMEMBERED.toNanos()) {
                    all.remove();
                }
            }
        }
    }

    /** Counts the failed messages now, because no retry follows here. Later, they could count in the next switch. */
    synchronized void held() {
        open.values().stream().filter(message -> !message.isAccepted).forEach(this::count);
    }

    /** Returns whether a message is being retried, and no other has succeeded since it first failed. */
    synchronized boolean isBlocked() {
        long now = nanoTime.getAsLong();
        return open.values().stream()
                .anyMatch(message -> message.failures > 1
                        && message.successesBefore == successes
                        && now - message.lastAttemptNanos < BLOCKING.toNanos());
    }
}
