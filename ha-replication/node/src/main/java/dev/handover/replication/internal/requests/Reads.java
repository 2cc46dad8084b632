package dev.handover.replication.internal.requests;

import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.RedundancyException;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.Probe;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.context.ReadRequest;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Effect.Rejection;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LeaseOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads of callers on this node (R16), and requests that only need the confirmation of a leader. Reads
 * that wait at the same time are confirmed together, by a round trip to the replicas or by the leader's lease. On the
 * event loop, except where noted.
 */
public final class Reads implements ReadRequest.Owner {
    /** The round trip to the other site may be longer than the failure time-out. Its link repeats lost requests. */
    private static final long OTHER_SITE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * While the leader answers within this time, reads wait for the answer to the previous request, and then share
     * the next one. They do not wait for an answer that is late.
     */
    private static final long SHARING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private record Asked(long atNanos, List<ReadRequest<?>> reads) {}

    private final ReplicaContext replica;
    private final NodeContext node;
    private final NodeOptions options;
    private final Completions completions;
    private final LongSupplier droppedLease;
    private final @Nullable LeaseClock leaseClock;
    private List<ReadRequest<?>> fresh = new ArrayList<>();
    /** Reads that need a round trip, for example because their lease ended during their execution. */
    private List<ReadRequest<?>> byRound = new ArrayList<>();

    private final TreeMap<Long, Asked> asked = new TreeMap<>();
    private final Deque<ReadRequest<?>> byDeadline = new ArrayDeque<>();
    private long lastReadId;
    private boolean waiting;

    /** The time that the last confirmation took. */
    private long roundTripNanos;

    /** @param droppedLease returns the last lease term that was revoked; leases up to this term are not valid */
    Reads(ReplicaContext replica, NodeOptions options, Completions completions, LongSupplier droppedLease) {
        this.replica = replica;
        node = replica.node();
        this.completions = completions;
        this.droppedLease = droppedLease;
        this.options = options;
        LeaseOptions leases = replica.leases();
        leaseClock = leases.periodNanos() == 0 ? null : LeaseClock.of(leases, replica.environment());
    }

    @Override
    public NodeContext node() {
        return node;
    }

    @Override
    public void arrived(ReadRequest<?> read) {
        HandoverException reason = replica.endReason();
        if (reason != null) {
            completions.fail(read.future, reason);
        } else {
            add(read);
        }
        replica.touch();
    }

    private void add(ReadRequest<?> read) {
        fresh.add(read);
        byDeadline.add(read);
    }

    /** Finds out whether a leader serves and, if requested, whether this replica has applied what it has committed. */
    public ReadRequest<Boolean> ask(boolean needsState, long deadlineNanos) {
        // Reads expire in the order of their arrival, so a later deadline would keep those behind it waiting.
        long latestNanos = replica.nowNanos() + options.timeouts().command().toNanos();
        long untilNanos = deadlineNanos - latestNanos < 0 ? deadlineNanos : latestNanos;
        ReadRequest<Boolean> question = new ReadRequest<>(this, untilNanos, needsState, Probe.SERVED);
        add(question);
        return question;
    }

    /** Implements {@code LocalReads.Owner.prove}. Any thread. */
    public void prove(Runnable ended) {
        long deadlineNanos =
                replica.environment().nanoTime() + options.timeouts().command().toNanos();
        ReadRequest<Boolean> question = new ReadRequest<>(this, deadlineNanos, false, () -> true);
        question.future.whenComplete(
                (confirmed, failure) -> node.applier().run(ended)); // as a separate task, after the present one
        if (!node.loop().post(question)) {
            question.fail(replica.closed());
        }
    }

    /** Returns whether no read is waiting. */
    boolean isEmpty() {
        return fresh.isEmpty() && byRound.isEmpty() && asked.isEmpty() && byDeadline.isEmpty();
    }

    /** Sends waiting reads immediately, because the leader has changed or a connection was established. */
    void situationChanged() {
        waiting = false;
    }

    @Override
    public void askByRound(ReadRequest<?> read) {
        if (!node.loop().tryRun(() -> askByRoundNow(read))) {
            read.fail(replica.closed());
        }
    }

    private void askByRoundNow(ReadRequest<?> read) {
        HandoverException reason = replica.endReason();
        if (reason != null) {
            completions.fail(read.future, reason);
        } else {
            byRound.add(read);
        }
        replica.touch();
    }

    /** Returns the events that request confirmation of the waiting reads from the core. */
    public List<Event> flush(long nowNanos) {
        if (waiting || (fresh.isEmpty() && byRound.isEmpty()) || expectsAnswer(nowNanos)) {
            return List.of();
        }
        List<Event> events = new ArrayList<>();
        if (leaseClock == null) {
            byRound.addAll(fresh);
            fresh.clear();
        } else if (!fresh.isEmpty()) {
            events.add(new Event.ReadLeased(List.of(number(nowNanos, fresh))));
            fresh = new ArrayList<>();
        }
        if (!byRound.isEmpty()) {
            events.add(new Event.Read(List.of(number(nowNanos, byRound))));
            byRound = new ArrayList<>();
        }
        return events;
    }

    private boolean expectsAnswer(long nowNanos) {
        Asked last = asked.get(lastReadId);
        return last != null && roundTripNanos < SHARING_NANOS && nowNanos - last.atNanos < SHARING_NANOS;
    }

    /** Creates what callers need to read this state by a lease on their own threads; null if they cannot. */
    public @Nullable LeasedCopy newLeasedCopy(GroupApplier state) {
        if (leaseClock == null
                || options.topology().otherSite() != null
                || !(state.stateMachine() instanceof OwnCopy.Keys keys)) {
            return null; // a switch of sites ends reads without waiting for leases
        }
        LastChanges changes = new LastChanges(keys, replica.store().recovered().lastIndex());
        return new LeasedCopy(state, changes, leaseClock, droppedLease);
    }

    /** Returns whether the monotonic clock has counted all the time that a lease may have run. */
    public boolean trustsClock() {
        return leaseClock != null && !leaseClock.hasJumped();
    }

    private long number(long nowNanos, List<ReadRequest<?>> reads) {
        lastReadId++;
        asked.put(lastReadId, new Asked(nowNanos, reads));
        return lastReadId;
    }

    /**
     * Handles reads that a lease covers. They are answered when everything up to the index is applied, if the lease is
     * still valid after that.
     */
    void leased(Effect.ReadLeased effect, GroupApplier state, Applier applier) {
        Asked batch = asked.remove(effect.readId());
        if (batch == null) {
            return;
        }
        LeaseClock clock = leaseClock;
        if (clock == null || clock.hasJumped()) {
            byRound.addAll(batch.reads);
            replica.touch();
            return;
        }
        long offset = clock.leastOffset();
        BooleanSupplier holds = () -> effect.lease().holds(droppedLease.getAsLong(), clock.nowNanos(offset));
        if (state.isReadable(effect.index()) && holds.getAsBoolean() && releaseWaiters(batch.reads)) {
            return;
        }
        applier.run(() -> {
            if (holds.getAsBoolean()) { // no other leader had committed anything when the reads were requested
                state.localReads().proved(effect.index(), batch.atNanos);
            }
            for (ReadRequest<?> read : batch.reads) {
                read.lease = holds;
                if (read.needsState) {
                    state.read(effect.index(), read);
                } else {
                    read.answer();
                }
            }
        });
    }

    /** Handles confirmed reads. They are answered when everything up to the index is applied. */
    void ready(long readId, long index, GroupApplier state, Applier applier) {
        Asked batch = asked.remove(readId);
        if (batch == null) {
            return;
        }
        roundTripNanos = node.loop().nowNanos() - batch.atNanos;
        if (state.isReadable(index) && releaseWaiters(batch.reads)) {
            return;
        }
        applier.run(() -> state.localReads().proved(index, batch.atNanos));
        List<ReadRequest<?>> needState = new ArrayList<>(batch.reads.size());
        for (ReadRequest<?> read : batch.reads) {
            read.confirmed = true;
            if (read.needsState) {
                needState.add(read);
            } else {
                applier.run(read::answer);
            }
        }
        if (!needState.isEmpty()) {
            applier.run(() -> {
                for (ReadRequest<?> read : needState) {
                    state.read(index, read);
                }
            });
        }
    }

    /** Releases and removes the callers that read the state themselves. Returns whether no other read is left. */
    private static boolean releaseWaiters(List<ReadRequest<?>> reads) {
        reads.removeIf(ReadRequest::releaseWaiter);
        return reads.isEmpty();
    }

    void failed(long readId, Rejection reason) {
        Asked batch = asked.remove(readId);
        if (batch == null) {
            return;
        }
        switch (reason) {
            case NOT_LEADER, NOT_YET -> {
                fresh.addAll(batch.reads);
                waiting = true;
            }
            case OVERLOADED ->
                fail(
                        batch.reads,
                        new OverloadedException(
                                replica.label() + " too many reads wait for confirmation; slow down and try again"));
            case TOO_FEW_IN_SYNC ->
                fail(
                        batch.reads,
                        new RedundancyException(replica.label()
                                + " fewer replicas are in sync than minInSync asks for, so that the leader cannot"
                                + " commit the beginning of its epoch; LOCAL reads work"
                                + Refusals.sentence(replica.awaited()) + " ("
                                + replica.situation() + ")"));
        }
    }

    private void fail(List<ReadRequest<?>> reads, HandoverException reason) {
        for (ReadRequest<?> read : reads) {
            completions.fail(read.future, reason);
        }
    }

    void tick(long nowNanos) {
        waiting = false;
        if (leaseClock != null) {
            leaseClock.sample();
        }
        // A request that was lost is repeated, and an answer to the earlier one is ignored.
        long timeoutNanos = Math.max(
                options.timeouts().failure().toNanos(), replica.standing().followsOtherSite() ? OTHER_SITE_NANOS : 0);
        while (!asked.isEmpty()) {
            Map.Entry<Long, Asked> oldest = asked.firstEntry();
            if (nowNanos - oldest.getValue().atNanos < timeoutNanos) {
                break;
            }
            asked.remove(oldest.getKey());
            fresh.addAll(oldest.getValue().reads);
        }
        fresh.removeIf(read -> read.future.isDone());
        byRound.removeIf(read -> read.future.isDone());
        while (!byDeadline.isEmpty()) {
            ReadRequest<?> read = byDeadline.element();
            if (!read.future.isDone()) {
                if (read.deadlineNanos - nowNanos > 0) {
                    return;
                }
                completions.fail(read.future, late(read));
            }
            byDeadline.remove();
        }
    }

    private HandoverException late(ReadRequest<?> read) {
        return read.confirmed
                ? new OverloadedException(replica.label() + " this replica did not apply fast enough to answer within "
                        + options.timeouts().command()
                        + ", or its last outcomes could not be recorded; ask another node, or try again ("
                        + replica.situation()
                        + ")")
                : replica.notLeader(" no leader confirmed the read within "
                        + options.timeouts().command() + "; try again, or read LOCAL");
    }

    void end(HandoverException reason) {
        for (Asked batch : asked.values()) {
            fail(batch.reads, reason);
        }
        asked.clear();
        fail(fresh, reason);
        fresh.clear();
        fail(byRound, reason);
        byRound.clear();
        byDeadline.clear();
    }
}
