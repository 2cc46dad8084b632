package dev.handover.netty;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.replication.transport.internal.PeerTrust;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A node's trust, whose store is a map from fingerprints to nodes. */
final class Trust implements PeerTrust {
    static final String SECRET = "s".repeat(32);

    /** Null for a voter. */
    private final Map<String, NodeId> store;

    volatile boolean writes = true;
    /** Completes when the store has been read. */
    volatile CompletableFuture<?> read = CompletableFuture.completedFuture(null);

    private NodeId self;

    Trust(Map<String, NodeId> store) {
        this.store = store;
    }

    static Trust ofVoter() {
        return new Trust(null);
    }

    Node start(String id, NettyTransport.Builder settings) throws IOException {
        return start(
                id,
                settings.handshakeTimeout(Await.LIMIT)
                        .rejectedRedial(Duration.ofMillis(50))
                        .closeTimeout(Duration.ofMillis(50))
                        .build());
    }

    Node start(String id, NettyTransport transport) throws IOException {
        Node node = new Node(id, transport);
        self = node.id;
        node.transport.requireSecret(this);
        node.transport.start(node.id, node);
        return node;
    }

    @Override
    public SecretUse secretUse() {
        return store == null ? SecretUse.REQUIRED : SecretUse.NONE;
    }

    @Override
    public boolean announcesKeys() {
        return store != null;
    }

    @Override
    public void ownKey(String fingerprint) {
        if (store != null && writes) {
            store.put(fingerprint, self);
        }
    }

    @Override
    public boolean knows(String fingerprint) {
        return store != null && store.containsKey(fingerprint);
    }

    @Override
    public CompletableFuture<Boolean> isAnnounced(NodeId node, String fingerprint) {
        return read.thenApply(done -> store != null && node.equals(store.get(fingerprint)));
    }
}
