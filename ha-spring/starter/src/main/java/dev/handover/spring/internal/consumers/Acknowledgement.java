package dev.handover.spring.internal.consumers;

import org.jspecify.annotations.Nullable;

/**
 * One attempt at a message that the listener acknowledges itself. Such a listener also returns normally after it has
 * rejected the message, so its answer decides the outcome. The answer can come after the return. Any thread.
 */
final class Acknowledgement {
    enum Answer {
        ACCEPTED,
        REJECTED,
        /** The message is delivered again, because an earlier one of its batch was rejected. */
        POSTPONED
    }

    private final Deliveries deliveries;
    private final Deliveries.Id id;
    private @Nullable Answer answer;
    private boolean hasReturned;

    Acknowledgement(Deliveries deliveries, Deliveries.Id id) {
        this.deliveries = deliveries;
        this.id = id;
    }

    /** Only the first answer counts. */
    synchronized void answer(Answer given) {
        if (answer == null) {
            answer = given;
            if (hasReturned && given == Answer.REJECTED) {
                deliveries.failed(id);
            } else if (hasReturned) {
                deliveries.acknowledged(id);
            }
        }
    }

    /** Notes a normal return. Returns true if the caller must count a success, and reports other outcomes itself. */
    synchronized boolean returned(long nanos) {
        hasReturned = true;
        if (answer == null) {
            deliveries.unacknowledged(id, nanos);
        } else if (answer == Answer.REJECTED) {
            deliveries.failed(id);
        }
        return answer == Answer.ACCEPTED;
    }
}
