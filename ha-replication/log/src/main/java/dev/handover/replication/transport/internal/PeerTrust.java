package dev.handover.replication.transport.internal;

import dev.handover.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tells a transport which processes belong to the cluster. Each process makes a key for TLS. A peer is trusted if that
 * key is announced in the configuration store, or certified with the secret that the operator has set.
 *
 * <p>An <i>old</i> node is one of preview 12. It has no key, and at most proves the stored secret that {@link #get}
 * returns. No method blocks. Any thread.
 */
public interface PeerTrust extends Supplier<List<byte[]>> {
    /** The first version of the wire protocol with keys. */
    int VERSION_WITH_KEYS = 3;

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
    void ownKey(String fingerprint, boolean hasSecret);

    /** Returns whether a key is already known to be announced, by any process. */
    boolean knows(String fingerprint);

    /** Completes within a few seconds with whether this node has announced the key. Never fails. */
    CompletableFuture<Boolean> isAnnounced(NodeId node, String fingerprint);

    /** Notes that a node has proved a trusted key. */
    default void authenticated(NodeId node) {}

    /** Returns whether a node is announced as an old one, and may be dialled without a key. */
    boolean isOld(NodeId node);

    /** Returns whether a process without a key is admitted as this node now. */
    boolean acceptsOld(NodeId node);

    /** Returns whether old nodes prove the stored secret. */
    boolean usesStoredSecret();
}
