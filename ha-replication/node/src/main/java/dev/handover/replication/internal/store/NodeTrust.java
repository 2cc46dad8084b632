package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.internal.PeerTrust;
import dev.handover.replication.voters.internal.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The peers that a node trusts. Nodes that share a store announce their keys there. Voters and second sites share none,
 * so they need the operator's secret. Any thread.
 */
public final class NodeTrust implements PeerTrust {
    private final Environment environment;
    private final NodeId self;
    private final OldNodes.Layout layout;
    private final SecretUse secretUse;
    private final boolean hasDisk;
    /** False with a database, where a second process with this id is only logged. */
    private final boolean rivalsProveAccess;

    private final AnnouncedKeys keys;
    private final OldNodes old;
    /** False with a transport that no other process can reach. */
    private volatile boolean isUsed;

    private volatile @Nullable String fingerprint;

    public NodeTrust(NodeId self, NodeOptions options, boolean keepsWayBack, ConfigurationStore store, Path directory) {
        this.self = self;
        environment = Environment.of(directory);
        hasDisk = !options.hasStoreLease();
        boolean hasVoters = store instanceof VoterStore;
        rivalsProveAccess = !hasVoters && !(store instanceof DatabaseStore);
        Set<NodeId> voters =
                new TreeSet<>(store instanceof VoterStore own ? own.addresses().keySet() : Set.of());
        OtherSite site = options.topology().otherSite();
        secretUse = site != null || !voters.isEmpty()
                ? SecretUse.REQUIRED
                : hasVoters ? SecretUse.BEYOND_LOOPBACK : SecretUse.NONE;
        voters.remove(self);
        layout = new OldNodes.Layout(
                hasVoters,
                voters,
                site == null ? Set.of() : site.nodes().keySet(),
                store instanceof PolledRegisters.Holder || options.hasStoreLease(),
                keepsWayBack);
        keys = new AnnouncedKeys(environment, store);
        old = new OldNodes(self, layout, store, directory);
    }

    /**
     * Closes the transport to strangers. Call it before the transport starts.
     *
     * @throws IllegalArgumentException if the transport cannot check its peers
     */
    public void guard(Transport transport) {
        try {
            isUsed = transport.requireSecret(this);
        } catch (UnsupportedOperationException e) {
            throw new IllegalArgumentException(
                    "the transport " + transport.getClass().getName() + " cannot authenticate its peers. Use"
                            + " NettyTransport; a transport that wraps it must pass Transport.requireSecret on",
                    e);
        }
    }

    /** Call it when the transport has started. {@code isPresent} tells whether a node may still be running. */
    public void start(Predicate<NodeId> isPresent) {
        if (isUsed && hasDisk) { // on any store, because voters or a second site may be added later
            try {
                old.openList(fingerprint != null);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "node " + self + " cannot use its data directory: " + IoErrors.reason(e), e);
            }
        }
        if (isUsed) {
            old.start(environment, isPresent);
        }
    }

    /** Returns whether peers refuse this node until it is announced. */
    public boolean needsAnnouncement() {
        return fingerprint != null && announcesKeys();
    }

    /** Adds this node's key to the attributes of its announcement. */
    public void announceIn(Map<String, String> attributes) {
        String own = fingerprint;
        if (own != null && announcesKeys()) {
            attributes.put(AnnouncedKeys.ATTRIBUTE, own);
        }
    }

    /** Takes the announced nodes, before they are dialled. */
    public void learn(List<Member> members) {
        members.forEach(this::learn);
        old.hasMembers();
    }

    /** Takes one announcement. The result completes when that node can be dialled, and never fails. */
    public CompletableFuture<?> learn(Member member) {
        keys.learn(member);
        return isUsed ? old.learn(member) : CompletableFuture.completedFuture(null);
    }

    /**
     * Prepares a question to another process that is announced with this id. That one reports a duplicate only if this
     * one can write to the store, so this one announces its key as a tool does. The result never fails.
     */
    public CompletableFuture<?> meetRival(Member rival) {
        String own = fingerprint;
        return own == null || !rivalsProveAccess
                ? learn(rival)
                : learn(rival)
                        .thenCompose(known -> keys.announceTool(own))
                        .exceptionally(failure -> false); // the question is answered without it, too
    }

    @Override
    public SecretUse secretUse() {
        return secretUse;
    }

    @Override
    public boolean announcesKeys() {
        return !layout.hasVoters();
    }

    @Override
    public void ownKey(String own, boolean hasSecret) {
        fingerprint = own;
    }

    @Override
    public boolean knows(String key) {
        return keys.ownerOf(key) != null;
    }

    @Override
    public CompletableFuture<Boolean> isAnnounced(NodeId node, String key) {
        if (node.equals(self) && rivalsProveAccess && !self.equals(keys.ownerOf(key))) {
            return keys.await(AnnouncedKeys.ANY_TOOL, key);
        }
        // A second process with this id is not announced while the first one runs, so there is nothing to wait for.
        return announcesKeys() && !node.equals(self) && !layout.otherSite().contains(node)
                ? keys.await(node, key)
                : CompletableFuture.completedFuture(node.equals(keys.ownerOf(key)));
    }

    @Override
    public void authenticated(NodeId node) {
        old.authenticated(node);
    }

    @Override
    public boolean isOld(NodeId node) {
        return old.isOld(node);
    }

    @Override
    public boolean acceptsOld(NodeId node) {
        return old.accepts(node);
    }

    @Override
    public boolean usesStoredSecret() {
        return layout.usesStoredSecret();
    }

    @Override
    public List<byte[]> get() {
        return old.secrets();
    }

    /** Stops its timer. The known keys stay trusted until the transport is closed. */
    public void close() {
        old.close();
    }
}
