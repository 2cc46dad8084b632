package dev.handover.replication.internal.calls;

import dev.handover.CommandRejectedException;
import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.CommandCallback;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.protocol.internal.Effect.Rejection;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.PayloadMemory;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.Proposed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A command of a caller on this node until it is answered, or the opening of a session. All fields except the final
 * ones belong to the event loop, unless they say otherwise.
 */
public final class Submission extends Task implements Origin, Proposed {
    private static final Logger LOG = Loggers.of(Submission.class);
    private static final VarHandle CALLBACK;
    private static final VarHandle ADMITTED;
    private static final byte[] NOTHING = {};
    private static final Object GONE = new Object();
    private static final byte NONE = -1;
    /** Upper bound of the bytes that a forwarded command takes besides its payload. */
    private static final int OVERHEAD = 64;

    private static final Rejection[] REFUSALS = Rejection.values();

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            CALLBACK = lookup.findVarHandle(Submission.class, "callback", CommandCallback.class);
            ADMITTED = lookup.findVarHandle(Submission.class, "admitted", boolean.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** The future of a caller that uses one instead of a callback. */
    public static final class Future extends Answer<byte[]> implements CommandCallback {
        public Future(Source source) {
            super(source);
        }

        @Override
        public void ended(byte @Nullable [] result, @Nullable Throwable failure) {
            if (failure == null) {
                complete(result);
            } else {
                completeExceptionally(failure);
            }
        }
    }

    public final CallerSession session;
    public final long deadlineNanos;

    /** The thread that has submitted the command. Its commands are sent in their order. */
    public final Thread thread = Thread.currentThread();

    /** Whether this opens a session and is no command. */
    public final boolean opens;

    /** Receives the result; null after that, and if there is none. Any thread. */
    private volatile @Nullable CommandCallback callback;

    /** Whether the command counts to the limit of those in progress. Any thread. */
    private volatile boolean admitted;

    /** A byte[], or the {@link PayloadBlock} that contains the command and is held for it, or {@link #GONE}. */
    private Object source = NOTHING;

    /** Position in the block, see {@link PayloadMemory#place}; 0 without a block. */
    private int place;

    private int length;

    /**
     * Identifies the command between the event loop, the core and other nodes; 0 before the event loop has accepted it.
     */
    public long tag;

    /**
     * Session and sequence number. They are assigned when the command is first sent, and kept when it is repeated; 0
     * before.
     */
    public long sessionId;

    public long sequence;

    /** How often the command was sent without being refused. This is the maximal number of copies in the log. */
    public int copies;

    /** Whether the command was sent, and an answer or the loss of the connection will be reported. */
    public boolean sent;

    /** Whether the command was sent to another node, which may still answer. */
    public boolean forwarded;

    /** Node to which the command was sent; null if it was proposed here. */
    public @Nullable NodeId sentTo;

    /** Whether the command was answered or will never be. It is then in no list. */
    public boolean resolved;

    /** Whether a thread blocks until the answer, see {@code BlockingSession}. Set before the command is posted. */
    public boolean blocks;

    /**
     * Commands with an equal value are sent in their order, from any thread. No command of the session overtakes one
     * that has the session here. Set before the command is posted.
     */
    public @Nullable Object order;

    /** The place among the commands that wait to enter their sessions; 0 if this one does not wait. */
    public long rank;

    /** When the command has entered its session. */
    public long admittedNanos;

    /** Whether the other builds of the application have been asked about the command. */
    public boolean checked;

    /** Reason of the last refusal. */
    private byte refusal = NONE;

    @Nullable
    Submission previousInSession;

    public @Nullable Submission nextInSession;

    public @Nullable Submission previousDue;

    public @Nullable Submission nextDue;

    /** Creates a submission without a payload, which must be set before anything else. */
    public Submission(
            CallerSession session, LogEntry.Kind kind, long deadlineNanos, @Nullable CommandCallback callback) {
        this.session = session;
        opens = kind == LogEntry.Kind.OPEN_SESSION;
        this.deadlineNanos = deadlineNanos;
        this.callback = callback;
        admitted = !opens;
    }

    public void payload(byte[] own) {
        source = own;
        length = own.length;
    }

    /** Sets the payload to a part of a block, which was retained for it. */
    void payload(PayloadBlock block, int placeInIt) {
        source = block;
        place = placeInIt;
        length = PayloadMemory.length(placeInIt);
    }

    /** Releases the payload, because the command is not sent again. */
    public void letGo() {
        if (source instanceof PayloadBlock block) {
            source = GONE;
            block.release();
        }
    }

    /** Stops counting the command to the limit. Any thread. Further calls have no effect. */
    public void leave() {
        if (admitted && ADMITTED.compareAndSet(this, true, false)) {
            session.replica.admission().release(length);
        }
    }

    /** Passes the stored answer of the command to the caller. Any thread. */
    void answered(byte[] kept) {
        CommandRejectedException rejection = MarkedAnswer.rejection(kept);
        end(rejection == null ? MarkedAnswer.answer(kept) : null, rejection);
    }

    /** Passes the result to the caller, unless it already has one. Any thread. */
    void end(byte @Nullable [] result, @Nullable Throwable failure) {
        CommandCallback told = (CommandCallback) CALLBACK.getAndSet(this, null);
        if (told == null) {
            return;
        }
        leave(); // before the callback, so that the caller can submit the next command immediately
        if (session.port != null) {
            session.port.ended(told, result, failure);
            return;
        }
        try {
            told.ended(result, failure);
        } catch (Throwable e) { // may be a checked exception that was thrown unchecked
            LOG.error("{} the callback of a command failed", session.replica.label(), e);
        }
    }

    public @Nullable Rejection refusal() {
        return refusal == NONE ? null : REFUSALS[refusal];
    }

    public void refused(Rejection reason) {
        refusal = (byte) reason.ordinal();
    }

    /** Returns whether this is a command that is in no log, and that other builds may still refuse. */
    public boolean isUnchecked() {
        return !checked && copies == 0 && !opens && !resolved && !isQueued();
    }

    public boolean isQueued() {
        return rank != 0;
    }

    /** Returns whether this future gets the result. */
    public boolean completes(Object future) {
        return callback == future;
    }

    /** Returns the most bytes that the command takes in a message. */
    public long size() {
        return OVERHEAD + (long) length;
    }

    /** Returns whether the caller has the result. */
    boolean isEnded() {
        return callback == null;
    }

    @Override
    public void run() {
        session.replica.arrived(this);
    }

    /**
     * Returns whether this is a command with the present id of its session, so that {@code answeredBelow} applies to
     * it.
     */
    public boolean isOfCurrentSession() {
        return !opens && sessionId == session.id;
    }

    /**
     * Returns a copy with the present values for another node, because they may change here before the message is
     * written.
     */
    public Proposal proposal(long answeredBelow) {
        return new Proposal(tag, kind(), sessionId, sequence, answeredBelow, payload());
    }

    // ---- used by this node's own core, without a copy

    @Override
    public long tag() {
        return tag;
    }

    @Override
    public LogEntry.Kind kind() {
        return opens ? LogEntry.Kind.OPEN_SESSION : LogEntry.Kind.COMMAND;
    }

    @Override
    public long sessionId() {
        return sessionId;
    }

    @Override
    public long sequence() {
        return sequence;
    }

    @Override
    public long answeredBelow() {
        return isOfCurrentSession() ? session.toldAnsweredBelow : 0;
    }

    @Override
    public byte[] payload() {
        PayloadBlock block = memory();
        return block == null ? (byte[]) source : block.copy(place);
    }

    @Override
    public @Nullable PayloadBlock memory() {
        if (source == GONE) {
            throw new IllegalStateException("a command is proposed after it was let go of");
        }
        return source instanceof PayloadBlock block ? block : null;
    }

    @Override
    public int payloadPlace() {
        return place;
    }

    /** Returns the length of the command in bytes, even after the payload was released. */
    public int payloadLength() {
        return length;
    }
}
