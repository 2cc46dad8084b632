package dev.handover.replication.internal.requests;

import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.protocol.internal.SendWindow;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commands of this node's callers to their sessions as fast as the group answers them (R35). The others wait
 * here, where they delay no message and can still be refused as not applied. Belongs to the event loop.
 *
 * <p>The queue is fair by bytes, as in self-clocked fair queueing. A command's rank is that of its predecessor plus its
 * size. The predecessor is the last waiting command of its thread or its {@link Submission#order}. Without one, it is
 * the last command of a similar size, so that many callers of large values count as one.
 */
final class CommandQueue {
    /** A command is admitted only if this number of recent round trips fits before its deadline. */
    private static final int MARGIN = 3;

    /** The waiting commands of one thread, session or key. */
    private static final class Lane {
        long lastRank;
        int waiting;
    }

    private final long timeoutNanos;
    private final SendWindow window = new SendWindow();
    private final TreeSet<Submission> waiting =
            new TreeSet<>(Comparator.<Submission>comparingLong(s -> s.rank).thenComparingLong(s -> s.tag));
    private final Map<Object, Lane> lanes = new HashMap<>();
    /** The last rank for each power of four of sizes. */
    private final long[] lastRankBySize = new long[Integer.SIZE / 2];

    private long admittedRank;
    private long roundTripNanos = SendWindow.DELAY_NANOS;
    private long measuredNanos;

    CommandQueue(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Passes a new command to its session, or has it wait. */
    void add(Submission command) {
        long arrivedNanos = command.deadlineNanos - timeoutNanos;
        if (waiting.isEmpty()) {
            if (window.hasRoomFor(command.size(), arrivedNanos)) {
                admit(command, arrivedNanos);
                return;
            }
            Arrays.fill(lastRankBySize, 0);
        }
        long cost = SendWindow.cost(command.size());
        long before = Math.max(lastRank(command.thread), lastRank(command.order));
        if (before == 0) {
            int size = Long.numberOfTrailingZeros(Long.highestOneBit(cost)) / 2;
            before = Math.max(admittedRank, lastRankBySize[size]);
            lastRankBySize[size] = before + cost;
        }
        command.rank = Math.max(Math.max(before, admittedRank), lastRank(command.session)) + cost;
        waiting.add(command);
        enter(command.thread, command.rank);
        enter(command.order, command.rank);
    }

    private long lastRank(@Nullable Object key) {
        Lane lane = lanes.get(key);
        return lane == null ? 0 : lane.lastRank;
    }

    private void enter(@Nullable Object key, long rank) {
        if (key != null) {
            Lane lane = lanes.computeIfAbsent(key, any -> new Lane());
            lane.lastRank = rank;
            lane.waiting++;
        }
    }

    private void leave(Submission command) {
        waiting.remove(command);
        command.rank = 0;
        lanes.computeIfPresent(command.thread, (key, lane) -> --lane.waiting == 0 ? null : lane);
        lanes.computeIfPresent(command.order, (key, lane) -> --lane.waiting == 0 ? null : lane);
    }

    private void admit(Submission command, long nowNanos) {
        command.admittedNanos = nowNanos;
        window.sent(command.size());
        command.session.append(command);
    }

    /**
     * Admits the commands that fit.
     *
     * @return a command that would probably not be answered in time. Fail it, and call again. Null if there is none
     */
    @Nullable
    Submission advance(long nowNanos) {
        while (!waiting.isEmpty()) {
            Submission next = waiting.first();
            if (next.deadlineNanos - nowNanos < Math.min(MARGIN * roundTripNanos, timeoutNanos / 5 * 3)) {
                return next;
            } else if (!window.hasRoomFor(next.size(), nowNanos)) {
                break;
            }
            admittedRank = next.rank;
            leave(next);
            admit(next, nowNanos);
        }
        return null;
    }

    /** Takes a command out of this queue, or out of its session. */
    void remove(Submission command, boolean isAnswered, long nowNanos) {
        if (command.isQueued()) {
            leave(command);
            return;
        }
        command.session.remove(command);
        if (isAnswered) {
            window.answered(command.size(), command.admittedNanos, nowNanos);
        } else {
            window.abandoned(command.size());
        }
        if (waiting.isEmpty()) {
            roundTripNanos = SendWindow.DELAY_NANOS;
            measuredNanos = nowNanos;
        } else if (command.admittedNanos - measuredNanos >= 0 || nowNanos - measuredNanos > roundTripNanos) {
            // It changes in steps, so that one failover or stall does not have all waiting commands refused.
            long takenNanos = Math.min(nowNanos - command.admittedNanos, 2 * roundTripNanos);
            long fadedNanos = Math.max(SendWindow.DELAY_NANOS, roundTripNanos - (nowNanos - measuredNanos) / 8);
            roundTripNanos = Math.max(takenNanos, fadedNanos);
            measuredNanos = nowNanos;
        }
    }

    /** Forgets the speed of the previous leader. */
    void leaderChanged() {
        window.restart();
    }
}
