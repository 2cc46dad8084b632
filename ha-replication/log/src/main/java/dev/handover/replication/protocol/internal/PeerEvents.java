package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Passes messages of other replicas, and changes of the connections to them, to the responsible classes. */
final class PeerEvents {
    private static final UUID NO_LINEAGE = new UUID(0, 0);

    /** Up to this number, all refusals are kept, because a newer configuration may have their nodes. */
    private static final int FEW_REFUSALS = 8;

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private final FailoverCandidate failover;
    private final RoleChanges roles;
    private final Quiescence quiescence;
    private final Promises promises;

    PeerEvents(
            ReplicaState state,
            ConfigurationAgent agent,
            FollowerRole following,
            FailoverCandidate failover,
            RoleChanges roles,
            Quiescence quiescence,
            Promises promises) {
        this.state = state;
        this.agent = agent;
        this.following = following;
        this.failover = failover;
        this.roles = roles;
        this.quiescence = quiescence;
        this.promises = promises;
    }

    // ---- connections

    void connected(NodeId peer) {
        state.connected.add(peer);
        state.pledges.connected(peer);
        state.refused.remove(peer);
        forgetRefusals();
        state.spare.reportAgain();
        state.heard.remove(peer);
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.connected(peer);
        } else {
            following.joinAgain();
            if (roles.isLeader(peer)) {
                following.wake(state.now); // R21: a new or lost connection ends the rest
            }
            roles.settle();
        }
    }

    /** Only refusals of members matter. Other nodes may never return, and new ones take their place. */
    private void forgetRefusals() {
        Configuration configuration = agent.configuration();
        if (configuration != null && state.refused.size() > FEW_REFUSALS) {
            state.refused.retainAll(
                    configuration.inSync().stream().map(ReplicaId::node).toList());
        }
    }

    void disconnected(NodeId peer) {
        state.connected.remove(peer);
        state.readiness.disconnected(peer);
        state.detector.disconnected(peer);
        state.heard.remove(peer);
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.contacts().disconnected(peer);
        } else {
            if (roles.isLeader(peer)) {
                following.failReads();
                following.wake(state.now); // R21: a new or lost connection ends the rest
            }
            if (following.suspects()) {
                failover.consider(); // R23: the preferred candidate may be gone, too
            }
        }
    }

    void refused(NodeId peer) {
        state.refused.add(peer);
        if (!state.connected.contains(peer)) {
            state.pledges.holderEnded(peer); // R32: a pledge ends with its holder's process
        }
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.refused(peer);
        } else if (state.started && roles.isLeader(peer) && !state.connected.contains(peer)) {
            following.leaderGone();
            failover.suspectLeader(peer + " refuses connections: its process is gone");
        }
    }

    /** R9: a leader whose long message is arriving is not silent. */
    void receiving(NodeId peer) {
        Configuration configuration = agent.configuration();
        if (roles.leading() == null
                && configuration != null
                && configuration.leader().node().equals(peer)) {
            following.receiving();
        }
    }

    /** R21: ends the rest of what rests with that node. */
    void unvouched(NodeId peer, long heardNanos) {
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.contacts().unvouched(peer, heardNanos);
        } else {
            ReplicaId leader = following.restsUnder();
            if (leader != null
                    && peer.equals(leader.node())
                    && !quiescence.outlasts(heardNanos, state.pledges.lengthGivenTo(peer))) {
                following.wake(heardNanos);
            }
        }
    }

    // ---- messages

    void received(ReplicaId from, Message.OfCore message) {
        if (!state.started) {
            return; // R12: nothing is answered before disk and configuration were compared; the sender asks again
        }
        if (from.equals(state.self)) {
            throw new InvariantViolation(
                    "a message from " + from + ", which is this replica itself: its data directory was copied");
        }
        state.heard.put(from.node(), from);
        state.contact.onMessage(from.node());
        state.detector.heard(from.node(), state.now);
        LeaderRole leadership = roles.leading();
        if (message instanceof Message.Append append) {
            append(from, append);
        } else if (message instanceof Message.Ack ack) {
            if (leadership != null) {
                leadership.acknowledged(from, ack);
            } else {
                following.acknowledgedBy(from, ack);
            }
        } else if (message instanceof Message.Mismatch mismatch) {
            if (leadership != null) {
                leadership.mismatch(from, mismatch);
            }
        } else if (message instanceof Message.Prepare prepare) {
            prepare(from, prepare);
        } else if (message instanceof Message.Promise promise) {
            if (leadership != null) {
                leadership.promised(from, promise);
            }
        } else if (message instanceof Message.LeaseRequest request && Pledges.isAboutPledge(request)) {
            state.pledges.received(from, request, state.highestEpoch);
            if (leadership != null) {
                leadership.leaseReturned();
            }
        } else if (message instanceof Message.OfFollowerLease ofLease) {
            followerLease(from, ofLease, leadership);
        } else {
            receivedBesideLog(from, message, leadership);
        }
    }

    private void followerLease(ReplicaId from, Message.OfFollowerLease message, @Nullable LeaderRole leadership) {
        if (message instanceof Message.LeaseWanted wish && leadership != null) {
            leadership.contacts().leaseWanted(from, wish);
        } else if (message instanceof Message.LeaseLent lease) {
            state.leases.borrow(lease);
        } else if (message instanceof Message.LeaseRecall recall) {
            state.leases.drop(); // R30: before the answer
            state.send(from.node(), new Message.LeaseReturned(recall.epoch(), recall.serial()));
        } else if (message instanceof Message.LeaseReturned answer) {
            state.lent.returned(from, answer);
            agent.sendWithheld();
            if (leadership != null) {
                leadership.leaseReturned();
            }
        }
    }

    private void receivedBesideLog(ReplicaId from, Message.OfCore message, @Nullable LeaderRole leadership) {
        if (message instanceof Message.Stale stale) {
            if (stale.epoch() > state.highestEpoch) {
                agent.read(); // only the configuration shows who leads, and whether it is this replica
            }
        } else if (message instanceof Message.Join join) {
            join(from, join);
        } else if (message instanceof Message.Supports supports) {
            if (leadership != null) {
                leadership.supports(from, supports);
            } else if (from.equals(following.leader()) && supports.epoch() == state.highestEpoch) {
                following.requestLevel(); // R20: the level rises only when all replicas have answered
            }
        } else if (message instanceof Message.WantsSpare wish) {
            if (leadership != null) {
                leadership.contacts().wantsSpare(from, wish);
            }
        } else if (message instanceof Message.LacksRoom lack) {
            if (leadership != null) {
                leadership.contacts().lacksRoom(from, lack);
            }
        } else if (message instanceof Message.Rest question) {
            if (leadership == null && !state.isStopping() && !state.readiness.hasAnnouncedStop()) {
                following.rest(from, question, quiescence);
            }
        } else if (message instanceof Message.Readiness readiness) {
            if (readiness.state() == Message.ReadinessState.WITHOUT_TABLE && leadership == null) {
                failover.leaderCannotStore(from);
            } else {
                state.readiness.onReport(from, readiness);
            }
        } else if (message instanceof Message.Resting answer) {
            if (leadership != null) {
                leadership.contacts().resting(from, answer);
            }
        } else if (message instanceof Message.Goodbye goodbye) {
            goodbye(from, goodbye);
        } else if (message instanceof Message.Transferred transferred) {
            transferred(from, transferred.configuration());
        } else if (message instanceof Message.LeaseRequest request) {
            leaseRequested(from, request);
        } else if (message instanceof Message.LeaseGranted answer) {
            if (leadership != null) {
                leadership.contacts().leaseGranted(from, answer);
            }
        } else if (message instanceof Message.ReadIndexReply reply) {
            following.readIndex(from, reply);
        } else if (message instanceof Message.ReadIndexRequest request) {
            if (leadership != null) {
                leadership.reads().readIndexRequested(from, request);
            } else {
                state.send(from.node(), new Message.ReadIndexReply(request.requestId(), -1));
            }
        } else {
            throw new IllegalArgumentException("unknown message " + message);
        }
    }

    private void transferred(ReplicaId from, VersionedConfiguration stored) {
        if (stored.configuration().lineage().equals(state.lineage)) { // R12: histories never mix
            // R16, R18: the sender has taken no lease since it proposed this, and follows
            state.grants.released(from, stored.configuration().epoch() - 1, true);
            agent.seen(stored);
            roles.settle();
        }
    }

    private void append(ReplicaId from, Message.Append append) {
        if (follows(from, append.epoch())) {
            if (state.spare.isReportDue(
                    state.now, state.options.heartbeatNanos(), append.epoch(), agent.configuration())) {
                state.send(from.node(), new Message.WantsSpare(append.epoch())); // before the acknowledgement
            }
            following.append(from, append);
            readIfBehind();
        }
    }

    private void prepare(ReplicaId from, Message.Prepare prepare) {
        if (follows(from, prepare.epoch())) {
            following.askedBy(from);
            // R26: a leader that repeats its question may be unable to receive, and must not keep the others waiting
            if (following.leader() == null && promises.asked(from.node(), prepare)) {
                following.receiving();
            }
            readIfBehind();
        }
    }

    /** Adopts the epoch of a leader's message, or refuses it. Returns whether the message counts. */
    private boolean follows(ReplicaId leader, long epoch) {
        if (epoch < state.highestEpoch) { // R2: an older epoch is never acknowledged again
            if (state.epochIsDurable()) {
                state.send(leader.node(), new Message.Stale(state.highestEpoch));
            }
            return false;
        }
        roles.adopt(epoch);
        if (roles.leading() != null) {
            throw new InvariantViolation("two leaders in epoch " + epoch + ": " + leader + " and this replica");
        }
        return true;
    }

    private void readIfBehind() {
        Configuration configuration = agent.configuration();
        if (configuration != null && configuration.epoch() < state.highestEpoch) {
            agent.readEvery(state.options.heartbeatNanos());
        }
    }

    /** R16: grants a lease only to the leader of the adopted epoch, and not while this replica tries to replace it. */
    private void leaseRequested(ReplicaId from, Message.LeaseRequest request) {
        if (roles.leading() == null
                && !state.stopping
                && agent.proposal() == null
                && request.epoch() == state.highestEpoch
                && request.periodNanos() > 0
                && request.periodNanos() <= LeaseOptions.LONGEST_NANOS
                && from.equals(following.leader())
                && state.epochIsDurable()) {
            // before the leader learns of it
            state.grants.dropExpired(state.now);
            boolean borrows = state.options.leases().followers();
            state.grants.give(from, request.epoch(), state.now + request.periodNanos(), borrows);
            state.send(from.node(), new Message.LeaseGranted(request.epoch(), request.sentNanos()));
            if (borrows) {
                state.leases.ask(from.node(), request);
            }
        }
    }

    private void join(ReplicaId from, Message.Join join) {
        LeaderRole leadership = roles.leading();
        boolean sameHistory =
                join.lineage().equals(NO_LINEAGE) || join.lineage().equals(state.lineage); // R12: histories never mix
        if (join.epoch() > state.highestEpoch) {
            agent.read();
        } else if (leadership != null && sameHistory && leadership.couldRead(join.featureLevel())) {
            leadership.contacts().join(from, join);
        }
    }

    private void goodbye(ReplicaId from, Message.Goodbye goodbye) {
        state.grants.released(from, goodbye.epoch(), false); // R16: the sender serves no more reads
        LeaderRole leadership = roles.leading();
        if (leadership != null) {
            leadership.goodbye(from);
        } else if (goodbye.epoch() == state.highestEpoch && roles.isLeader(from.node())) {
            failover.leaderStops(from);
        }
    }
}
