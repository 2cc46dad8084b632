package dev.handover.replication.internal.state;

import dev.handover.HandoverException;
import dev.handover.StaleReadException;
import dev.handover.replication.internal.context.ReadRequest;
import dev.handover.replication.internal.context.ReplicaContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Reads of this replica's own state with a limit for its age, or with an index that it must include. Belongs to the
 * applier thread.
 *
 * <p>The age of the state is determined as follows. When the leader confirms a read index (R16) that was requested at
 * time t, by this replica's monotonic clock, everything that was acknowledged to any caller before t is at or below
 * that index. When this index is applied here, the state is at most as old as t. Heartbeats prove nothing: they may
 * arrive late, and from a leader that was replaced without noticing it. One confirmation serves all reads, and while
 * there are reads, the next one is requested before the last is too old.
 */
public final class LocalReads {
    /** The replica whose state is read. */
    interface Owner {
        /**
         * Has the leader confirm a read index, as a proof of the state's age. The task runs on the applier thread
         * afterwards, whether this succeeded or failed.
         */
        void prove(Runnable ended);

        /** Has the event loop continue its ticks, because a read waits on the applier (R21). */
        void watchTime();
    }

    private static final int MAX_PROOFS = 64;

    private record Proof(long index, long atNanos) {}

    private record Bounded(ReadRequest<?> read, long maxAgeNanos, long untilNanos) {}

    private final ReplicaContext replica;
    private final Owner owner;
    private final GroupApplier state;
    /** Proofs whose index is not applied yet, in ascending order. */
    private final Deque<Proof> ahead = new ArrayDeque<>();

    private boolean proven;
    private long provenNanos;
    private boolean asking;
    private List<Bounded> bounded = new ArrayList<>();
    private final Deque<ReadRequest<?>> afterIndex = new ArrayDeque<>();
    private volatile boolean anybodyWaits;

    LocalReads(ReplicaContext replica, Owner owner, GroupApplier state) {
        this.replica = replica;
        this.owner = owner;
        this.state = state;
    }

    /** Notes that everything that was acknowledged before this time is in the log up to the index. */
    public void proved(long index, long atNanos) {
        if (index <= state.currentIndex()) {
            take(atNanos);
            return;
        }
        Proof last = ahead.peekLast();
        if (last == null || (last.index < index && ahead.size() < MAX_PROOFS)) {
            ahead.add(new Proof(index, atNanos));
        } else { // merges two proofs into a weaker one, to limit the memory
            ahead.removeLast();
            ahead.add(new Proof(Math.max(last.index, index), later(last.atNanos, atNanos)));
        }
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }

    private void take(long atNanos) {
        provenNanos = proven ? later(provenNanos, atNanos) : atNanos;
        proven = true;
    }

    /** Called after more entries were applied. */
    void applied() {
        while (!ahead.isEmpty() && ahead.getFirst().index <= state.currentIndex()) {
            take(ahead.removeFirst().atNanos);
        }
        if (!bounded.isEmpty()) {
            answerBoundedReads();
        }
    }

    /** Answers the read now or when there is a proof, and refuses it if there is none in time. */
    public void read(ReadRequest<?> read, Duration maxAge) {
        HandoverException stopped = state.stopped();
        if (stopped != null) {
            read.fail(stopped);
            return;
        }
        read.gate = state.readGate();
        read.repeat = () -> read(read, maxAge);
        long age = maxAge.toNanos();
        Bounded wanted = new Bounded(
                read, age, earlier(read.deadlineNanos, replica.environment().nanoTime() + age));
        if (!answered(wanted)) {
            bounded.add(wanted);
            anybodyWaits = true;
            replica.node().applier().keepWaiting(read);
            ask();
        } else if (!isYoungerThan(age / 2)) {
            ask(); // so that the next reads need not wait
        }
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private boolean isYoungerThan(long nanos) {
        return proven && replica.environment().nanoTime() - provenNanos <= nanos;
    }

    private boolean answered(Bounded wanted) {
        boolean hasRun = !state.hasFailed()
                && state.comparison().clearance().hasPassed()
                && isYoungerThan(wanted.maxAgeNanos)
                && wanted.read.answerIf(() -> isYoungerThan(wanted.maxAgeNanos)); // the read may take long
        if (hasRun && !wanted.read.isOver()) {
            awaitDeadline(wanted.read); // its result waits for a record
        }
        return hasRun;
    }

    private void awaitDeadline(ReadRequest<?> read) {
        afterIndex.add(read);
        anybodyWaits = true;
        replica.node().applier().keepWaiting(read);
        owner.watchTime();
    }

    private void answerBoundedReads() {
        List<Bounded> waiting = bounded;
        bounded = new ArrayList<>();
        for (Bounded wanted : waiting) {
            if (!answered(wanted)) {
                bounded.add(wanted);
            }
        }
        anybodyWaits = !bounded.isEmpty() || !afterIndex.isEmpty();
    }

    /** Has the leader confirm a read index, once for all waiting reads. */
    private void ask() {
        if (!asking) {
            asking = true;
            owner.prove(() -> {
                asking = false;
                answerBoundedReads();
            });
        }
    }

    /** Answers the read when everything up to the index is applied, or refuses it after its deadline. */
    public void readAfter(long index, ReadRequest<?> read) {
        state.readAfter(index, read);
        if (!read.future.isDone()) {
            awaitDeadline(read);
            // The leader's request to its followers includes the commit index, and arrives before the next heartbeat.
            ask();
        }
    }

    /** Returns whether any read waits, so that this replica needs ticks. Any thread. */
    public boolean hasWaiters() {
        return anybodyWaits;
    }

    /** Has the applier check the deadlines if a read waits. On the event loop. */
    public void tick() {
        if (anybodyWaits) {
            replica.node().applier().run(this::expire);
        }
    }

    private void expire() {
        answerBoundedReads();
        long now = replica.environment().nanoTime();
        for (Bounded wanted : bounded) {
            if (now - wanted.untilNanos >= 0) {
                wanted.read.fail(new StaleReadException(replica.label() + " cannot prove that its copy is at most "
                        + Duration.ofNanos(wanted.maxAgeNanos) + " old: "
                        + (proven
                                ? "its newest proof is " + Duration.ofNanos(now - provenNanos) + " old"
                                : "no leader has confirmed anything yet")
                        + "; allow more, read LOCAL without a bound, or ask another node (" + replica.situation()
                        + ")"));
            }
        }
        bounded.removeIf(wanted -> wanted.read.future.isDone());
        boolean late = false;
        while (!afterIndex.isEmpty()) {
            ReadRequest<?> read = afterIndex.getFirst();
            if (!read.future.isDone()) {
                if (now - read.deadlineNanos < 0) {
                    break;
                }
                late = true;
                read.fail(new StaleReadException(replica.label() + " has applied the log up to " + state.appliedIndex()
                        + " within the command time-out, which is less than the session has seen, or its last outcomes could not be recorded; ask another node, or try again ("
                        + replica.situation() + ")"));
            }
            afterIndex.removeFirst();
        }
        if (late) {
            state.forgetAnswered();
        }
        anybodyWaits = !bounded.isEmpty() || !afterIndex.isEmpty();
        if (!bounded.isEmpty()) {
            ask();
        }
    }

    void stop(HandoverException reason) {
        bounded.forEach(wanted -> wanted.read.fail(reason));
        bounded.clear();
        afterIndex.clear(); // these also wait for the state, which answers them
        anybodyWaits = false;
    }
}
