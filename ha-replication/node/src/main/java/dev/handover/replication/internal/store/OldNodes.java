package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.transport.internal.PeerTrust;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Decides whether nodes of preview 12 are admitted, which have no keys. They are while one is announced, or is in the
 * {@link OldNodeList}. When neither has been so for some time, this process refuses them for good, and deletes their
 * {@link StoredSecret}, unless the way back is kept. Any thread.
 */
final class OldNodes {
    private static final Logger LOG = Loggers.of(OldNodes.class);
    private static final long CHECK_SECONDS = 2;
    /** After an outage of the store, running nodes have announced themselves again within this number of checks. */
    private static final int QUIET_CHECKS = 8;

    /**
     * The settings that concern old nodes.
     *
     * @param hasVoters whether voters are the store, so that a node must connect before it can be announced
     * @param voters without this node
     */
    record Layout(
            boolean hasVoters,
            Set<NodeId> voters,
            Set<NodeId> otherSite,
            boolean usesStoredSecret,
            boolean keepsWayBack) {}

    private final NodeId self;
    private final Layout layout;
    private final ConfigurationStore store;
    private final OldNodeList listed;
    private final Set<NodeId> announced = ConcurrentHashMap.newKeySet();
    private volatile List<byte[]> secrets = List.of();
    private volatile CompletableFuture<?> request = CompletableFuture.completedFuture(null);
    private volatile Registration timer = () -> {};
    private volatile boolean hasMembers;
    private volatile boolean refuses;
    /** Used by the timer. */
    private int quietChecks;

    OldNodes(NodeId self, Layout layout, ConfigurationStore store, Path directory) {
        this.self = self;
        this.layout = layout;
        this.store = store;
        listed = new OldNodeList(directory);
    }

    /** Reads which voters and nodes of the other site may be old. With certificates, that makes no difference. */
    void openList(boolean hasKey) throws IOException {
        Set<NodeId> all = new TreeSet<>();
        if (hasKey) {
            // No other voter can announce old nodes to the only one, so its own id stands for them.
            all.addAll(layout.hasVoters && layout.voters.isEmpty() ? Set.of(self) : layout.voters);
            all.addAll(layout.otherSite);
        }
        if (layout.keepsWayBack) {
            listed.forget();
            if (hasKey && (layout.hasVoters || !all.isEmpty())) {
                LOG.warn("[{}] admits processes without the secret while maxFeatureLevel is set", self);
            }
            return;
        }
        listed.open(all);
        if (!listed.nodes().isEmpty()) {
            LOG.warn(
                    "[{}] admits processes without the secret, as preview 12 did, until the nodes {} and their peers are upgraded",
                    self,
                    listed.nodes());
        }
    }

    /** Begins to check for the end of the upgrade. {@code isPresent} tells whether a node may still be running. */
    void start(Environment environment, Predicate<NodeId> isPresent) {
        timer = environment.timers().every(CHECK_SECONDS, TimeUnit.SECONDS, () -> {
            announced.removeIf(isPresent.negate());
            check();
        });
    }

    private void check() {
        quietChecks = hasMembers && !layout.keepsWayBack && !knowsOldNodes() ? quietChecks + 1 : 0;
        refuses |= quietChecks >= QUIET_CHECKS;
        if (refuses) {
            secrets = List.of();
            listed.remove(self);
        }
        if (refuses && !layout.usesStoredSecret) {
            close();
        } else if (refuses && request.isDone()) { // after a failure, which the node reports, the next check repeats it
            request = StoredSecret.delete(store).thenAccept(isGone -> {
                if (isGone) {
                    close();
                }
            });
        } else if (!announced.isEmpty() && request.isDone()) {
            readSecret(); // an old node stores another one if the database was emptied
        }
    }

    private void readSecret() {
        if (layout.usesStoredSecret) {
            request = StoredSecret.read(store).thenAccept(stored -> {
                if (!stored.isEmpty()) {
                    secrets = stored;
                }
            });
        }
    }

    /** Notes that the announced nodes have been read. */
    void hasMembers() {
        hasMembers = true;
    }

    /** Takes an announcement. The result completes when that node can be dialled, and never fails. */
    CompletableFuture<?> learn(Member member) {
        NodeId node = member.node();
        if (member.protocolVersion() >= PeerTrust.VERSION_WITH_KEYS) {
            announced.remove(node);
            return CompletableFuture.completedFuture(null);
        }
        boolean isNew = announced.add(node);
        if (isNew && refuses) {
            LOG.warn(
                    "[{}] refuses node {} of preview 12, because the cluster has been upgraded. Upgrade that node. To"
                            + " go back instead, first restart the other nodes with maxFeatureLevel",
                    self,
                    node);
        } else if (isNew) {
            readSecret();
        }
        return request.exceptionally(failure -> null); // the next check reads again
    }

    void authenticated(NodeId node) {
        if (!node.equals(self)) {
            listed.remove(node);
            announced.remove(node);
        }
    }

    /** With voters, an upgraded node is announced only after it has connected, so TLS is always tried first. */
    boolean isOld(NodeId node) {
        return !refuses && !layout.hasVoters && announced.contains(node);
    }

    boolean accepts(NodeId node) {
        return layout.otherSite.contains(node)
                ? layout.keepsWayBack || listed.nodes().contains(node)
                : !refuses
                        && (knowsOldNodes()
                                || listed.nodes().contains(self)
                                || layout.hasVoters && layout.keepsWayBack);
    }

    private boolean knowsOldNodes() {
        return !announced.isEmpty() || !Collections.disjoint(listed.nodes(), layout.voters);
    }

    List<byte[]> secrets() {
        return secrets;
    }

    void close() {
        timer.close();
    }
}
