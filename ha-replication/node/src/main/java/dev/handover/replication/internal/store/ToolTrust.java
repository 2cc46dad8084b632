package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.transport.internal.PeerTrust;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The peers that an operator's tool trusts: those with its secret, and the announced nodes. With a secret, it asks a
 * node of preview 12 only if the store announces it as one, because any process could pose as one. Any thread.
 */
public final class ToolTrust implements PeerTrust {
    private final Map<NodeId, Member> members = new ConcurrentHashMap<>();
    private volatile boolean announcesKeys;
    private volatile boolean hasSecret;
    private volatile List<byte[]> secrets = List.of();
    private volatile @Nullable String fingerprint;

    /**
     * Takes the announced nodes, announces the key of this run, and reads the secret of old nodes. Call it after the
     * transport's start, and dial when the result is complete.
     */
    public CompletableFuture<?> join(Environment environment, ConfigurationStore store, List<Member> announced) {
        announced.forEach(member -> members.put(member.node(), member));
        announcesKeys = store.voterStatus().isEmpty();
        boolean needsSecret = announced.stream()
                .anyMatch(member -> isOld(member.node())
                        && (store instanceof PolledRegisters.Holder
                                || "true".equals(member.attributes().get(MemberAttributes.DISPOSABLE))));
        CompletableFuture<?> read = needsSecret
                ? StoredSecret.read(store).thenAccept(stored -> secrets = stored)
                : CompletableFuture.completedFuture(null);
        String own = fingerprint;
        return own != null && announced.stream().anyMatch(member -> keyOf(member.node()) != null)
                ? CompletableFuture.allOf(read, new AnnouncedKeys(environment, store).announceTool(own))
                : read;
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
    public void ownKey(String own, boolean hasSecret) {
        this.hasSecret = hasSecret;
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

    @Override
    public boolean isOld(NodeId node) {
        Member member = members.get(node);
        return member != null && member.protocolVersion() < VERSION_WITH_KEYS;
    }

    @Override
    public boolean acceptsOld(NodeId node) {
        return !node.isTool() && (isOld(node) || !hasSecret && !members.containsKey(node));
    }

    @Override
    public boolean usesStoredSecret() {
        return !secrets.isEmpty();
    }

    @Override
    public List<byte[]> get() {
        return secrets;
    }
}
