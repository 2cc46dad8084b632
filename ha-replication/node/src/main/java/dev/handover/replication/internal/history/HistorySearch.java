package dev.handover.replication.internal.history;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other nodes that have a history of a group which the configuration store does not know (R12). Such a node
 * may still serve, so the group must not begin again. Any thread.
 */
public final class HistorySearch {
    private static final long MEMBERS_SECONDS = 2;

    private final Environment environment;
    private final NodeId self;
    private final Transport transport;
    private final ConfigurationStore store;
    private final Collection<Hello> connected;
    private final Predicate<NodeId> hasEnded;
    private final CompletableFuture<Boolean> hasMembers = new CompletableFuture<>();
    /** The questions in progress. Groups that begin together share them. */
    private final Map<NodeId, CompletableFuture<Optional<Hello>>> asked = new ConcurrentHashMap<>();

    private volatile List<Member> members = List.of();

    /**
     * Creates the search.
     *
     * @param connected a live view of the greetings of the connected nodes
     * @param hasEnded whether the process of a node has certainly ended
     */
    public HistorySearch(
            Environment environment,
            NodeId self,
            Transport transport,
            ConfigurationStore store,
            Collection<Hello> connected,
            Predicate<NodeId> hasEnded) {
        this.environment = environment;
        this.self = self;
        this.transport = transport;
        this.store = store;
        this.connected = connected;
        this.hasEnded = hasEnded;
    }

    public void members(List<Member> announced) {
        members = announced;
        hasMembers.complete(true);
    }

    /** Completes with the connected or announced nodes that have, or may have, a history of the group. */
    public CompletableFuture<SortedSet<NodeId>> holders(GroupId group) {
        return hasMembers.isDone()
                ? search(group)
                : environment
                        .timers()
                        .orTimeout(hasMembers.copy(), MEMBERS_SECONDS, TimeUnit.SECONDS)
                        .thenCompose(known -> search(group));
    }

    private CompletableFuture<SortedSet<NodeId>> search(GroupId group) {
        Map<NodeId, Member> announced = new TreeMap<>();
        members.forEach(member -> announced.put(member.node(), member));
        announced.remove(self);
        Map<NodeId, CompletableFuture<Boolean>> answers = new TreeMap<>();
        for (Hello hello : connected) {
            if (lineage(hello, group) != null) { // the node may have left the group since this greeting
                Member member = announced.get(hello.node());
                answers.put(
                        hello.node(),
                        member == null ? CompletableFuture.completedFuture(true) : ask(member, group, true));
            }
        }
        List<Member> joined = announced.values().stream()
                .filter(member -> member.logs().containsKey(group) && !answers.containsKey(member.node()))
                .toList();
        if (!joined.isEmpty()) {
            CompletableFuture<Optional<Map<ReplicaId, Long>>> boots = boots(group);
            joined.forEach(member -> answers.put(member.node(), boots.thenCompose(all -> holds(member, group, all))));
        }
        return CompletableFuture.allOf(answers.values().toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> {
                    SortedSet<NodeId> holders = new TreeSet<>();
                    answers.forEach((node, holds) -> {
                        if (environment.join(holds)) {
                            holders.add(node);
                        }
                    });
                    return holders;
                });
    }

    private CompletableFuture<Optional<Map<ReplicaId, Long>>> boots(GroupId group) {
        try {
            return store.bootCounters(group).thenApply(Optional::of);
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(Optional.empty()); // only the answers of the nodes count then
        }
    }

    /**
     * A log at its first start has no history. A replica that has recorded its start in this store does not serve
     * without a configuration from it. Any other one may serve, even if it does not answer.
     */
    private CompletableFuture<Boolean> holds(Member member, GroupId group, Optional<Map<ReplicaId, Long>> boots) {
        UUID log = member.logs().get(group);
        Long boot = log == null
                ? null
                : boots.map(all -> all.get(new ReplicaId(member.node(), log))).orElse(null);
        return boot != null && boot == 1
                ? CompletableFuture.completedFuture(false)
                : ask(member, group, boots.isPresent() && boot == null);
    }

    private CompletableFuture<Boolean> ask(Member member, GroupId group, boolean ifSilent) {
        NodeId node = member.node();
        CompletableFuture<Optional<Hello>> answer;
        try {
            answer = asked.computeIfAbsent(
                    node,
                    key -> transport.greetingAt(key, InetSocketAddress.createUnresolved(member.host(), member.port())));
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(ifSilent && !hasEnded.test(node));
        }
        CompletableFuture<Optional<Hello>> shared = answer;
        return shared.thenApply(hello -> {
            asked.remove(node, shared);
            return hello.map(present -> lineage(present, group) != null).orElse(ifSilent && !hasEnded.test(node));
        });
    }

    private static @Nullable UUID lineage(Hello hello, GroupId group) {
        Hello.GroupIdentity identity = hello.groups().get(group);
        return identity == null ? null : identity.lineage();
    }
}
