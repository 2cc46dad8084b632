package dev.handover.replication.internal.outbox;

import dev.handover.CommandRejectedException;
import dev.handover.internal.ManagedThread;
import dev.handover.replication.Outbox;
import dev.handover.replication.Outbox.Backlog;
import dev.handover.replication.Outbox.Message;
import dev.handover.replication.internal.calls.Copies;
import dev.handover.replication.site.internal.Turns;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages of an {@link Outbox}, which are replicated state. They are changed on the applier thread, and read from
 * any thread. What a command adds is delivered when the outcome of the command is recorded (O1).
 */
public final class OutboxState {
    /** What a message counts besides its payload. It is part of the replicated behaviour, so it must not change. */
    static final int MESSAGE_BYTES = 64;

    /**
     * A copy of the state.
     *
     * @param lastId id of the newest message that was ever added; 0 if there was none
     */
    public record Content(long lastId, List<Message> messages) {
        public static final Content NONE = new Content(0, List.of());
    }

    /** The applier that has last run on the present thread. A simulation lends that thread to other work, too. */
    private static final ThreadLocal<@Nullable ManagedThread> APPLIER = new ThreadLocal<>();

    private final Deque<Message> messages = new ArrayDeque<>();
    private long bytes;
    private long lastId;
    private long releasedId;
    private @Nullable String owner;
    private LongSupplier wallClockMillis;

    // Used only on the applier thread.
    private final List<Message> added = new ArrayList<>();
    private long addedBytes;
    private long epoch;
    private long timestampMillis;
    /** The thread that applies a command at the moment. Another thread never finds itself here. */
    private @Nullable Thread applying;

    /** Creates an empty state, which uses this clock until it has an owner. */
    public OutboxState(LongSupplier wallClockMillis) {
        this.wallClockMillis = wallClockMillis;
    }

    /** Notes that the calling thread applies commands of groups. */
    public static void appliesHere(ManagedThread applier) {
        APPLIER.set(applier);
    }

    private static boolean isApplier() {
        ManagedThread applier = APPLIER.get();
        return applier != null && applier.isCurrent();
    }

    // ---- the owner

    /** Makes this the state of a replica, for ever. It begins empty. */
    public synchronized void begin(String newOwner, LongSupplier clock) {
        checkFree();
        restore(Content.NONE);
        owner = newOwner;
        wallClockMillis = clock;
    }

    /** @throws IllegalStateException if this is the state of a replica, or was */
    public synchronized void checkFree() {
        if (owner != null) {
            throw new IllegalStateException("the outbox of this state machine belongs to " + owner
                    + "; join with a new state machine each time");
        }
    }

    // ---- commands, on the applier thread

    /** Called before a command is applied. */
    public void applies(long inEpoch, long atMillis) {
        epoch = inEpoch;
        timestampMillis = atMillis;
        applying = Thread.currentThread();
    }

    public long add(byte[] payload) {
        boolean alone = applying == null && isFree();
        if (alone && isApplier()) {
            throw new IllegalStateException("a state machine adds to an outbox that StateMachine.outbox() does not"
                    + " return, so nothing would be delivered. Return the same one each time, also in classes that wrap"
                    + " the state machine");
        } else if (!alone && applying != Thread.currentThread()) {
            throw new IllegalStateException("messages are added to an outbox in StateMachine.apply only, so that every"
                    + " replica has them: submit a command instead");
        }
        long size = (long) payload.length + MESSAGE_BYTES;
        if (bytes + addedBytes + size > Outbox.MAX_BYTES) {
            throw new CommandRejectedException("the outbox is full: " + (messages.size() + added.size())
                    + " messages with " + (bytes + addedBytes) + " bytes wait for their delivery, and one with " + size
                    + " bytes does not fit into " + Outbox.MAX_BYTES + "; try again when some are delivered");
        }
        long before = added.isEmpty() ? lastId : added.get(added.size() - 1).id();
        long id = Math.max(before + 1, Turns.firstToken(epoch));
        added.add(new Message(id, timestampMillis, Copies.of(payload)));
        addedBytes += size;
        if (alone) {
            keep(); // a test of the application calls apply
        }
        return id;
    }

    private synchronized boolean isFree() {
        return owner == null;
    }

    /** Returns what the present command has added so far. */
    public List<Message> added() {
        return added;
    }

    /** Called when the command was applied. */
    public void keep() {
        applying = null;
        if (added.isEmpty()) {
            return;
        }
        synchronized (this) {
            messages.addAll(added);
            bytes += addedBytes;
            lastId = added.get(added.size() - 1).id();
        }
        forgetAdded();
    }

    /** Called when the command was rejected. */
    public void takeBack() {
        applying = null;
        if (!added.isEmpty()) {
            forgetAdded();
        }
    }

    private void forgetAdded() {
        added.clear();
        addedBytes = 0;
    }

    public synchronized long lastId() {
        return lastId;
    }

    /** Lets the messages up to this id be delivered. Returns whether that changes anything. */
    public synchronized boolean release(long upTo) {
        long before = releasedId;
        releasedId = upTo;
        return upTo != before;
    }

    /** Removes the messages up to this id, because they were delivered. */
    public synchronized void delivered(long upTo) {
        Message first = messages.peek();
        while (first != null && first.id() <= upTo) {
            messages.remove();
            bytes -= sizeOf(first);
            first = messages.peek();
        }
    }

    // ---- snapshots, on the applier thread

    /** Returns a copy; the messages themselves never change. */
    public synchronized Content content() {
        return lastId == 0 ? Content.NONE : new Content(lastId, List.of(messages.toArray(new Message[0])));
    }

    public synchronized void restore(Content content) {
        takeBack();
        messages.clear();
        messages.addAll(content.messages());
        lastId = content.lastId();
        bytes = 0;
        for (Message message : content.messages()) {
            bytes += sizeOf(message);
        }
    }

    private static long sizeOf(Message message) {
        return (long) message.payload().length + MESSAGE_BYTES;
    }

    // ---- any thread

    /** Returns whether no message may be delivered. */
    synchronized boolean isEmpty() {
        return !has(releasedId);
    }

    /** Returns whether a message with this id or a lower one waits. */
    synchronized boolean has(long id) {
        Message first = messages.peek();
        return first != null && first.id() <= id;
    }

    /** Returns the oldest messages that may be delivered, at least one if there is any. */
    List<Message> oldest(int count, long maxBytes) {
        List<Message> oldest = new ArrayList<>();
        synchronized (this) {
            long left = maxBytes;
            Iterator<Message> all = messages.iterator();
            while (all.hasNext() && oldest.size() < count) {
                Message next = all.next();
                left -= sizeOf(next);
                if (next.id() > releasedId || left < 0 && !oldest.isEmpty()) {
                    break;
                }
                oldest.add(next);
            }
        }
        return oldest;
    }

    public synchronized Backlog backlog() {
        Message first = messages.peek();
        long age = first == null ? 0 : wallClockMillis.getAsLong() - first.timestampMillis();
        return new Backlog(messages.size(), bytes, Duration.ofMillis(Math.max(0, age)));
    }
}
