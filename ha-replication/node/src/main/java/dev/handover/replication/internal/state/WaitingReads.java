package dev.handover.replication.internal.state;

import dev.handover.HandoverException;
import dev.handover.replication.internal.context.ReadRequest;
import java.util.PriorityQueue;

/** The confirmed reads that wait until the log is applied up to their index. On the applier thread. */
final class WaitingReads {
    private record WaitingRead(long index, ReadRequest<?> read) implements Comparable<WaitingRead> {
        @Override
        public int compareTo(WaitingRead other) {
            return Long.compare(index, other.index);
        }
    }

    private final PriorityQueue<WaitingRead> reads = new PriorityQueue<>();

    void add(long index, ReadRequest<?> read) {
        reads.add(new WaitingRead(index, read));
    }

    boolean isEmpty() {
        return reads.isEmpty();
    }

    void answerUpTo(long appliedIndex) {
        while (!reads.isEmpty() && reads.peek().index <= appliedIndex) {
            reads.remove().read.answer();
        }
    }

    /** Removes the reads that were answered otherwise. */
    void forgetAnswered() {
        reads.removeIf(waiting -> waiting.read.future.isDone());
    }

    void fail(HandoverException reason) {
        for (WaitingRead waiting : reads) {
            waiting.read.fail(reason);
        }
        reads.clear();
    }
}
