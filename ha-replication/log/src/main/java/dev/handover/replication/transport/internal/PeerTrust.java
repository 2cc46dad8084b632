package dev.handover.replication.transport.internal;

import dev.handover.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tells a transport which processes belong to the cluster. Each process makes a key for TLS. A peer is trusted if that
 * key is announced in the configuration store, or certified with the secret that the operator has set.
 *
 * <p>No method blocks. Any thread.
 */
public interface PeerTrust extends Supplier<List<byte[]>> {
    /** The part that the operator's secret has, unless the transport has certificates. */
    enum SecretUse {
        /** It is ignored, because a copy of the database may come with the same secret. */
        NONE,
        /** It is used if it is set. */
        OPTIONAL,
        /** It may be missing on loopback. No peer is admitted then. */
        BEYOND_LOOPBACK,
        REQUIRED
    }

    SecretUse secretUse();

    /** Returns whether keys are announced in the configuration store. */
    boolean announcesKeys();

    /** Takes the fingerprint of this process's key, before the transport listens. Not called with certificates. */
    void ownKey(String fingerprint);

    /** Returns whether a key is already known to be announced, by any process. */
    boolean knows(String fingerprint);

    /** Completes within a few seconds with whether this node has announced the key. Never fails. */
    CompletableFuture<Boolean> isAnnounced(NodeId node, String fingerprint);

    /** Returns nothing. A trust is a supplier only because users' transports override {@code requireSecret}. */
    @Override
    default List<byte[]> get() {
        return List.of();
    }
}
