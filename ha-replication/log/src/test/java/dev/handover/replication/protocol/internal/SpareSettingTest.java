package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static dev.handover.replication.protocol.internal.SpareBench.THREE;
import static dev.handover.replication.protocol.internal.SpareBench.acknowledge;
import static dev.handover.replication.protocol.internal.SpareBench.commit;
import static dev.handover.replication.protocol.internal.SpareBench.leader;
import static dev.handover.replication.protocol.internal.SpareBench.member;
import static dev.handover.replication.protocol.internal.SpareBench.proposals;
import static dev.handover.replication.protocol.internal.SpareBench.spared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.SpareSetting.Wish;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Turning the spare member on and off (R28). */
class SpareSettingTest {
    private static final UUID OLD = UUID.fromString("11111111-2222-4333-8444-555555555555");
    private static final UUID NEW = UUID.fromString("11111111-2222-8333-8444-555555555555");

    /** Returns A, which wants a spare member, leads epoch 6 and has none. */
    private static CoreBench wanting(ReplicaId... inSync) {
        return leader(configuration(5, A, inSync));
    }

    private static void reports(CoreBench bench, ReplicaId... followers) {
        for (ReplicaId follower : followers) {
            bench.receive(follower, new Message.WantsSpare(6));
            bench.acknowledge(follower);
        }
    }

    private static SpareSetting setting(Wish wish) {
        SpareSetting setting = new SpareSetting();
        setting.set(wish);
        return setting;
    }

    @Test
    void shouldTurnItOnWhenEveryFollowerHasReported() {
        CoreBench bench = wanting(A, B, C);
        reports(bench, B);
        assertThat(proposals(bench)).as("C may have another setting").isEmpty();
        reports(bench, C);
        assertThat(bench.grantCas().commitsWithoutOne()).isTrue();
    }

    @Test
    void shouldCommitWithAllMembersUntilTheStoreHasConfirmed() {
        CoreBench bench = wanting(A, B, C);
        reports(bench, B, C);
        commit(bench, B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        bench.grantCas();
        bench.persist();
        bench.acknowledge(B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
    }

    @Test
    void shouldNotCountAReportOfAnEarlierConnectionOrEpoch() {
        CoreBench bench = wanting(A, B, C);
        reports(bench, B);
        bench.connect(B);
        bench.receive(B, new Message.WantsSpare(5));
        reports(bench, C);
        assertThat(proposals(bench)).isEmpty();
    }

    @Test
    void shouldNotTurnItOnWhileItIsHeld() {
        CoreBench bench = wanting(A, B, C);
        bench.step(new Event.HoldFeatureLevel(true));
        reports(bench, B, C);
        bench.tick(10);
        assertThat(proposals(bench)).isEmpty();
        bench.step(new Event.HoldFeatureLevel(false));
        bench.tick(10);
        assertThat(proposals(bench).get(0).spare()).isOne();
    }

    @Test
    void shouldTurnItOnWithTheThirdMemberAndNotBefore() {
        CoreBench bench = wanting(A, B);
        reports(bench, B);
        assertThat(proposals(bench)).isEmpty();
        bench.connect(C);
        bench.receive(C, new Message.Join(6, LINEAGE, 2, 6, 1, false));
        reports(bench, C);
        assertThat(proposals(bench)).singleElement().matches(Configuration::commitsWithoutOne);
    }

    @Test
    void shouldTurnItOffOnlyWhenEveryMemberHoldsWhatIsCommitted() {
        CoreBench bench = leader(THREE);
        commit(bench, C);
        new CoreSettings(bench.core).spare().set(Wish.NEVER);
        bench.tick(10);
        commit(bench, C);
        assertThat(proposals(bench)).as("B would take over alone").isEmpty();
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
        acknowledge(bench, B, 3);
        assertThat(proposals(bench).get(0).spare()).isZero();
        commit(bench, C);
        assertThat(bench.core.status().commitIndex()).as("R6: in doubt").isEqualTo(3);
    }

    @Test
    void shouldReportWithEachHeartbeatUntilTheGroupHasASpareMember() {
        CoreBench bench = member(B, configuration(5, A, A, B, C), 1);
        bench.receive(A, append(5, 1, 1, 1));
        bench.receive(A, append(5, 1, 1, 1));
        bench.tick(50);
        bench.receive(A, append(5, 1, 1, 1));
        bench.step(new Event.ConfigurationSeen(stored(spared(6, A, A, B, C))));
        bench.tick(50);
        bench.receive(A, append(6, 1, 1, 1));
        assertThat(bench.sent(Message.WantsSpare.class)).hasSize(2);
    }

    @Test
    void shouldReportOnceForEachConnectionInAPair() {
        CoreBench bench = member(B, configuration(5, A, A, B), 1);
        bench.receive(A, append(5, 1, 1, 1));
        bench.tick(50);
        bench.receive(A, append(5, 1, 1, 1));
        assertThat(bench.sent(Message.WantsSpare.class)).hasSize(1);
        bench.connect(A);
        bench.receive(A, append(5, 1, 1, 1));
        assertThat(bench.sent(Message.WantsSpare.class)).hasSize(2);
    }

    @Test
    void shouldNotReportWhatItDoesNotWant() {
        CoreBench bench = member(B, configuration(5, A, A, B, C), 1);
        new CoreSettings(bench.core).spare().set(Wish.IN_NEW_GROUPS);
        bench.receive(A, append(5, 1, 1, 1));
        assertThat(bench.sent(Message.WantsSpare.class)).isEmpty();
    }

    @Test
    void shouldWantItByDefaultOnlyInGroupsThatWereCreatedWithIt() {
        assertThat(setting(Wish.IN_NEW_GROUPS).lineageOfNewGroup(OLD)).isEqualTo(NEW);
        assertThat(setting(Wish.NEVER).lineageOfNewGroup(OLD)).isEqualTo(OLD);
        assertThat(setting(Wish.IN_NEW_GROUPS).isWanted(NEW)).isTrue();
        assertThat(setting(Wish.IN_NEW_GROUPS).isWanted(OLD)).isFalse();
        assertThat(setting(Wish.ALWAYS).isWanted(OLD)).isTrue();
        assertThat(setting(Wish.NEVER).isWanted(NEW)).isFalse();
        assertThat(new SpareSetting().isWanted(NEW)).isFalse();
    }

    @Test
    void shouldKeepTheDefaultOfAGroupInItsNextHistory() {
        assertThat(SpareSetting.lineageAfter(NEW, OLD)).isEqualTo(NEW);
        assertThat(SpareSetting.lineageAfter(OLD, OLD)).isEqualTo(OLD);
        assertThat(SpareSetting.lineageAfter(null, OLD)).isEqualTo(OLD);
    }
}
