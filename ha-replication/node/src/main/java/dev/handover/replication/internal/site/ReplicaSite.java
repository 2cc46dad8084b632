package dev.handover.replication.internal.site;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.history.LeftLogs;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ReplicaProtocol;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.SiteLink;
import dev.handover.replication.site.internal.SiteLink.Gate;
import dev.handover.replication.site.internal.SiteMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The link of one replica with the other site, and what it means for the replica's callers. On the event loop, except
 * where noted.
 */
public final class ReplicaSite implements SitePeers.End {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The result in a refusal, because the sender of the command may not know yet that the other site leads. */
    private static final byte[] OTHER_SITE_LEADS = {1};

    /** Commands of another node of this site that wait for the end of a switch. Their senders bound their number. */
    private record Held(NodeId from, Message.Forward forward) {}

    private final ReplicaContext replica;
    private final ReplicaSiteHost.Owner owner;
    private final ReplicaProtocol core;
    private final SitePeers peers;
    private final ReplicaSiteHost host;
    private final SiteLink link;
    private List<Held> held = new ArrayList<>();
    private long lookedNanos;
    private volatile boolean isRunning;
    private volatile boolean yields;
    private volatile long neededFrom = 1;
    private volatile List<NodeId> olderNodes = List.of();
    private volatile SiteStatus status = new SiteStatus(State.UNKNOWN, null, null, "the replica has not started");

    /** Creates the link, which gets the group's messages from now on. */
    public static ReplicaSite of(
            ReplicaContext replica,
            ReplicaSiteHost.Owner owner,
            ReplicaProtocol core,
            SitePeers peers,
            ConfigurationStore store,
            int maxMessageBytes) {
        ReplicaSite site = new ReplicaSite(
                replica, owner, core, peers, new ReplicaSiteHost(replica, owner, peers, store, maxMessageBytes));
        peers.add(replica.group(), site);
        return site;
    }

    private ReplicaSite(
            ReplicaContext replica,
            ReplicaSiteHost.Owner owner,
            ReplicaProtocol core,
            SitePeers peers,
            ReplicaSiteHost host) {
        this.replica = replica;
        this.owner = owner;
        lookedNanos = replica.environment().nanoTime() - CHECK_NANOS;
        this.core = core;
        this.peers = peers;
        this.host = host;
        OtherSite setting = peers.setting();
        link = new SiteLink(
                host, core, replica.self(), replica.node().options().protocol(), setting.ids(), setting.second());
    }

    Environment environment() {
        return replica.environment();
    }

    public Gate gate() {
        return link.gate();
    }

    public void tick() {
        link.tick();
        publishAndRelease();
    }

    /** Publishes the state, and passes on the commands that need not wait any longer. */
    void publishAndRelease() {
        boolean changed = yields != link.yields() || isRunning != link.isRunning();
        if (changed || replica.nowNanos() - lookedNanos >= CHECK_NANOS) {
            lookedNanos = replica.nowNanos();
            Report own = link.report();
            Map<NodeId, Report> others = link.otherSite();
            status = SiteStatuses.of(own, others, link.blocked());
            neededFrom = own.leads() || own.site().end() != null ? neededFrom(others) : Long.MAX_VALUE;
            olderNodes = link.olderNodes();
            passRooms(own.leads() ? others : Map.of());
            isRunning = link.isRunning();
            yields = link.yields();
        }
        if (!held.isEmpty() && !holdsCommands()) {
            List<Held> waiting = held;
            held = new ArrayList<>();
            waiting.stream()
                    .filter(each -> passes(each.from, each.forward))
                    .forEach(each -> owner.release(each.from, each.forward));
        }
    }

    private void passRooms(Map<NodeId, Report> following) {
        HostedStateMachine hosted = owner.hosted();
        if (hosted != null) {
            Map<NodeId, Long> rooms = new TreeMap<>();
            following.forEach((node, report) -> rooms.put(node, report.room()));
            rooms.values().removeIf(room -> room == Report.NO_LIMIT);
            hosted.roomsOfOtherSite(rooms);
        }
    }

    /** The last entry of a copy is kept, too, so that the logs can be compared there. */
    private long neededFrom(Map<NodeId, Report> others) {
        return others.values().stream()
                .map(Report::copy)
                .filter(Objects::nonNull)
                .mapToLong(copy -> Math.max(1, Math.min(copy.commitIndex(), copy.lastIndex())))
                .min()
                .orElse(neededFrom == Long.MAX_VALUE ? replica.store().firstIndex() : neededFrom);
    }

    /** Returns the first entry that the other site may ask for. Any thread. */
    public long neededFrom() {
        return neededFrom;
    }

    /** Returns the nodes of the other site that hold the feature level back. Any thread. */
    public List<NodeId> olderNodes() {
        return olderNodes;
    }

    private boolean holdsCommands() {
        return link.gate() != Gate.OPEN && replica.endReason() == null;
    }

    /** Returns whether the replica may handle a message of another node of this site now. */
    public boolean passes(NodeId from, Message message) {
        if (!(message instanceof Message.Forward forward)) {
            return link.admits(message) && !(message instanceof Message.ReadIndexRequest && link.gate() == Gate.SEALED);
        }
        if (holdsCommands()) {
            held.add(new Held(from, forward));
        } else if (link.refusesCommands()) { // with a status that says that they were not appended
            replica.reply(
                    from,
                    forward.proposals().stream()
                            .map(command ->
                                    new Message.Reply(command.tag(), Message.Status.TOO_FEW_IN_SYNC, OTHER_SITE_LEADS))
                            .toList());
        } else {
            return true;
        }
        return false;
    }

    /** Returns the exception for commands while the other site leads; null otherwise. Any thread. */
    public @Nullable NotLeaderException refusal() {
        Configuration now = replica.standing().configuration();
        return yields || now != null && now.followsOtherSite() ? notLeader() : null;
    }

    /** Returns that exception if a reply of this site's leader stands for it; null otherwise. */
    public @Nullable NotLeaderException refusal(Message.Reply reply) {
        return Arrays.equals(reply.result(), OTHER_SITE_LEADS) ? notLeader() : null;
    }

    private NotLeaderException notLeader() {
        NodeId leader = status.otherLeader();
        return new NotLeaderException(
                replica.label() + " this site does not lead the group, so the command was not applied. Send it to the"
                        + " other site: "
                        + (leader == null
                                ? "one of the nodes " + peers.setting().ids()
                                : leader),
                leader == null ? NodeId.OTHER_SITE : leader,
                leader == null ? null : peers.setting().nodes().get(leader),
                replica.node().options().timeouts().failure());
    }

    /** Any thread. */
    public SiteStatus status() {
        Standing now = replica.standing();
        if (now.fault() == null) {
            SiteStatus known = status;
            String waitsFor = known.state() == State.UNKNOWN ? waitsFor() : "";
            return waitsFor.isEmpty() ? known : new SiteStatus(State.UNKNOWN, null, null, waitsFor);
        }
        return new SiteStatus(hasLeft(now.configuration()) ? State.LEFT : State.UNKNOWN, null, null, now.fault());
    }

    /** Returns why the replica has not started; empty if that is not known. */
    private String waitsFor() {
        String storeTrouble = replica.node().storeTrouble();
        if (!storeTrouble.isEmpty()) {
            return "the replica starts when the configuration store of this site answers (" + storeTrouble + ")";
        }
        SiteStart start = replica.node().siteStart();
        return start == null ? "" : start.waitsFor(replica.group());
    }

    private boolean hasLeft(@Nullable Configuration now) {
        return now != null && now.followsOtherSite() && !now.lineage().equals(replica.lineage());
    }

    /** Returns why this following replica is not current, with the remedy; empty if it is. Any thread. */
    public String awaited() {
        SiteStatus now = status;
        return now.isCurrent() ? "" : "This site follows: " + now.detail();
    }

    /** Any thread. */
    public void skips(List<String> entries) {
        host.skips(entries);
    }

    /** Takes a message that the replica sends to its leader {@code other-site}. Any thread. */
    public boolean sentToLeader(Message message) {
        if (message instanceof Message.ReadIndexRequest || message instanceof Message.SnapshotAck) {
            post(() -> link.sentToLeader(message));
        }
        return !(message instanceof Message.Forward); // commands are not sent, and are refused at the next tick
    }

    @Override
    public boolean received(NodeId from, SiteMessage message) {
        if (isRunning && replica.standing().fault() == null) {
            post(() -> link.received(from, message));
            return true;
        }
        return false;
    }

    @Override
    public void connectionChanged(NodeId node, boolean isConnected) {
        post(() -> link.connectionChanged(node));
        if (!isConnected) {
            host.release(node);
        }
    }

    /** Makes a request of an operator on the event loop. Any thread. */
    public <T> CompletableFuture<T> request(Function<SiteLink, CompletableFuture<T>> request) {
        CompletableFuture<T> result = replica.environment().newFuture();
        replica.node().loop().run(() -> {
            CompletableFuture.completedFuture(link).thenCompose(request).whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
            replica.touch();
        });
        return result;
    }

    private void post(Runnable task) {
        replica.node().loop().run(() -> {
            if (replica.endReason() == null) {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    host.note(true, "defect in the link to the other site: " + e);
                    replica.step(new Event.DataLost("The link to the other site has a defect: " + e + ". Restart it"));
                }
                replica.touch();
            }
        });
    }

    /** Called when the replica has ended. */
    public void end() {
        isRunning = false;
        peers.remove(replica.group(), this);
        peers.setting().ids().forEach(host::release);
        Configuration now = core.status().configuration(); // the standing gets it only after the fault
        UUID lineage = replica.lineage();
        if (now != null && lineage != null && hasLeft(now)) {
            replica.node().disk().post(new Worker.RunnableTask(() -> noteLeft(lineage, now)));
        }
    }

    /** The next process of this node may start while its configuration store does not answer. On the disk thread. */
    private void noteLeft(UUID lineage, Configuration now) {
        try {
            LeftLogs.note(replica.node().directoryOf(replica.group()), lineage, now);
        } catch (IOException e) {
            host.note(true, "cannot note that this site has given way: " + IoErrors.reason(e));
        }
    }
}
