package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of one replica: receives events and returns effects. It is primary-backup replication with a
 * configuration master, in the family of PacificA (Lin et al., 2008) and Vertical Paxos (Lamport, Malkhi, Zhou, 2009).
 * The comments cite the rules of {@code docs/internals/protocol.md}. Not thread-safe: only one thread at a time may use
 * it.
 */
public final class ReplicaProtocol {
    final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private final Transfer transfer;
    private final MembershipChanges membership;
    private final FailoverCandidate failover;
    private final RoleChanges roles;
    private final Startup startup;
    private final Promises promises;
    private final PeerEvents peers;
    private final TransferTriggers transferTriggers;
    private final OrderlyStop stop;
    private final Restart restart;
    private final ReplicaStatus status;
    private Effect.@Nullable StatusChanged lastStatus;

    /** Creates a replica with {@link ReplicaSetup#plain()}. */
    public ReplicaProtocol(ProtocolOptions options, ReplicaId self, RecoveredReplica recovered, Supplier<UUID> ids) {
        this(options, ReplicaSetup.plain(), self, recovered, ids);
    }

    /**
     * Creates a replica that has read its disk and received no event yet.
     *
     * @param ids supplies new random ids (nonces, a lineage); tests use a seed
     */
    public ReplicaProtocol(
            ProtocolOptions options,
            ReplicaSetup setup,
            ReplicaId self,
            RecoveredReplica recovered,
            Supplier<UUID> ids) {
        state = new ReplicaState(options, self, recovered, ids);
        setup.applyTo(state);
        agent = new ConfigurationAgent(state, this::configurationSeen);
        following = new FollowerRole(state, agent);
        transfer = new Transfer(state, agent);
        Quiescence quiescence = new Quiescence(state, agent);
        membership = new MembershipChanges(state, agent);
        failover = new FailoverCandidate(state, agent, following);
        roles = new RoleChanges(state, agent, following, transfer, failover);
        restart = new Restart(state, agent, following, roles);
        startup = new Startup(state, agent, roles, recovered.bootCounter());
        promises = new Promises(state, agent);
        peers = new PeerEvents(state, agent, following, failover, roles, quiescence, promises);
        transferTriggers = new TransferTriggers(state, transfer);
        stop = new OrderlyStop(state, agent, following, roles, transferTriggers);
        status = new ReplicaStatus(state, agent, following, roles, transfer, membership, quiescence);
    }

    /** Returns the view of this replica's state; always the same object. */
    public ReplicaStatus status() {
        return status;
    }

    /**
     * Processes one event, and returns the effects that must be executed, in order. The core does not use the list
     * afterwards. Unless it is empty, the caller may modify it.
     */
    public List<Effect> step(Event event) {
        if (event instanceof Event.Hint hint) {
            note(hint);
            return takeEffects();
        } else if (state.ended) {
            return List.of();
        }
        try {
            handle(event);
            LeaderRole leading = roles.leading();
            transfer.advance(leading, transfer.isUnderWay() ? roles.knownLeader() : null);
            membership.advance(leading);
            finishStop();
        } catch (Fault fault) {
            end(fault.why, event instanceof Event.ApplicationFailed);
        } catch (InvariantViolation violation) {
            end(
                    "Invariant broken: " + violation.getMessage()
                            + ". This replica has stopped itself so that nothing wrong spreads; keep its data directory for analysis. "
                            + RebuildAdvice.of(agent.configuration(), state.self),
                    false);
        }
        emitStatusIfChanged();
        membership.emitOutcomes(); // after the status to which it refers
        return takeEffects();
    }

    private List<Effect> takeEffects() {
        if (state.effects.isEmpty()) {
            return List.of();
        }
        List<Effect> effects = new ArrayList<>(state.effects);
        state.effects.clear();
        return effects;
    }

    private void note(Event.Hint hint) {
        LeaderRole leading = state.ended ? null : roles.leading();
        if (hint instanceof Event.Clock clock) {
            state.now = clock.nowNanos();
            state.wallMillis = clock.wallClockMillis();
        } else if (hint instanceof Event.AnnounceCommit && leading != null) {
            leading.heartbeats().announceCommit();
        } else if (hint instanceof Event.AwaitedOn awaited && leading != null) {
            leading.appends().awaitedOn(awaited.node());
        } else if (hint instanceof Event.AcknowledgeTo waiting && leading != null) {
            leading.appends().acknowledgeTo(waiting.nodes());
        } else if (hint instanceof Event.LeaseUsed) {
            state.leases.demanded();
        } else if (hint instanceof Event.ClockTrusted clock) {
            state.leases.trustClock(clock.trusted());
        } else if (hint instanceof Event.MemoryLimit limit) {
            state.log.limitTail(limit.bytes(), state.apply.handedIndex());
        } else if (hint instanceof Event.RequestFeatureLevel && state.started && !state.ended) {
            if (leading != null) {
                leading.requestLevel();
            } else {
                following.requestLevel();
            }
        } else if (hint instanceof Event.AnnouncedLevel announced) {
            state.announcedLevel = announced.level();
        } else if (hint instanceof Event.HoldLongLease hold) {
            state.longLeaseHeld = hold.held();
        } else if (hint instanceof Event.OtherSiteOlder site) {
            state.otherSiteIsOlder = site.older();
        } else if (hint instanceof Event.TableAway table) {
            state.tableIsAway = table.away();
        } else if (hint instanceof Event.CannotStore table) {
            state.cannotStore = table.cannot();
        } else if (hint instanceof Event.Placement placement) {
            state.limit.announced(placement.nodes());
            state.limit.shun(placement.shunned());
        } else if (hint instanceof Event.RecordsOutcomes outcomes) {
            state.outcomes = outcomes;
        } else if (hint instanceof Event.Obstacle obstacle) {
            state.applier.obstacle = obstacle;
        } else if (hint instanceof Event.JobPatience patience) {
            state.pledges.patience(patience.nanos());
        } else if (hint instanceof Event.JobEnded && status.awaitsEndOfJob()) {
            state.pledges.release(state.connected);
        }
    }

    private void handle(Event event) {
        if (event instanceof Event.Received received) {
            peers.received(received.from(), received.message());
        } else if (event instanceof Event.Propose propose) {
            propose(propose.proposals(), propose.records());
        } else if (event instanceof Event.ProposeRecords propose) {
            propose(List.of(), propose.records());
        } else if (event instanceof Event.Persisted persisted) {
            persisted(persisted.writeId());
        } else if (event instanceof Event.Applied applied) {
            state.apply.applied(applied.index());
        } else if (event instanceof Event.AppliesNow work) {
            state.applier.worksOn(work.index());
        } else if (event instanceof Event.Read read) {
            read(read.readIds());
        } else if (event instanceof Event.ReadLeased read) {
            readLeased(read.readIds());
        } else if (event instanceof Event.Tick tick) {
            tick(tick);
        } else if (event instanceof Event.Fetched fetched) {
            fetched(fetched);
        } else if (event instanceof Event.PeerConnected peer) {
            peers.connected(peer.peer());
        } else if (event instanceof Event.PeerDisconnected peer) {
            peers.disconnected(peer.peer());
        } else if (event instanceof Event.PeerRefused peer) {
            peers.refused(peer.peer());
        } else if (event instanceof Event.Receiving peer) {
            peers.receiving(peer.peer());
        } else if (event instanceof Event.Unvouched peer) {
            peers.unvouched(peer.peer(), peer.heardNanos());
        } else if (event instanceof Event.Transfer request) {
            transfer.ask(request, roles.leading(), roles.knownLeader());
        } else if (event instanceof Event.ChangeMembers request) {
            membership.ask(request, roles.leading(), roles.knownLeader());
        } else if (event instanceof Event.StoodStill) {
            state.storeLease.drop(state.now);
            state.leases.drop();
            if (roles.leading() != null) {
                agent.doubt(); // R25: the group may have been restored elsewhere during the pause
            }
        } else if (event instanceof Event.HoldFeatureLevel hold) {
            state.featureLevelHeld = hold.held();
        } else if (event instanceof Event.DiskRoom room) {
            state.disk.room(room);
        } else if (event instanceof Event.Ranks ranks) {
            state.preference.ranks(ranks);
        } else if (event instanceof Event.Start) {
            startup.begin();
        } else if (event instanceof Event.AnnounceStop) {
            stop.announce();
        } else if (event instanceof Event.PrepareStop) {
            stop.prepare();
        } else if (event instanceof Event.Stop) {
            stop.begin();
        } else {
            handleStoreOrFailure(event);
        }
    }

    private void handleStoreOrFailure(Event event) {
        if (event instanceof Event.ConfigurationRead read) {
            configurationRead(read.configuration(), read.firstEpoch());
        } else if (event instanceof Event.ConfigurationUnavailable) {
            agent.unavailable();
        } else if (event instanceof Event.ConfigurationSeen seen) {
            if (state.started) {
                agent.seen(seen.configuration());
                roles.settle();
            }
        } else if (event instanceof Event.CasCompleted completed) {
            agent.casCompleted(completed);
            roles.settle();
        } else if (event instanceof Event.BootRecorded recorded) {
            startup.bootRecorded(recorded.highestBefore());
        } else if (event instanceof Event.BootUnavailable) {
            startup.bootUnavailable();
        } else if (event instanceof Event.DiskFailed failed) { // R15: no second try
            throw new Fault(
                    "Disk failed: " + failed.reason()
                            + ". Nothing was acknowledged that is not durable. Check the disk, then restart this node; its log is verified on start");
        } else if (event instanceof Event.WithoutStore members) {
            state.withoutStore = members.nodes();
            if (roles.leading() == null) {
                failover.replaceLeaderWithoutStore();
            }
        } else if (event instanceof Event.CanStore answer) {
            if (roles.leading() == null && answer.epoch() == state.highestEpoch) {
                failover.replaceHeardLeader("the archive's table");
            }
        } else if (event instanceof Event.OfDisposable disposable) {
            restart.handle(disposable);
        } else if (event instanceof Event.DataLost lost) {
            throw new Fault(lost.reason());
        } else if (event instanceof Event.ApplicationFailed failed) {
            throw new Fault("The application failed: " + failed.reason());
        } else if (event instanceof Event.SnapshotTaken taken) {
            LeaderRole leading = roles.leading();
            state.snapshots.taken(
                    taken.position(),
                    taken.marginFrom(),
                    leading == null ? Long.MAX_VALUE : leading.feed().keepFrom());
        } else if (event instanceof Event.SnapshotReceived received) {
            snapshotReceived(received);
        } else if (event instanceof Event.SnapshotSendEnded sent) {
            LeaderRole leading = roles.leading();
            if (leading != null) {
                leading.feed().ended(sent.to());
            }
        } else {
            throw new IllegalArgumentException("unknown event " + event);
        }
    }

    // ---- configuration

    /** Called by the agent for every newer configuration. */
    private void configurationSeen(VersionedConfiguration seen) {
        if (state.started) {
            roles.configurationSeen(seen);
        } else {
            startup.configurationSeen(seen);
        }
    }

    private void configurationRead(@Nullable VersionedConfiguration current, long firstEpoch) {
        boolean takesOver = following.suspects() && failover.isCandidate();
        agent.configurationRead(current, roles.leading() != null ? transfer.wantsAgain() : !state.started || takesOver);
        startup.configurationRead(current, firstEpoch);
        roles.settle();
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.configurationConfirmed();
        }
    }

    // ---- work

    private void propose(List<? extends Proposed> commands, List<? extends Proposed> records) {
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.propose(commands, records);
        } else if (!commands.isEmpty()) {
            state.effects.add(new Effect.Rejected(commands, Effect.Rejection.NOT_LEADER));
        }
    }

    private void read(List<Long> readIds) {
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.reads().read(readIds);
        } else {
            following.read(readIds, roles.knownLeader());
        }
    }

    private void readLeased(List<Long> readIds) {
        state.leases.demanded();
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.reads().readLeased(readIds);
        } else if (!state.leases.answerAsFollower(readIds)) {
            following.read(readIds, roles.knownLeader());
        }
    }

    private void fetched(Event.Fetched fetched) {
        LeaderRole leading = roles.leading();
        if (state.apply.fetched(fetched)) {
            return;
        }
        if (leading != null) {
            leading.fetched(fetched);
        }
        promises.fetched(fetched); // R26: also as leader, or its next promise would wait for this read for ever
    }

    private void persisted(long writeId) {
        state.log.persisted(writeId);
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.persisted();
        } else {
            following.persisted();
            promises.persisted();
        }
    }

    private void snapshotReceived(Event.SnapshotReceived received) {
        Configuration configuration = agent.configuration();
        LeaderRole leading = roles.leading();
        boolean complete = leading != null
                ? !leading.isRecovering()
                : configuration != null
                        && configuration.epoch() == state.highestEpoch
                        && configuration.isInSync(state.self)
                        && !configuration.commitsWithoutOne(); // R26: a spare member may be far behind
        if (state.snapshots.received(received, complete) && leading == null) {
            following.installed(received.position().index());
        }
    }

    private void tick(Event.Tick tick) {
        long timeout = state.options.failureTimeoutNanos();
        long gapNanos = tick.nowNanos() - state.now;
        // R21: a resting replica gets no ticks
        boolean late = gapNanos > state.options.heartbeatNanos() && !status.rests();
        boolean paused = late && gapNanos > timeout / 2;
        if (late && state.started) {
            state.detector.ranLate(gapNanos, tick.nowNanos());
        }
        state.now = tick.nowNanos();
        state.wallMillis = tick.wallClockMillis();
        agent.tick();
        state.disk.tick(paused);
        state.applier.tick(paused);
        state.preference.tick(paused && state.started);
        startup.tick();
        LeaderRole leading = roles.leading();
        if (leading != null) {
            state.contact.rest();
            leading.tick(paused);
            transferTriggers.tick(leading);
            return;
        }
        following.tick();
        if (paused && !following.suspects()) {
            following.resetLeaderTimeout(); // a pause of this process says nothing about the leader
        }
        watchLeader(timeout);
        roles.settle();
    }

    /** R9, R34: suspects a leader that has been silent for longer than recent delays explain. */
    private void watchLeader(long timeout) {
        Configuration configuration = agent.configuration();
        long limit = timeout;
        if (configuration != null && following.silentFor(state.options.quietNanos())) {
            NodeId leader = Objects.requireNonNullElse(following.leaderOrAsker(), configuration.leader())
                    .node();
            state.detector.missed(leader, following.lastHeardNanos());
            // L4: a leader that is alone is replaced only after its lease, which callers must outlast, too
            limit += configuration.inSync().size() > 1 ? state.graceNanos(leader) : 0;
        }
        if (state.started && configuration != null && following.silentFor(limit / 2)) {
            state.contact.ask(configuration);
        } else {
            state.contact.rest();
        }
        if (startup.waitsForGroup()) {
            agent.readEvery(timeout);
        }
        if (state.started && following.silentFor(limit)) {
            agent.readEvery(timeout); // lets a learner, or a replica whose watch was lost, find the new leader
            if (!state.pledges.isGivenTo(roles::isLeader)) { // R32: a leader with a pledge is not suspected
                long waited = state.pledges.patienceNanos() > 0 ? state.now - following.lastHeardNanos() : limit;
                failover.suspectLeader("nothing was heard from the leader for " + waited / 1_000_000 + " ms");
            }
        }
    }

    // ---- end

    private void finishStop() {
        String how = stop.advance();
        if (how != null) {
            following.failReads();
            membership.end();
            state.ended = true;
            state.effects.add(new Effect.Stopped(how));
        }
    }

    /**
     * Stops the replica permanently. What this step has requested before is discarded.
     *
     * @param logIsSound whether the cause is outside the protocol and the disk
     */
    private void end(String why, boolean logIsSound) {
        state.effects.clear();
        LeaderRole leading = roles.leading();
        if (leading != null && logIsSound) {
            leading.heartbeats().sendCommitIndex();
        }
        roles.fail(why);
        membership.end();
        state.ended = true;
        state.effects.add(
                new Effect.Faulted(why, logIsSound ? Effect.Faulted.Cause.APPLICATION : Effect.Faulted.Cause.REPLICA));
    }

    // ---- status

    private void emitStatusIfChanged() {
        Effect.StatusChanged before = lastStatus;
        if (before == null
                || before.role() != state.role
                || before.epoch() != state.highestEpoch
                || before.configuration() != agent.configuration()
                || !Objects.equals(before.leader(), roles.knownLeader())) {
            lastStatus = new Effect.StatusChanged(
                    state.role, state.highestEpoch, roles.knownLeader(), agent.configuration(), state.reason);
            state.effects.add(lastStatus);
        }
    }
}
