package dev.handover.netty;

import dev.handover.HouseRules;
import dev.handover.Tier;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link HouseRules#checkLinksNothing}. */
@Tag(Tier.SLOW)
class TakeOverPathTest {
    private static final Map<String, List<String>> PATH = Map.of(
            "dev.handover.netty.GuardedListener", List.of("disconnected", "refused"),
            "dev.handover.replication.internal.transfer.SnapshotExchange", List.of("disconnected"),
            "dev.handover.replication.internal.node.Peers", List.of("disconnected", "refused"),
            "dev.handover.replication.internal.node.Peers$News", List.of("run"),
            "dev.handover.replication.internal.replica.ReplicaDriver", List.of("disconnected"),
            "dev.handover.replication.internal.store.ConfigurationStoreClient", List.of("compareAndSet", "known"),
            "dev.handover.replication.internal.store.ConfigurationStoreClient$Answer", List.of("accept", "compared"),
            "dev.handover.replication.protocol.internal.Preference",
                    List.of("candidateWait", "isUnwell", "isCutOff", "reachesAny"),
            "dev.handover.replication.protocol.internal.PeerEvents", List.of("disconnected", "refused"),
            "dev.handover.replication.protocol.internal.FailoverCandidate",
                    List.of("suspectLeader", "consider", "mustWaitForOthers"));

    /** At both ends of it: before anybody suspects, and until the first answer. */
    private static final Map<String, List<String>> ENDS = Map.ofEntries(
            Map.entry("dev.handover.netty.Hub", List.of("ended", "lost", "refused")),
            Map.entry("dev.handover.netty.Peer", List.of("lost")),
            Map.entry(
                    "dev.handover.netty.Dial",
                    List.of("beginAfterLoss", "refused", "failed", "pauseAfter", "pauseFor")),
            Map.entry("dev.handover.replication.internal.state.GroupApplier", List.of("apply", "give")),
            Map.entry("dev.handover.replication.internal.state.BatchAnswers", List.of("addAnswer", "addReply", "send")),
            Map.entry("dev.handover.replication.internal.state.CommandRunner", List.of("apply")),
            Map.entry("dev.handover.replication.internal.state.GroupApplier$Task", List.of("run")),
            Map.entry("dev.handover.replication.internal.replica.Replica", List.of("reply")),
            Map.entry("dev.handover.replication.internal.requests.Requests", List.of("received")),
            Map.entry("dev.handover.replication.internal.requests.ReplySender", List.of("send", "disconnected")),
            Map.entry("dev.handover.replication.internal.calls.PayloadPool", List.of("place", "next")),
            Map.entry(
                    "dev.handover.replication.internal.requests.PendingAnswers",
                    List.of("forwarded", "drainTo", "refuse", "answer", "originOf", "flush")));

    /** In the voters, and when a new leader answers its first command. */
    private static final Map<String, List<String>> FIRST_TIMES = Map.of(
            "dev.handover.replication.voters.internal.Switchboard", List.of("left"),
            "dev.handover.replication.voters.internal.VoterMembers", List.of("disconnected"),
            "dev.handover.replication.register.internal.RegisterGroups", List.of("compareAndSet"),
            "dev.handover.replication.internal.state.RoleCallbacks",
                    List.of("leadership", "callOnLeaderIfDue", "callRoleListener"),
            "dev.handover.replication.protocol.internal.Beats", List.of("wakes"),
            "dev.handover.replication.internal.replica.ApplierFeedback", List.of("applied"),
            "dev.handover.replication.internal.requests.Requests", List.of("answered"));

    @Test
    void shouldHaveNoLambdaInWhatOnlyAFailoverMayRun() {
        HouseRules.checkLinksNothing(HouseRules.productionClasses(), FIRST_TIMES);
    }

    @Test
    void shouldHaveNoLambdaInIt() {
        HouseRules.checkLinksNothing(HouseRules.productionClasses(), PATH);
    }

    @Test
    void shouldHaveNoLambdaAtItsEnds() {
        HouseRules.checkLinksNothing(HouseRules.productionClasses(), ENDS);
    }
}
