package dev.handover.replication.internal.context;

import dev.handover.replication.internal.Probe;
import dev.handover.replication.internal.calls.Admission;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.Task;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A read of the state machine, until it is answered. */
public final class ReadRequest<T> extends Task implements Applier.Question {
    /** Has the read confirmed by a leader. */
    public interface Owner {
        NodeContext node();

        /** Accepts a new read. On the event loop. */
        void arrived(ReadRequest<?> read);

        /** Repeats a read with a round trip, because its lease ended before it was answered. Any thread. */
        void askByRound(ReadRequest<?> read);
    }

    /** Holds the result of a read back while the state must not be told (O1). On the applier thread. */
    public interface Gate {
        boolean isClosed();

        void hold(ReadRequest<?> read, Runnable answer);
    }

    private static final VarHandle ROOM;

    static {
        try {
            ROOM = MethodHandles.lookup().findVarHandle(ReadRequest.class, "room", Admission.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final Owner owner;
    public final long deadlineNanos;
    public final CompletableFuture<T> future;

    /**
     * Whether it waits until the state machine is fresh enough. Otherwise, it only finds out whether a leader serves.
     */
    public final boolean needsState;

    private @Nullable Supplier<T> reader; // null after the answer
    /**
     * The limit to which the read counts until it is answered; null if it counts to none, such as a read of another
     * node.
     */
    @SuppressWarnings("UnusedVariable") // used only through its handle
    private volatile @Nullable Admission room;

    /**
     * Returns whether the lease on which the read relies is still valid; null if the read was confirmed otherwise.
     * Belongs to the applier.
     */
    public @Nullable BooleanSupplier lease;

    /** Whether the read was confirmed, and waits only for the state machine. Belongs to the event loop. */
    public boolean confirmed;

    /** Whether a thread waits for the future and then reads the state itself. Set before the read is posted. */
    public boolean hasWaiter;

    /** Null if the result need not wait for a record. Belongs to the applier. */
    public @Nullable Gate gate;

    /** Begins the read again if its condition has ended at the gate; null if that does not matter. On the applier. */
    public @Nullable Runnable repeat;

    public ReadRequest(Owner owner, long deadlineNanos, boolean needsState, Supplier<T> reader) {
        this.owner = owner;
        this.needsState = needsState;
        this.deadlineNanos = deadlineNanos;
        this.reader = reader;
        future = new Answer<>(owner.node().applier());
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public boolean isOver() {
        return future.isDone();
    }

    /**
     * Counts the read to the limit until it is answered or its caller has cancelled it. Returns false if the limit is
     * reached.
     */
    public boolean enter(Admission admission) {
        if (!admission.enter(0)) {
            return false;
        }
        room = admission;
        future.whenComplete((result, failure) -> leave()); // the caller may complete the future, too
        return true;
    }

    private void leave() {
        Admission left = (Admission) ROOM.getAndSet(this, null);
        if (left != null) {
            left.release(0);
        }
    }

    @Override
    public void run() {
        owner.arrived(this);
    }

    /**
     * Answers without the applier if this only wakes a thread, and returns whether it has. On the event loop, when the
     * state is fresh enough.
     */
    public boolean releaseWaiter() {
        if (hasWaiter) {
            leave();
            future.complete(null);
        }
        return hasWaiter;
    }

    /** Runs the read on the state machine, and answers. On the applier thread. */
    public void answer() {
        BooleanSupplier holds = lease;
        if (!answerIf(holds == null ? () -> true : holds)) {
            lease = null;
            owner.askByRound(this);
        }
    }

    /**
     * Runs the read on the state machine, and answers if the condition on which it relies is still true afterwards. So
     * a pause at any earlier point is noticed. On the applier thread.
     *
     * @return false if the condition was not true; the read is then unanswered and can be repeated
     */
    public boolean answerIf(BooleanSupplier holds) {
        Supplier<T> asked = reader;
        if (asked == null || future.isDone()) {
            reader = null;
            return true;
        }
        @Nullable T result = null;
        @Nullable Throwable failure = null;
        try {
            result = asked.get();
        } catch (Throwable e) { // passed to the caller, whatever it is: a read changes nothing
            failure = e;
        }
        owner.node().applier().step();
        if (!holds.getAsBoolean()) {
            return false;
        }
        if (gate == null || asked instanceof Probe || !gate.isClosed()) {
            complete(result, failure);
        } else {
            hold(gate, holds, result, failure);
        }
        return true;
    }

    private void hold(Gate closed, BooleanSupplier holds, @Nullable T result, @Nullable Throwable failure) {
        closed.hold(this, () -> {
            if (repeat == null || holds.getAsBoolean()) {
                complete(result, failure);
            } else {
                repeat.run();
            }
        });
    }

    private void complete(@Nullable T result, @Nullable Throwable failure) {
        reader = null;
        leave(); // before the answer, so that the caller can submit the next read immediately
        if (failure == null) {
            future.complete(result);
        } else {
            future.completeExceptionally(failure);
        }
    }

    @Override
    public void fail(RuntimeException reason) {
        reader = null;
        leave();
        future.completeExceptionally(reason);
    }
}
