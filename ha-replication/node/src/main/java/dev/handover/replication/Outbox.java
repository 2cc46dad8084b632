package dev.handover.replication;

import dev.handover.CommandRejectedException;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.outbox.OutboxDelivery;
import dev.handover.replication.internal.outbox.OutboxState;
import java.time.Duration;
import java.util.List;

/**
 * Messages of a state machine to the world outside, such as mails or calls of other services. {@link
 * StateMachine#apply} adds them, and the leader's instance delivers them in their order, each at least once, also after
 * failovers. They are part of the replicated state.
 *
 * <pre>{@code
 * public class Orders implements StateMachine {
 *     private final Outbox mails = new Outbox();
 *     private int orders;
 *
 *     public byte[] apply(Command command) { // the customer's address
 *         mails.add(command.payload());      // first: a full outbox rejects the command
 *         orders++;
 *         return new byte[0];
 *     }
 *
 *     public Outbox outbox() {
 *         return mails;
 *     }
 * }
 * }</pre>
 *
 * <p>Every instance names what is to be done with them; only the leader's is called:
 *
 * <pre>{@code
 * orders.outbox().deliver(messages -> {
 *     for (Outbox.Message message : messages) {
 *         mail(message.id(), message.payload());
 *     }
 * });
 * }</pre>
 *
 * <p>{@code docs/guides/outbox.md} shows how receivers recognize a message that comes again, and what happens to one
 * that cannot be delivered. An outbox belongs to one state machine. {@link #add} is for {@code apply}; the other
 * methods may be called from any thread.
 *
 * <p>Until the first message is added, the log and the snapshots are the same as without an outbox. Afterwards, do not
 * run a release of Handover that has no outboxes. Such a node ignores the records of deliveries, delivers nothing while
 * it leads, and cannot catch up from a snapshot with an outbox. Nodes that know of messages refuse its snapshots.
 */
public final class Outbox {
    /**
     * Limit of what waits in an outbox: 64 MiB. It is the same everywhere, because replicas must reject the same
     * commands.
     */
    public static final long MAX_BYTES = 64L << 20;

    /**
     * A message that waits for its delivery.
     *
     * @param id never changes, and is higher than that of every earlier message, also after a forced recovery and a
     *     restore. So a receiver that ignores ids up to the highest it has seen processes each message once
     * @param timestampMillis time of the command that added the message, see {@link Command}
     * @param payload the bytes that were added; an array of its own, which may be changed and kept
     */
    public record Message(long id, long timestampMillis, byte[] payload) {

        /** Returns a description with the length of the payload, but not its content, which may be secret. */
        @Override
        public String toString() {
            return "Message[id=" + id + ", timestampMillis=" + timestampMillis + ", payload=" + payload.length
                    + " bytes]";
        }
    }

    /**
     * What waits in an outbox.
     *
     * @param messages number of messages
     * @param bytes their size, of at most {@link Outbox#MAX_BYTES}; each message counts its payload and 64 bytes
     * @param age how long the oldest message has been waiting; zero if there is none
     */
    public record Backlog(int messages, long bytes, Duration age) {}

    /** Delivers messages, on a thread of its own. It may block. */
    @FunctionalInterface
    public interface Sender {
        /**
         * Delivers these messages. When it returns, they are removed from the outbox. When it throws, they come again
         * one at a time, after growing pauses of up to 30 s, and later ones wait. So a message that can never be
         * delivered must be set aside here. The thread is interrupted when this instance no longer leads.
         *
         * @param messages the oldest messages, in their order, at least one. There are more in a call if the previous
         *     ones were fast
         */
        void send(List<Message> messages) throws Exception;
    }

    private final OutboxState state;
    private final OutboxDelivery delivery;

    /** Creates an empty outbox for one state machine, which returns it from {@link StateMachine#outbox}. */
    public Outbox() {
        this(new OutboxState(Environment.SYSTEM::currentTimeMillis));
    }

    private Outbox(OutboxState state) {
        this.state = state;
        delivery = new OutboxDelivery(Environment.SYSTEM, state);
    }

    /**
     * Adds a message. Call it in {@link StateMachine#apply} before anything is changed, because a full outbox rejects
     * the command. If the command is rejected for another reason, its messages are removed again.
     *
     * @param payload is copied
     * @return the id of the message
     * @throws CommandRejectedException if less than the message's size is left of {@link #MAX_BYTES}
     * @throws IllegalStateException if it is called outside of {@code apply}, or if {@link StateMachine#outbox} does
     *     not return this outbox
     */
    public long add(byte[] payload) {
        return state.add(payload);
    }

    /**
     * Has the messages delivered while this instance leads. Call it once on every instance, before or after it joins
     * the group.
     *
     * <p>The leader confirms its leadership before each call. A call has up to 256 messages and 1 MiB, or one larger
     * message. The number starts at one, doubles after a call of less than 20 ms, and is halved after a call of more
     * than 100 ms. An interrupted call counts as failed, even if it returns. Each failure is logged as a warning with
     * the message's id.
     *
     * @return ends the delivery here when it is closed. A call in progress is interrupted, and awaited for up to ten
     *     seconds
     * @throws IllegalStateException if this outbox has a sender
     */
    public Registration deliver(Sender sender) {
        return delivery.deliver(sender);
    }

    /**
     * Returns the part that the node drives. Not for applications.
     *
     * @hidden
     */
    public OutboxDelivery internals() {
        return delivery;
    }

    /** Returns what waits here. On another instance than the leader's, it may be a moment old. */
    public Backlog backlog() {
        return state.backlog();
    }

    /**
     * Returns this outbox without its sender, for a decorator of a state machine whose messages must not be delivered.
     * Rehearsals of a restore use it.
     */
    public Outbox withoutDelivery() {
        return new Outbox(state);
    }
}
