package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.ReplicaProtocol;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.site.internal.SiteMessage.Ask;
import dev.handover.replication.site.internal.SiteMessage.Tell;
import dev.handover.replication.site.internal.SiteMessage.Wish;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects one replica with the other site. Only the thread that steps the replica's core may use it. The shell calls
 * {@link #tick} every few milliseconds, passes on the messages for {@code other-site}, and obeys the {@link #gate}.
 */
public final class SiteLink {
    private static final long ASK_NANOS = millis(250);

    /** What the shell may pass to the core. */
    public enum Gate {
        /** Everything. */
        OPEN,
        /** No command that arrives from now on. */
        DRAINING,
        /** No command at all, no read, and no request for a read index. */
        SEALED
    }

    private final ReplicaProtocol core;
    private final LinkState state;
    private final boolean second;
    private final RemoteLeader leaderProxy;
    private final LogCopier copier;
    private final Completeness completeness;
    private final CopyServer copyServer;
    private final SitePromotion promotion;
    private final GivingWay givingWay;
    private final ForkPoint parting;
    /** W7: nodes of this site whose question is answered when the log is durable. */
    private final Map<NodeId, Long> freezers = new TreeMap<>();

    private @Nullable SiteSwitch switching;
    private long askedNanos = LinkState.NEVER;
    private boolean served;

    /**
     * Creates the link of a replica.
     *
     * @param others the nodes of the other site
     * @param second whether this node is set to be of the second site
     */
    public SiteLink(
            SiteHost host,
            ReplicaProtocol core,
            ReplicaId self,
            ProtocolOptions options,
            List<NodeId> others,
            boolean second) {
        this.second = second;
        state = new LinkState(host, core.status(), self, options, List.copyOf(others), this::report);
        leaderProxy = new RemoteLeader(state);
        copier = new LogCopier(state, leaderProxy);
        completeness = new Completeness(state);
        copyServer = new CopyServer(state);
        promotion = new SitePromotion(state, copier);
        givingWay = new GivingWay(state);
        parting = new ForkPoint(state);
        this.core = core;
        core.step(new Event.OtherSiteOlder(true)); // W4: until it has been asked
    }

    /** Returns whether the replica has started, and has not stopped. Until then, the link ignores messages. */
    public boolean isRunning() {
        return state.isRunning();
    }

    /** Returns what the shell may pass to the core now. */
    public Gate gate() {
        if (state.isRunning() && givingWay.isSealed()) {
            return Gate.SEALED;
        }
        return switching == null ? Gate.OPEN : switching.gate();
    }

    /** Returns whether commands are to be refused, because the other site leads. */
    public boolean refusesCommands() {
        return state.isRunning() && (state.configuration().followsOtherSite() || givingWay.yields());
    }

    /** W8: returns whether the other site serves in a later turn, and this one does not follow yet. */
    public boolean yields() {
        return state.isRunning() && givingWay.yields();
    }

    /** Looks at a message from a node of this site, and returns whether the core may get it (W10). */
    public boolean admits(Message message) {
        if (message instanceof Message.Append) {
            givingWay.hasLeader();
        }
        return parting.admits(message);
    }

    /** Returns the state of this replica, as the other nodes get it. */
    public Report report() {
        ReplicaStatus core = state.core;
        if (!state.isRunning()) {
            return Report.ofStore(second, core.configuration());
        }
        Configuration now = state.configuration();
        Report.Copy copy = new Report.Copy(
                state.self.logId(),
                core.lastIndex(),
                state.lastEpoch(),
                core.lastTimestamp(),
                core.commitIndex(),
                core.durableIndex() == core.lastIndex() && !copier.installs(),
                !state.options.learner() && !now.isRemoved(state.self.node()),
                state.host.storeAnswers(),
                state.options.minInSync(),
                completeness.ageMillis(),
                state.silentMillis());
        boolean serves = core.role() == Role.LEADER && !now.followsOtherSite() && !givingWay.yields();
        return new Report(
                Report.Site.of(second, now),
                copy,
                serves,
                parting.index(),
                !blocked().isEmpty(),
                FeatureLevels.readable(state.options.featureLevel()),
                state.host.room());
    }

    /** Returns the nodes of the other site that hold {@link FeatureLevels#SHARED_STATE} back (W4). */
    public List<NodeId> olderNodes() {
        return state.olderNodes();
    }

    private void holdFeatureLevel() {
        core.step(new Event.OtherSiteOlder(
                !state.hasSurveyed() || !state.olderNodes().isEmpty()));
    }

    /** Returns the reports that nodes of the other site have sent within the last seconds, with present ages. */
    public Map<NodeId, Report> otherSite() {
        Map<NodeId, Report> reports = new TreeMap<>();
        state.fresh(any -> true)
                .forEach(heard -> reports.put(heard.node(), heard.report().after(state.millisSince(heard.atNanos()))));
        return reports;
    }

    /** Returns why this replica cannot copy, with the remedy; empty if it can, or need not. */
    public String blocked() {
        return copier.blocked();
    }

    /** Does what is due. Each part may change the role of the core, or stop it. */
    public void tick() {
        if (switching != null) {
            switching.tick();
            switching = switching.hasEnded() ? null : switching;
        }
        promotion.tick();
        whileRunning(givingWay::tick);
        whileRunning(parting::tick);
        whileRunning(leaderProxy::tick);
        whileRunning(this::copy);
        whileRunning(copyServer::tick);
        whileRunning(this::sendReportIfDue);
    }

    private void whileRunning(Runnable part) {
        if (state.isRunning()) {
            part.run();
        }
    }

    private void copy() {
        if (state.follows()) {
            copier.tick();
            LinkState.Heard leader = state.leader();
            completeness.tick(copier.agreed() != null && leader != null && isCopied(leader.report()) ? leader : null);
        } else {
            copier.reset();
            completeness.reset();
        }
    }

    private boolean isCopied(Report other) {
        return other.turn() == state.turn() - 1;
    }

    private void sendReportIfDue() {
        boolean serves = state.core.role() == Role.LEADER;
        if (serves != served || state.now() - askedNanos >= ASK_NANOS) {
            served = serves;
            askedNanos = state.now();
            state.askAll();
            holdFeatureLevel();
        }
        if (!freezers.isEmpty() && state.core.durableIndex() == state.core.lastIndex() && !copier.installs()) {
            freezers.forEach((mate, id) -> state.host.send(mate, new Tell(id, report())));
            freezers.clear();
        }
    }

    /** Handles that the connection with a node of the other site was made or lost. */
    public void connectionChanged(NodeId node) {
        askedNanos = LinkState.NEVER;
        copier.connectionChanged(node);
    }

    /** Handles a message from a node of either site. */
    public void received(NodeId from, SiteMessage message) {
        if (!state.isRunning()) {
            if (message instanceof SiteMessage.Pull || message instanceof SiteMessage.PullChunk) {
                state.host.send(from, new SiteMessage.Refusal(message.id(), false, "its replica does not run"));
            }
        } else if (state.others.contains(from)) {
            fromOtherSite(from, message);
        } else if (message instanceof Tell tell) {
            promotion.answered(from, tell);
        } else if (message instanceof Ask ask && ask.wish() == Wish.FREEZE) {
            copier.freeze();
            freezers.put(from, ask.id());
        } else if (message instanceof Ask ask) {
            state.host.send(from, new Tell(ask.id(), report()));
        }
    }

    private void fromOtherSite(NodeId from, SiteMessage message) {
        if (message instanceof Ask ask) {
            if (ask.wish() != Wish.INQUIRY) {
                onReport(from, ask.report());
            }
            Report own = report();
            state.host.send(from, new Tell(ask.id(), own));
            if (ask.wish() == Wish.PROOF && own.serves()) {
                copyServer.prove(from, ask.id());
            }
        } else if (message instanceof Tell tell) {
            onReport(from, tell.report());
        } else if (message instanceof SiteMessage.Pull || message instanceof SiteMessage.PullChunk) {
            copyServer.asked(from, message);
        } else if (state.follows() && message instanceof SiteMessage.Proof proof) {
            completeness.proven(proof, copier.agreed());
        } else if (state.follows()) {
            copier.answered(from, message);
            whileRunning(this::copy);
        }
    }

    private void onReport(NodeId from, Report report) {
        state.recordReport(from, report);
        holdFeatureLevel();
        givingWay.onReport(report);
    }

    /** Handles a message that the replica has sent to {@code other-site}. Acknowledgements are not needed. */
    public void sentToLeader(Message message) {
        if (state.follows() && message instanceof Message.ReadIndexRequest request) {
            completeness.requested(request);
        } else if (state.follows() && message instanceof Message.SnapshotAck ack) {
            copier.acknowledged(ack);
        }
    }

    /**
     * W5: gives the group to the other site.
     *
     * @return what has happened, in words; fails with {@link IllegalArgumentException} if nothing was changed
     */
    public CompletableFuture<String> switchOver() {
        return attempt(() -> {
            if (!report().serves() || gate() != Gate.OPEN || switching != null) {
                throw new IllegalArgumentException("node " + state.self.node() + " does not serve as leader, or a"
                        + " switch is under way; ask the leader on the site that leads");
            } else if (!state.host.storeAnswers()) {
                throw new IllegalArgumentException("the configuration store of this site does not answer");
            }
            SiteSwitch begun = new SiteSwitch(state);
            switching = begun;
            return begun.result;
        });
    }

    /** W7: returns what a take-over can lose; fails with {@link IllegalArgumentException} if it would be refused. */
    public CompletableFuture<Loss> plan() {
        return whileFollowing(promotion::plan);
    }

    /**
     * W7: makes this site lead without the other one.
     *
     * @param shownIndex {@link Loss#lastIndex} of the plan that a person has confirmed
     * @return fails with {@link IllegalArgumentException} if nothing was changed
     */
    public CompletableFuture<Loss> takeOver(long shownIndex) {
        return whileFollowing(() -> promotion.takeOver(shownIndex));
    }

    private CompletableFuture<Loss> whileFollowing(Supplier<CompletableFuture<Loss>> request) {
        return attempt(() -> {
            if (!state.follows()) {
                throw new IllegalArgumentException("this site does not follow the other one, or the replica of node "
                        + state.self.node() + " does not run; look at 'ha-admin site status'");
            }
            return request.get();
        });
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> request) {
        try {
            return request.get();
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
