package dev.handover.jobs.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.TransferRefusedException;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.event.HaEvent.TransferStep;
import dev.handover.leadership.LeadershipSource;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.runs.JobPort;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.state.NoStateMachine;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows the jobs the other instances of the cluster, as their node knows them. */
final class NodeFleet implements JobFleet {
    private final HaNode node;
    private final JobPort port;

    NodeFleet(HaNode node, JobPort port) {
        this.node = node;
        this.port = port;
    }

    static Set<String> names(List<Member> members) {
        return members.stream()
                .map(Member::node)
                .filter(id -> !id.isTool())
                .map(NodeId::value)
                .collect(Collectors.toSet());
    }

    static boolean hasMembers(List<Member> members, String group) {
        return members.stream()
                .flatMap(member -> member.logs().keySet().stream())
                .anyMatch(joined -> joined.value().equals(group));
    }

    @Override
    public String self() {
        return node.id().value();
    }

    @Override
    public String version() {
        return port.version().isEmpty() ? node.internals().colours().version() : port.version();
    }

    @Override
    public Set<String> members() {
        return names(node.members());
    }

    @Override
    public @Nullable Instant storeRestored() {
        return port.storeRestored();
    }

    @Override
    public @Nullable String whereRunHangs(String job) {
        NodeId instance = port.lingering().whereItHangs(job);
        return instance == null ? null : instance.value();
    }

    @Override
    public boolean hasMembers(String group) {
        return hasMembers(node.members(), group);
    }

    @Override
    public @Nullable String whyFixed(LeadershipSource source) {
        return source instanceof GroupLeadership group
                        && node.stateMachine(group.internals().log().group())
                                .filter(one -> one.unwrap() instanceof NoStateMachine)
                                .isEmpty()
                ? "it follows the leader of a state machine. With a name of its own, the job could move"
                : null;
    }

    @Override
    public @Nullable List<String> successors(LeadershipSource source) {
        if (!(source instanceof GroupLeadership group)) {
            return null;
        }
        Configuration configuration = group.internals().log().status().configuration();
        Map<NodeId, Integer> ranks = node.leaderRanks(group.internals().log().group());
        boolean needsFavour =
                !node.internals().colours().isEmpty() || LeaderRanks.isFavoured(ranks.getOrDefault(node.id(), 0));
        return node.members().stream()
                .filter(member -> !member.attributes().containsKey(MemberAttributes.DRAINING))
                .map(Member::node)
                .filter(node.internals().connected()::contains)
                .filter(other -> !needsFavour || LeaderRanks.isFavoured(ranks.getOrDefault(other, 0)))
                .filter(other -> configuration != null
                        && configuration.inSync().stream()
                                .anyMatch(replica -> replica.node().equals(other)))
                .map(NodeId::value)
                .toList();
    }

    @Override
    public int rank(LeadershipSource source, String instance) {
        return node.leaderRanks(((GroupLeadership) source).internals().log().group())
                .getOrDefault(NodeId.of(instance), 0);
    }

    @Override
    public CompletableFuture<?> transfer(LeadershipSource source, String successor) {
        ReplicatedLog log = ((GroupLeadership) source).internals().log();
        return log.transferTo(NodeId.of(successor))
                .thenAcceptAsync(
                        result -> {
                            if (result.outcome() == TransferStep.GIVEN_UP) {
                                throw new TransferRefusedException(
                                        log.group() + " was not transferred: " + result.detail());
                            }
                            avoidUntilLeading(log);
                        },
                        node.internals().environment().timers());
    }

    /** The rank returns with the leadership. Otherwise it would cause a transfer in the middle of a run. */
    private void avoidUntilLeading(ReplicatedLog log) {
        port.avoid(log.group(), true);
        CompletableFuture<Void> leads = new CompletableFuture<>();
        Registration watch = log.onStatus(status -> {
            if (log.status().role().leads()) {
                leads.complete(null);
            }
        });
        leads.thenRunAsync(
                () -> {
                    watch.close();
                    port.avoid(log.group(), false);
                },
                node.internals().environment().timers());
    }
}
