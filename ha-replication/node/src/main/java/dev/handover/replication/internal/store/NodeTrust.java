package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.storage.internal.OldPeersFile;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.internal.PeerTrust;
import dev.handover.replication.voters.internal.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The peers that a node trusts. Nodes that share a store announce their keys there. Voters and second sites share none,
 * so they need the operator's secret. Any thread.
 */
public final class NodeTrust implements PeerTrust {
    private final Environment environment;
    private final NodeId self;
    private final Path directory;
    private final boolean hasVoters;
    private final Set<NodeId> otherSite;
    private final SecretUse secretUse;
    private final boolean hasDisk;
    /** False with a database, where a second process with this id is only logged. */
    private final boolean rivalsProveAccess;

    private final AnnouncedKeys keys;
    private final StoredSecret storedSecret;
    /** False with a transport that no other process can reach. */
    private volatile boolean isUsed;

    private volatile @Nullable String fingerprint;

    public NodeTrust(NodeId self, NodeOptions options, ConfigurationStore store, Path directory) {
        this.self = self;
        this.directory = directory;
        environment = Environment.of(directory);
        hasDisk = !options.hasStoreLease();
        hasVoters = store instanceof VoterStore;
        rivalsProveAccess = !hasVoters && !(store instanceof DatabaseStore);
        OtherSite site = options.topology().otherSite();
        secretUse = site != null
                        || store instanceof VoterStore own && !own.addresses().isEmpty()
                ? SecretUse.REQUIRED
                : hasVoters ? SecretUse.BEYOND_LOOPBACK : SecretUse.NONE;
        otherSite = site == null ? Set.of() : site.nodes().keySet();
        keys = new AnnouncedKeys(environment, store);
        storedSecret = new StoredSecret(store, options.hasStoreLease());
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

    /** Removes what would admit strangers after a roll-back. Call it when the transport has started. */
    public void start() {
        if (isUsed && hasDisk) { // on any store, because voters or a second site may be added later
            try {
                OldPeersFile.writeEmpty(directory);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "node " + self + " cannot use its data directory: " + IoErrors.reason(e), e);
            }
        }
        if (isUsed) {
            storedSecret.deleteInBackground(environment);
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
        members.forEach(keys::learn);
    }

    /**
     * Prepares a question to another process that is announced with this id. That one reports a duplicate only if this
     * one can write to the store, so this one announces its key as a tool does. The result never fails.
     */
    public CompletableFuture<?> meetRival(Member rival) {
        keys.learn(rival);
        String own = fingerprint;
        return own == null || !rivalsProveAccess
                ? CompletableFuture.completedFuture(null)
                : keys.announceTool(own).exceptionally(failure -> false); // the question is answered without it, too
    }

    @Override
    public SecretUse secretUse() {
        return secretUse;
    }

    @Override
    public boolean announcesKeys() {
        return !hasVoters;
    }

    @Override
    public void ownKey(String own) {
        fingerprint = own;
    }

    @Override
    public boolean knows(String key) {
        return !keys.ownersOf(key).isEmpty();
    }

    @Override
    public CompletableFuture<Boolean> isAnnounced(NodeId node, String key) {
        if (node.equals(self) && rivalsProveAccess && !keys.ownersOf(key).contains(self)) {
            return keys.await(AnnouncedKeys.ANY_TOOL, key);
        }
        // A second process with this id is not announced while the first one runs, so there is nothing to wait for.
        return announcesKeys() && !node.equals(self) && !otherSite.contains(node)
                ? keys.await(node, key)
                : CompletableFuture.completedFuture(keys.ownersOf(key).contains(node));
    }

    /** Stops its timer. The known keys stay trusted until the transport is closed. */
    public void close() {
        storedSecret.close();
    }
}
