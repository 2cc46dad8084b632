package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Completes the log of a new leader that may have been the spare member (R26). Of any two members, the one with the
 * more recent log holds everything that is committed. So the leader asks the others for a {@link Message.Promise}, and
 * one answer is enough: either this log is at least as recent, or the leader copies what it lacks from that member.
 */
final class TailRecovery {
    /** While entries are being copied, a question is repeated only after this number of heartbeats. */
    private static final int COPY_HEARTBEATS = 4;

    /** The copy of one member's more recent log. */
    private static final class Copy {
        final ReplicaId source;
        /** The position of the last question. */
        long index = Long.MAX_VALUE;
        /** The logs are known to agree up to {@link #index}. */
        boolean agreed;

        long movedNanos;

        Copy(ReplicaId source) {
            this.source = source;
        }
    }

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final Configuration configuration;
    private @Nullable Copy copy;
    private long repeatNanos;

    /** Asks at once. The question promises nothing, so it need not wait until this leader's epoch is durable. */
    TailRecovery(ReplicaState state, ConfigurationAgent agent, Configuration configuration) {
        this.state = state;
        this.agent = agent;
        this.configuration = configuration;
        askAll();
    }

    void tick() {
        if (state.now >= repeatNanos) {
            askAll();
        }
    }

    void connected(NodeId node) {
        for (ReplicaId member : configuration.inSync()) {
            if (member.node().equals(node)) {
                ask(member);
            }
        }
    }

    private void askAll() {
        repeatNanos = state.now + state.options.heartbeatNanos() * (copy == null ? 1 : COPY_HEARTBEATS);
        for (ReplicaId member : configuration.inSync()) {
            ask(member);
        }
    }

    private void ask(ReplicaId member) {
        if (!member.equals(state.self) && state.reachable(member)) {
            Copy running = copy;
            long wanted = running != null && running.source.equals(member) ? running.index : Long.MAX_VALUE;
            long index = Math.max(state.log.firstIndex() - 1, Math.min(wanted, state.log.lastIndex()));
            state.send(member.node(), new Message.Prepare(configuration.epoch(), index, state.log.epochAt(index)));
        }
    }

    /**
     * Handles the promise of a member in this epoch. Returns whether this log now holds everything that is committed.
     */
    boolean completedBy(ReplicaId member, Message.Promise promise) {
        if (!lacks(promise)) {
            return true;
        }
        if (promise.prevIndex() == Message.Promise.COMPACTED) {
            giveWayTo(member);
            return false;
        }
        Copy running = copyFrom(member);
        if (running != null) {
            take(running, promise);
        }
        return !lacks(promise);
    }

    private boolean lacks(Message.Promise promise) {
        return LogMatching.isAfter(
                promise.lastEpoch(), promise.lastIndex(), state.log.lastEpoch(), state.log.lastIndex());
    }

    /** Keeps to one source while it answers, because the logs of two members may contradict each other. */
    private @Nullable Copy copyFrom(ReplicaId member) {
        Copy running = copy;
        if (running != null && running.source.equals(member)) {
            return running;
        }
        if (running != null
                && state.reachable(running.source)
                && state.now - running.movedNanos <= state.options.failureTimeoutNanos()) {
            return null;
        }
        copy = new Copy(member);
        return copy;
    }

    /** Takes the entries if the logs agree before them (R3), and asks for more. Ignores answers that come twice. */
    private void take(Copy running, Message.Promise promise) {
        long prevIndex = promise.prevIndex();
        long next;
        // R26: logs agree up to an equal index and epoch
        if (prevIndex < state.log.firstIndex() - 1 || state.log.epochAt(prevIndex) == promise.prevEpoch()) {
            next = prevIndex + promise.entries().size();
            if (running.agreed && next <= running.index) {
                return;
            }
            LogMatching.take(state, configuration.epoch(), prevIndex, promise.entries());
            running.agreed = true;
        } else {
            next = state.log.lastNotAbove(prevIndex - 1, promise.prevEpoch());
            if (running.agreed || next >= running.index) {
                return;
            }
        }
        running.index = next;
        running.movedNanos = state.now;
        if (lacks(promise)) {
            repeatNanos = state.now + state.options.heartbeatNanos() * COPY_HEARTBEATS;
            ask(running.source);
        }
    }

    /** Proposes the other member as leader, because a leader cannot install a snapshot. */
    private void giveWayTo(ReplicaId member) {
        VersionedConfiguration known = agent.known();
        if (agent.proposal() == null && known != null && known.configuration().epoch() == configuration.epoch()) {
            agent.propose(
                    known.version(),
                    state.successor(
                            configuration,
                            member,
                            configuration.inSync(),
                            "take-over from " + state.self + ", which lacks compacted entries"));
        }
    }
}
