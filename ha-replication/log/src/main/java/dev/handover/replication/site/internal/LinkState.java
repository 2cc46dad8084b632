package dev.handover.replication.site.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What the parts of a link share: the replica, its host, and what the nodes of the other site have reported. */
final class LinkState {
    /** A time long before any other. */
    static final long NEVER = Long.MIN_VALUE / 2;

    /** Time for which a report counts as current. */
    private static final long FRESH_NANOS = millis(1500);

    /** Time for which a report holds the feature level back. A large answer may delay the next one. */
    private static final long OLDER_NANOS = millis(10_000);

    /** The newest report of a node of the other site. */
    record Heard(NodeId node, Report report, long atNanos) {}

    final SiteHost host;
    final ReplicaStatus core;
    final ReplicaId self;
    final ProtocolOptions options;
    final List<NodeId> others;
    /** Makes the report of this replica. */
    final Supplier<Report> report;

    private final long originNanos;
    private final Map<NodeId, Heard> heard = new TreeMap<>();
    private long lastId;
    /** When a serving leader of the other site was last heard. One may have served until this link was created. */
    private long servedNanos;

    private long firstAskedNanos = NEVER;

    LinkState(
            SiteHost host,
            ReplicaStatus core,
            ReplicaId self,
            ProtocolOptions options,
            List<NodeId> others,
            Supplier<Report> report) {
        this.host = host;
        this.core = core;
        this.self = self;
        this.options = options;
        this.others = others;
        this.report = report;
        originNanos = host.nanos();
        lastId = host.newId().getLeastSignificantBits() >>> 2;
    }

    static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Returns the nanoseconds since the link was created. */
    long now() {
        return host.nanos() - originNanos;
    }

    /** Returns the milliseconds since a time of {@link #now}, rounded up; -1 for {@link #NEVER}. */
    long millisSince(long nanos) {
        return nanos == NEVER ? -1 : TimeUnit.NANOSECONDS.toMillis(now() - nanos) + 1;
    }

    long nextId() {
        return ++lastId;
    }

    /** Returns whether the replica has compared its disk with the configuration, and has not stopped. */
    boolean isRunning() {
        return core.role() != Role.RECOVERING && core.role() != Role.FAULTED && core.configuration() != null;
    }

    /** Returns the newest configuration of a replica that is running. */
    Configuration configuration() {
        return Objects.requireNonNull(core.configuration());
    }

    long turn() {
        return Turns.of(configuration().epoch());
    }

    /** Returns whether this site follows, and the core has heard of no later epoch. */
    boolean follows() {
        return isRunning()
                && configuration().followsOtherSite()
                && configuration().epoch() == core.epoch();
    }

    long lastEpoch() {
        return core.epochAt(core.lastIndex());
    }

    void recordReport(NodeId node, Report news) {
        heard.put(node, new Heard(node, news, now()));
        if (news.serves()) {
            servedNanos = now();
        }
    }

    long silentMillis() {
        return millisSince(servedNanos);
    }

    /** Returns the newest report of each node, however old. */
    List<Heard> all() {
        return List.copyOf(heard.values());
    }

    /** Returns the current reports that meet a condition, those of the highest epoch first. */
    List<Heard> fresh(Predicate<Report> condition) {
        List<Heard> fresh = new ArrayList<>(); // no stream, because each tick calls this several times
        for (Heard each : heard.values()) {
            if (now() - each.atNanos < FRESH_NANOS && condition.test(each.report)) {
                fresh.add(each);
            }
        }
        fresh.sort((one, other) ->
                Long.compare(other.report.site().epoch(), one.report.site().epoch()));
        return fresh;
    }

    /** Returns the serving leader of the other site; null if none was heard lately. */
    @Nullable
    Heard leader() {
        List<Heard> serving = fresh(Report::serves);
        return serving.isEmpty() ? null : serving.get(0);
    }

    /** W4: returns the nodes of the other site that cannot read {@link FeatureLevels#SHARED_STATE}. */
    List<NodeId> olderNodes() {
        List<NodeId> older = new ArrayList<>();
        for (Heard each : heard.values()) {
            if (each.report.readableLevel() < FeatureLevels.SHARED_STATE && now() - each.atNanos < OLDER_NANOS) {
                older.add(each.node);
            }
        }
        return older;
    }

    /** Returns whether each node of the other site has answered, or has had the time for it. */
    boolean hasSurveyed() {
        return heard.size() >= others.size() || firstAskedNanos != NEVER && now() - firstAskedNanos >= FRESH_NANOS;
    }

    /** Asks all nodes of the other site for their reports, and sends them the own one. */
    void askAll() {
        firstAskedNanos = firstAskedNanos == NEVER ? now() : firstAskedNanos;
        SiteMessage ask = new SiteMessage.Ask(nextId(), SiteMessage.Wish.REPORT, report.get());
        others.forEach(node -> host.send(node, ask));
    }

    /**
     * Reads the configuration, and passes it to the core.
     *
     * @return fails unless it is the one that the core knows now
     */
    CompletableFuture<VersionedConfiguration> read() {
        Configuration known = configuration();
        return host.read().thenApply(found -> {
            if (found.isEmpty() || !found.get().configuration().equals(known)) {
                found.filter(stored -> stored.configuration().epoch() > known.epoch())
                        .ifPresent(this::seen);
                throw new IllegalStateException("the group's configuration has changed meanwhile; try again");
            }
            return found.get();
        });
    }

    /**
     * Replaces the configuration that the core knows now.
     *
     * @return fails if it was not replaced, or if that is unknown
     */
    CompletableFuture<Configuration> change(UnaryOperator<Configuration> next) {
        return read().thenCompose(now -> host.compareAndSet(now.version(), next.apply(now.configuration())))
                .thenApply(outcome -> {
                    if (outcome instanceof CasOutcome.Applied applied) {
                        seen(applied.stored());
                        return applied.stored().configuration();
                    } else if (outcome instanceof CasOutcome.InDoubt doubt) {
                        throw new IllegalStateException("it is unknown whether the configuration store has stored the"
                                + " change (" + doubt.cause() + "); look at 'ha-admin site status'");
                    }
                    throw new IllegalStateException("the group's configuration has changed meanwhile; try again");
                });
    }

    void seen(VersionedConfiguration stored) {
        host.step(new Event.ConfigurationSeen(stored));
    }
}
