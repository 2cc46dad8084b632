package dev.handover.replication.internal.slowness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.slowness.Slowness.Part;
import dev.handover.replication.internal.slowness.SlownessJudge.Finding;
import dev.handover.replication.protocol.FollowerStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which groups a slow node gives away, when, and to which node. */
class SlowTransfersTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final UUID LOG = new UUID(1, 1);
    private static final Finding DISK = new Finding(Part.DISK, "", Set.of(B, C));
    private static final List<FollowerStatus> BOTH = List.of(follower(B, 10_000), follower(C, 10_000));
    private static final Map<NodeId, Integer> EVEN = Map.of(A, -20_000);

    private final SlowTransfers transfers = new SlowTransfers();

    private static FollowerStatus follower(NodeId node, long durableIndex) {
        return new FollowerStatus(new ReplicaId(node, LOG), true, true, durableIndex, 0, false);
    }

    private static Configuration configuration(long epoch, String why) {
        ReplicaId b = new ReplicaId(B, LOG);
        return new Configuration(
                LOG, epoch, b, List.of(b), 1, 1, LOG, "transfer from " + new ReplicaId(A, LOG) + why, 0, List.of(), 0);
    }

    private boolean mayMoveAfter(long seconds) {
        transfers.age(TimeUnit.SECONDS.toNanos(seconds));
        return transfers.mayMove(GROUP);
    }

    @Test
    void shouldChooseOnlyAFollowerThatIsFasterFitAndCaughtUp() {
        assertThat(transfers.target(A, DISK, BOTH, Set.of(B), EVEN)).isEqualTo(C);
        assertThat(transfers.target(A, new Finding(Part.DISK, "", Set.of(C)), BOTH, Set.of(), EVEN))
                .isEqualTo(C);
        for (FollowerStatus unfit : List.of(
                follower(B, 5_000),
                new FollowerStatus(new ReplicaId(B, LOG), false, true, 10_000, 0, false),
                new FollowerStatus(new ReplicaId(B, LOG), true, false, 10_000, 0, false))) {
            assertThat(transfers.target(A, DISK, List.of(unfit, BOTH.get(1)), Set.of(), EVEN))
                    .isEqualTo(C);
        }
        assertThat(transfers.target(A, DISK, BOTH, Set.of(B, C), EVEN)).isNull();
    }

    @Test
    void shouldChooseAStandbyOnlyIfNoMemberIsFit() {
        List<FollowerStatus> followers =
                List.of(new FollowerStatus(new ReplicaId(B, LOG), false, true, 10_000, 0, true), follower(C, 10_000));

        assertThat(transfers.target(A, DISK, followers, Set.of(), EVEN)).isEqualTo(C);
        assertThat(transfers.target(A, DISK, followers, Set.of(C), EVEN)).isEqualTo(B);
    }

    @Test
    void shouldPreferTheHigherRankAndOtherwiseTakeTurns() {
        assertThat(transfers.target(A, DISK, BOTH, Set.of(), Map.of(A, -20_000, C, 1)))
                .isEqualTo(C);
        assertThat(transfers.target(A, DISK, BOTH, Set.of(), EVEN)).isEqualTo(B);
        transfers.begun(GROUP);
        assertThat(transfers.target(A, DISK, BOTH, Set.of(), EVEN)).isEqualTo(C);
    }

    @Test
    void shouldOutweighPriorityAndZoneButNotDrainingOrTheLiveColour() {
        List<Member> members = List.of(
                member(A, Map.of("priority", "1000", "zone", "x", "preferred-zone", "x")),
                member(B, Map.of("priority", "1000", "draining", "true")),
                member(C, Map.of("priority", "-1000")));
        Map<NodeId, Integer> ranks = LeaderRanks.of(members, GROUP, Set.of(), A::equals);
        assertThat(transfers.target(A, DISK, BOTH, Set.of(), ranks)).isEqualTo(C);
        assertThat(transfers.target(A, DISK, BOTH, Set.of(C), ranks)).isNull();
        assertThat(transfers.target(A, DISK, BOTH, Set.of(), LeaderRanks.of(members, GROUP, Set.of(A), A::equals)))
                .isNull();
    }

    private static Member member(NodeId node, Map<String, String> attributes) {
        return new Member(node, "host", 1, 1, 1, Map.of(), new TreeMap<>(attributes));
    }

    @Test
    void shouldCountOnlyTheDiskInAGroupOfTwo() {
        List<FollowerStatus> one = BOTH.subList(0, 1);
        for (Part part : Part.values()) {
            Finding finding = new Finding(part, "", Set.of(B, C));
            assertThat(transfers.target(A, finding, one, Set.of(), EVEN)).isEqualTo(part == Part.DISK ? B : null);
            assertThat(transfers.target(A, finding, BOTH, Set.of(), EVEN)).isEqualTo(B);
        }
    }

    @Test
    void shouldWaitTenMinutesAfterAnySlowLeaderHasHandedOver() {
        transfers.configured(GROUP, configuration(2, ": the own disk stands still"), 0);
        assertThat(mayMoveAfter(0)).isTrue();
        for (Part part : Part.values()) {
            transfers.configured(GROUP, configuration(3, ": the own " + new Slowness(part).explained()), 0);
            assertThat(mayMoveAfter(599)).isFalse();
            assertThat(mayMoveAfter(600)).isTrue();
        }
    }

    @Test
    void shouldTryAgainSoonAfterAFailure() {
        transfers.begun(GROUP);
        assertThat(mayMoveAfter(0)).isFalse();
        transfers.ended(GROUP, null, 0);
        assertThat(mayMoveAfter(4)).isFalse();
        assertThat(mayMoveAfter(5)).isTrue();
    }

    @Test
    void shouldLetOneNodeHandOverAtATime() {
        assertThat(SlowTransfers.hasTurn(B, false, Set.of())).isTrue();
        assertThat(SlowTransfers.hasTurn(A, false, Set.of(B))).isFalse();
        assertThat(SlowTransfers.hasTurn(A, true, Set.of(B))).isTrue();
        assertThat(SlowTransfers.hasTurn(B, true, Set.of(A))).isFalse();
    }
}
