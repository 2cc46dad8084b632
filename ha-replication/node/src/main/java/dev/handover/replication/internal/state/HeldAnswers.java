package dev.handover.replication.internal.state;

import dev.handover.replication.internal.comparison.Outcomes;
import dev.handover.replication.internal.context.ReadRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Holds the answers to commands and reads back until the outcomes that they show are recorded (O1). The limits on
 * callers bound them. On the applier thread.
 */
final class HeldAnswers implements ReadRequest.Gate {
    private record Commands(long index, Runnable answer) {}

    private record Read(long index, Runnable answer, ReadRequest<?> request) {}

    private final Outcomes outcomes;
    private final Deque<Commands> commands = new ArrayDeque<>();
    private final Deque<Read> reads = new ArrayDeque<>();

    HeldAnswers(Outcomes outcomes) {
        this.outcomes = outcomes;
    }

    /** Returns whether the present state shows an outcome that a successor could still decide otherwise. */
    @Override
    public boolean isClosed() {
        return outcomes.decidedHereIndex() > outcomes.checkedIndex();
    }

    /** Holds the answers of the batch that was just applied. */
    void hold(Runnable answer) {
        commands.add(new Commands(outcomes.decidedHereIndex(), answer));
    }

    @Override
    public void hold(ReadRequest<?> read, Runnable answer) {
        while (!reads.isEmpty() && reads.element().request.isOver()) {
            reads.remove(); // timed out, because no record comes
        }
        reads.add(new Read(outcomes.decidedHereIndex(), answer, read));
    }

    /** Gives the answers whose outcomes were found to be those of the record. */
    void release() {
        while (!commands.isEmpty() && commands.element().index <= outcomes.checkedIndex()) {
            commands.remove().answer.run();
        }
        while (!reads.isEmpty() && reads.element().index <= outcomes.checkedIndex()) {
            reads.remove().answer.run();
        }
    }

    /** Gives up the answers, which will never be checked. Commands are repeated on the next leader, and reads fail. */
    void drop(Supplier<? extends RuntimeException> reason) {
        commands.clear();
        while (!reads.isEmpty()) {
            reads.remove().request.fail(reason.get());
        }
    }
}
