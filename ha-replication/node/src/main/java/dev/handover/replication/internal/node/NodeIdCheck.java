package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.internal.NodeIdInUseException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.transport.Hello;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects two processes that run with the same node id. If they have a group in common, for example because a
 * configuration was copied, the process that joins it later stops its replicas, and the first one is not disturbed.
 * Otherwise, they belong to different applications that share a configuration store. Both then run. A process that has
 * ended is replaced immediately, because nothing answers at its announced address. Any thread.
 */
public final class NodeIdCheck implements DuplicateCheck {
    private static final Logger LOG = Loggers.of(NodeIdCheck.class);
    /** Time that is allowed for the other process to end, because it may be about to be replaced. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final long ASK_AGAIN_MILLIS = 200;
    /**
     * How long a duplicate is reported after it was last seen. A refused process reconnects every second, unless its
     * transport is configured otherwise.
     */
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Sighting(String detail, long nanos) {}

    private final NodeRuntime node;
    private final Map<NodeId, Sighting> duplicates = new ConcurrentHashMap<>();
    private volatile String announcedElsewhere = "";
    private volatile boolean unique;
    private volatile @Nullable String refusal;

    NodeIdCheck(NodeRuntime node) {
        this.node = node;
    }

    /** Registers this node, unless another process runs with its id and has a group in common with it. */
    CompletableFuture<Void> announce(Member self) {
        CompletableFuture<Void> visible = node.configurationStore().membership().announce(self, this);
        return visible.whenComplete((done, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof NodeIdInUseException inUse) {
                refused(String.valueOf(inUse.getMessage()));
            } else if (cause == null && !unique) {
                unique = true;
                node.peers().admission().registered();
                node.peers().reprocessMembers(); // the other nodes may be connected to now
            }
        });
    }

    @Override
    public CompletableFuture<Boolean> isRunning(Member other) {
        return node.trust()
                .meetRival(other)
                .thenCompose(known -> isRunning(other, node.environment().nanoTime(), true));
    }

    private CompletableFuture<Boolean> isRunning(Member other, long sinceNanos, boolean first) {
        InetSocketAddress address = InetSocketAddress.createUnresolved(other.host(), other.port());
        return node.transport().hasDuplicateAt(address).thenCompose(runs -> {
            if (!runs || node.environment().nanoTime() - sinceNanos > TIMEOUT.toNanos()) {
                return CompletableFuture.completedFuture(runs);
            }
            if (first) {
                LOG.info(
                        "[{}] another process runs as node {} at {}:{}, with groups {}",
                        node.self(),
                        node.self(),
                        other.host(),
                        other.port(),
                        other.logs().keySet());
            }
            return node.environment()
                    .timers()
                    .completeOnTimeout(
                            new CompletableFuture<@Nullable Void>(), null, ASK_AGAIN_MILLIS, TimeUnit.MILLISECONDS)
                    .thenCompose(waited -> isRunning(other, sinceNanos, false));
        });
    }

    private synchronized void refused(String reason) {
        if (refusal != null) {
            return;
        }
        refusal = reason;
        LOG.error("[{}] {}", node.self(), reason);
        node.transport().connectTo(Map.of());
        node.failure().stopReplicas(reason);
    }

    /** Returns why this process may not run any replica; null if it may. */
    public @Nullable String refusal() {
        return refusal;
    }

    /**
     * Returns whether this node was registered, which shows that no other process had its id and one of its groups at
     * that time.
     */
    boolean isUnique() {
        return unique;
    }

    /**
     * Checks whether another process is registered with the id of this one. Before the first registration of this node,
     * it may then not connect to other nodes. Later, it means that another application has replaced the registration of
     * this process. With a database or announced keys, the others admit this node only when it is registered.
     *
     * @return whether this node may connect to the others
     */
    boolean mayConnect(List<Member> members) {
        InetSocketAddress own = node.address();
        Member other = members.stream()
                .filter(member -> member.node().equals(node.self())
                        && (member.port() != own.getPort() || !member.host().equals(own.getHostString())))
                .findFirst()
                .orElse(null);
        announcedElsewhere = other == null || !unique
                ? ""
                : "two processes run as node " + node.self() + ": this one at " + own.getHostString() + ":"
                        + own.getPort() + ", and one at " + other.host() + ":" + other.port();
        return refusal == null
                && (unique
                        || other == null
                                && !node.peers().admission().isActive()
                                && !node.trust().needsAnnouncement());
    }

    /**
     * Returns why a connecting process is refused: it belongs to another application that uses the same node ids. This
     * is the case if it has no group of this node, but another process that is registered with its id has one. Returns
     * null otherwise.
     */
    @Nullable
    String refusalOf(Hello peer) {
        Map<GroupId, Hello.GroupIdentity> theirs = peer.groups();
        Set<GroupId> ours = node.replicas().stream().map(Replica::group).collect(Collectors.toSet());
        if (theirs.isEmpty() || !Collections.disjoint(theirs.keySet(), ours)) {
            return null;
        }
        Member member = node.peers().memberOf(peer.node());
        if (member == null
                || Collections.disjoint(member.logs().keySet(), ours)
                || theirs.entrySet().stream() // the same process, or its data after a restart
                        .anyMatch(log ->
                                log.getValue().logId().equals(member.logs().get(log.getKey())))) {
            return null;
        }
        return "node " + peer.node() + " is another process, at " + member.host() + ":" + member.port()
                + ", and this one belongs to another application, with groups " + theirs.keySet()
                + (StoreDescription.ZOOKEEPER.equals(node.store())
                        ? ". Two applications that share a ZooKeeper: give their stores different clusters"
                                + " (ZooKeeperConfigurationStore.Builder.cluster)"
                        : ". Two applications need voters of their own each");
    }

    /** Notes that two processes with the same id were seen, by this node or because it was refused itself. */
    void seen(NodeId id, String detail) {
        duplicates.put(id, new Sighting(detail, node.environment().nanoTime()));
    }

    /** Returns the ids that two running processes have used recently, with a description. */
    public SortedMap<NodeId, String> duplicates() {
        long now = node.environment().nanoTime();
        duplicates.values().removeIf(sighting -> now - sighting.nanos() > REMEMBERED_NANOS);
        SortedMap<NodeId, String> all = new TreeMap<>();
        duplicates.forEach((id, sighting) -> all.put(id, sighting.detail()));
        if (!announcedElsewhere.isEmpty()) {
            all.put(node.self(), announcedElsewhere);
        }
        return all;
    }
}
