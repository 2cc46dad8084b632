package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.transport.internal.PeerTrust;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The peers that an operator's tool trusts: those with its secret, and the announced nodes. Any thread. */
public final class ToolTrust implements PeerTrust {
    private final Map<NodeId, Member> members = new ConcurrentHashMap<>();
    private volatile boolean announcesKeys;
    private volatile @Nullable String fingerprint;

    /**
     * Takes the announced nodes, and announces the key of this run. Call it after the transport's start, and dial when
     * the result is complete.
     */
    public CompletableFuture<?> join(Environment environment, ConfigurationStore store, List<Member> announced) {
        announced.forEach(member -> members.put(member.node(), member));
        announcesKeys = store.voterStatus().isEmpty();
        String own = fingerprint;
        return own != null && announced.stream().anyMatch(member -> keyOf(member.node()) != null)
                ? new AnnouncedKeys(environment, store).announceTool(own)
                : CompletableFuture.completedFuture(null);
    }

    private @Nullable String keyOf(NodeId node) {
        Member member = members.get(node);
        return member == null ? null : member.attributes().get(AnnouncedKeys.ATTRIBUTE);
    }

    @Override
    public SecretUse secretUse() {
        return SecretUse.OPTIONAL;
    }

    @Override
    public boolean announcesKeys() {
        return announcesKeys;
    }

    @Override
    public void ownKey(String own) {
        fingerprint = own;
    }

    @Override
    public boolean knows(String key) {
        return false; // no node dials a tool
    }

    @Override
    public CompletableFuture<Boolean> isAnnounced(NodeId node, String key) {
        return CompletableFuture.completedFuture(key.equals(keyOf(node)));
    }
}
