package dev.handover.replication.internal.history;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.SiteCodec;
import dev.handover.replication.site.internal.SiteMessage;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Exchanges messages with the nodes of the other site. They use this node's transport, but its replicas never see them
 * as members. Any thread.
 */
public final class SitePeers {
    /** The end of the link at one replica. */
    public interface End {
        /** Takes a message; returns false if the replica has not started, or has stopped. */
        boolean received(NodeId from, SiteMessage message);

        void connectionChanged(NodeId node, boolean isConnected);
    }

    private static final Logger LOG = Loggers.of(SitePeers.class);
    private static final UUID NO_LOG = new UUID(0, 0);
    private static final long ASK_MILLIS = 100;
    private static final Duration READER_IDLE = Duration.ofMinutes(1);

    /** A question about a group without a running replica, and the answers so far. */
    private record Inquiry(
            Map<NodeId, Report> answers, Predicate<Report> suffices, CompletableFuture<Optional<Report>> result) {}

    private final Environment environment;
    private final NodeId self;
    private final OtherSite setting;
    private final Transport transport;
    private final ConfigurationStore store;
    private final ExecutorService reader;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> warnedOf = ConcurrentHashMap.newKeySet();
    private final Map<GroupId, End> ends = new ConcurrentHashMap<>();
    private final Map<Long, Inquiry> inquiries = new ConcurrentHashMap<>();
    /** Negative, so that no link takes an answer for its own. */
    private final AtomicLong lastId;
    /** Reads of the store for other nodes that are under way, so that each question has at most one. */
    private final Set<String> reading = ConcurrentHashMap.newKeySet();

    private volatile boolean isSilent;

    public SitePeers(
            Environment environment, NodeId self, OtherSite setting, Transport transport, ConfigurationStore store) {
        this.environment = environment;
        lastId = new AtomicLong(-(environment.randomUuid().getLeastSignificantBits() >>> 2));
        this.self = self;
        this.setting = setting;
        this.transport = transport;
        this.store = store;
        reader = environment.newPool("handover-" + self + "-site", 1, READER_IDLE);
    }

    Environment environment() {
        return environment;
    }

    public OtherSite setting() {
        return setting;
    }

    /** Returns the thread that reads logs and snapshots for the other site. */
    public ExecutorService reader() {
        return reader;
    }

    public boolean isOfOtherSite(NodeId node) {
        return setting.nodes().containsKey(node);
    }

    /** Returns whether an inquiry got no answer, and the other site has not connected or sent anything since. */
    boolean isSilent() {
        return isSilent;
    }

    public void add(GroupId group, End end) {
        ends.put(group, end);
    }

    public void remove(GroupId group, End end) {
        ends.remove(group, end);
    }

    public void connectionChanged(NodeId node, boolean isConnected) {
        if (isConnected ? connected.add(node) : connected.remove(node)) {
            if (isConnected) {
                isSilent = false;
            }
            LOG.info("[{}] {} node {} of the other site", self, isConnected ? "is connected with" : "has lost", node);
            ends.values().forEach(end -> end.connectionChanged(node, isConnected));
        }
    }

    /** Sends a message, and returns its size in bytes. */
    public int send(NodeId to, GroupId group, SiteMessage message) {
        Message.Site encoded = new Message.Site(SiteCodec.encode(message));
        transport.send(to, new Envelope(group, new ReplicaId(self, NO_LOG), encoded)); // a lost one is asked for again
        return encoded.content().length;
    }

    /** @param isMate whether the sender is a registered node of this site */
    public void received(NodeId from, GroupId group, Message.Site encoded, boolean isMate) {
        SiteMessage message = decode(from, encoded, isMate);
        Inquiry inquiry = message == null ? null : inquiries.get(message.id());
        End end = ends.get(group);
        if (isSilent && isOfOtherSite(from)) {
            isSilent = false;
        }
        if (inquiry != null && message instanceof SiteMessage.Tell tell) {
            inquiry.answers.put(from, tell.report());
            Optional<Report> best = best(inquiry);
            if (tell.report().serves()
                    || inquiry.answers.keySet().containsAll(connected)
                            && best.filter(inquiry.suffices).isPresent()) {
                inquiry.result.complete(best);
            }
        } else if (message != null && (end == null || !end.received(from, message))) {
            if (message instanceof SiteMessage.Ask ask) {
                answerFromStore(from, group, ask);
            } else if (message instanceof SiteMessage.Pull || message instanceof SiteMessage.PullChunk) {
                send(from, group, new SiteMessage.Refusal(message.id(), false, "its replica does not run"));
            }
        }
    }

    private @Nullable SiteMessage decode(NodeId from, Message.Site encoded, boolean isMate) {
        String problem = "it is in neither site; name all nodes of the other site in otherSite";
        try {
            if (isMate || isOfOtherSite(from)) {
                return SiteCodec.decode(encoded.content());
            }
        } catch (IllegalArgumentException e) {
            problem = e.getMessage() + "; run the same release on both sites";
        }
        if (warnedOf.size() < 64 && warnedOf.add(from)) {
            LOG.warn("[{}] ignores a message of node {} about the second site: {}", self, from, problem);
        }
        return null;
    }

    private void answerFromStore(NodeId to, GroupId group, SiteMessage.Ask ask) {
        String key = to + " " + group;
        if (reading.add(key)) {
            store.read(group).whenComplete((found, failure) -> {
                reading.remove(key);
                if (found != null) { // without an answer, the other node asks again
                    Report report = Report.ofStore(
                            setting.second(),
                            found.map(VersionedConfiguration::configuration).orElse(null));
                    send(to, group, new SiteMessage.Tell(ask.id(), report));
                }
            });
        }
    }

    /** Returns the report of the other site's leader, or else the newest one; empty if no node answers in time. */
    CompletableFuture<Optional<Report>> inquire(GroupId group, long timeoutMillis) {
        return inquire(group, timeoutMillis, any -> true);
    }

    /** @param suffices whether the report of a node that does not serve ends the wait for a leader's */
    CompletableFuture<Optional<Report>> inquire(GroupId group, long timeoutMillis, Predicate<Report> suffices) {
        long id = lastId.decrementAndGet();
        Inquiry inquiry = new Inquiry(new ConcurrentHashMap<>(), suffices, new CompletableFuture<>());
        inquiries.put(id, inquiry);
        inquiry.result.whenComplete((report, failure) -> inquiries.remove(id));
        ask(group, id, inquiry, timeoutMillis);
        return inquiry.result;
    }

    private void ask(GroupId group, long id, Inquiry inquiry, long leftMillis) {
        if (inquiry.result.isDone() || leftMillis <= 0 || reader.isShutdown()) {
            if (inquiry.answers.isEmpty()) {
                isSilent = true;
            }
            inquiry.result.complete(best(inquiry));
            return;
        }
        SiteMessage ask = new SiteMessage.Ask(id, SiteMessage.Wish.INQUIRY, Report.ofStore(setting.second(), null));
        connected.forEach(node -> send(node, group, ask));
        environment
                .timers()
                .after(ASK_MILLIS, TimeUnit.MILLISECONDS, () -> ask(group, id, inquiry, leftMillis - ASK_MILLIS));
    }

    private static Optional<Report> best(Inquiry inquiry) {
        return inquiry.answers.values().stream()
                .max(Comparator.comparingLong(Report::turn)
                        .thenComparing(Report::serves)
                        .thenComparingLong(report -> report.site().epoch()));
    }

    /** Ends the thread when it has closed the snapshots that it was reading. */
    public void close() {
        reader.shutdown();
    }
}
