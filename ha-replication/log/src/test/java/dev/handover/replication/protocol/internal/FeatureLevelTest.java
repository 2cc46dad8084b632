package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** R20: what is written at a level is written only when everybody can read it. */
class FeatureLevelTest {
    private static final ProtocolOptions NEW = ProtocolOptions.defaults();
    private static final ProtocolOptions OLD = TestOptions.withFeatureLevel(NEW, FeatureLevels.FIRST);

    @Test
    void shouldRaiseTheLevelOnceTheOtherMemberHasSaidThatItCanReadIt() {
        CoreBench bench = leaderOfTwo();
        assertThat(bench.all(Effect.CompareAndSet.class))
                .as("B has said nothing")
                .isEmpty();
        bench.receive(B, new Message.Supports(bench.core.status().epoch(), 2));
        Configuration raised = bench.grantCas();
        assertThat(raised.featureLevel()).isEqualTo(2);
        assertThat(raised.inSync()).containsExactly(A, B);
        assertThat(raised.epoch()).isEqualTo(3);
    }

    @Test
    void shouldNotRaiseTheLevelWhileALearnerCannotReadIt() {
        CoreBench bench = leaderOfTwo();
        bench.connect(C);
        bench.receive(C, new Message.Join(2, LINEAGE, 0, 0, 1, false));
        bench.receive(B, new Message.Supports(bench.core.status().epoch(), 2));
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldRaiseTheLevelOnlyWhenItIsNotHeldAnyMore() {
        CoreBench bench = leaderOfTwo();
        bench.step(new Event.HoldFeatureLevel(true));
        bench.receive(B, new Message.Supports(bench.core.status().epoch(), 2));
        bench.tick(60);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        bench.step(new Event.HoldFeatureLevel(false));
        bench.receive(B, new Message.Supports(bench.core.status().epoch(), 2));
        bench.tick(60);
        assertThat(bench.grantCas().featureLevel()).isEqualTo(2);
    }

    @Test
    void shouldForgetWhatAMemberSupportedWhenItsProcessMayBeAnother() {
        CoreBench bench = leaderOfTwo();
        bench.connect(C);
        bench.receive(C, new Message.Join(2, LINEAGE, 0, 0, 1, false)); // holds the group back
        bench.receive(B, new Message.Supports(bench.core.status().epoch(), 2));
        bench.step(new Event.PeerDisconnected(B.node()));
        bench.connect(B);
        bench.step(new Event.PeerDisconnected(C.node()));
        bench.tick(10);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldNotTakeInAReplicaThatCannotReadTheGroupsLevel() {
        CoreBench bench = CoreBench.leaderAlone(NEW);
        assertThat(bench.core.status().configuration().featureLevel())
                .as("a new group begins with the newest")
                .isEqualTo(FeatureLevels.NEWEST);
        bench.connect(B);
        bench.receive(B, new Message.Join(1, new UUID(0, 0), 0, 0, 1, false));
        bench.tick(60);
        assertThat(bench.sent(Message.Append.class)).isEmpty();
        bench.receive(B, new Message.Join(1, new UUID(0, 0), 0, 0, 2, false));
        assertThat(bench.sent(Message.Append.class)).isNotEmpty();
    }

    @Test
    void shouldTellTheLeaderWhatItSupportsWhileTheGroupIsBelow() {
        CoreBench bench = CoreBench.member(B, configuration(1, A, A, B), 3);
        bench.connect(A);
        bench.receive(A, append(1, 3, 1, 2));
        assertThat(bench.sent(Message.Supports.class)).containsExactly(new Message.Supports(1, 2));
        bench.step(new Event.ConfigurationSeen(stored(atLevel(2, 2, A, A, B))));
        bench.persist();
        bench.forget();
        bench.receive(A, append(2, 3, 1, 2));
        assertThat(bench.sent(Message.Supports.class)).isEmpty();
    }

    @Test
    void shouldRefuseToStartInAGroupThatWritesWhatItCannotRead() {
        CoreBench bench = new CoreBench(B, RecoveredReplica.empty(), OLD);
        bench.boot(stored(atLevel(7, 2, A, A)));
        assertThat(bench.core.status().role()).isEqualTo(Role.FAULTED);
        assertThat(bench.last(Effect.Faulted.class).reason())
                .contains("feature level 2", "supports levels up to 1", "never lowered");
    }

    @Test
    void shouldWriteWhyAnEpochBeganIntoItsBarrierAtLevelTwoOnly() {
        assertThat(barrierAfterTakeOver(1).payload()).isEmpty();
        assertThat(new String(barrierAfterTakeOver(2).payload(), StandardCharsets.US_ASCII))
                .isEqualTo("take-over from " + A);
    }

    @Test
    void shouldRefuseALevelThatThisReleaseDoesNotKnow() {
        assertThatThrownBy(() -> TestOptions.withFeatureLevel(NEW, 99))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("featureLevel 99 is above " + FeatureLevels.HIGHEST);
    }

    @Test
    void shouldRiseToLevelFourOnlyOnRequestAndAfterAskingTheOthers() {
        CoreBench bench = leaderOfTwo(2);
        bench.tick(60);
        assertThat(bench.sent(Message.Supports.class)).isEmpty();

        assertThat(bench.core.step(new Event.RequestFeatureLevel()))
                .containsExactly(new Effect.Send(B.node(), new Message.Supports(2, 6)));
        bench.receive(B, new Message.Supports(2, 4));

        assertThat(bench.grantCas().featureLevel()).isEqualTo(4);
    }

    @Test
    void shouldKeepSkippedEntriesWhenItRisesToLevelFour() {
        CoreBench bench = leaderOfTwo(3);
        bench.receive(B, new Message.Supports(2, 4));
        assertThat(bench.grantCas().featureLevel()).isEqualTo(5);
    }

    @Test
    void shouldLetARequestExpireThatALearnerOfPreview3HasHeldBack() {
        CoreBench bench = leaderOfTwo(2);
        bench.connect(C);
        bench.receive(C, new Message.Join(2, LINEAGE, 0, 0, 3, false));
        bench.receive(B, new Message.Supports(2, 4));
        for (int i = 0; i < 10; i++) {
            bench.tick(60);
            bench.receive(B, new Message.Ack(2, 4, 0));
        }
        bench.step(new Event.PeerDisconnected(C.node()));
        bench.tick(10);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();

        bench.receive(B, new Message.Supports(2, 4));
        assertThat(bench.grantCas().featureLevel()).isEqualTo(4);
    }

    @Test
    void shouldNotRiseToLevelFourWhileAnOlderNodeRunsOnEitherSite() {
        CoreBench bench = leaderOfTwo(2);
        bench.core.step(new Event.AnnouncedLevel(3));
        bench.receive(B, new Message.Supports(2, 4));
        bench.core.step(new Event.AnnouncedLevel(5));
        bench.core.step(new Event.OtherSiteOlder(true));
        bench.receive(B, new Message.Supports(2, 4));
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldAnswerTheQuestionForLevelFourOfItsLeaderOnly() {
        CoreBench bench = CoreBench.member(B, atLevel(1, 2, A, A, B, C), 3);
        bench.connect(A);
        bench.connect(C);
        bench.receive(A, append(1, 3, 1, 2));
        bench.receive(C, new Message.Supports(1, 4));
        assertThat(bench.sent(Message.Supports.class)).isEmpty();
        bench.receive(A, new Message.Supports(1, 4));
        assertThat(bench.sent(Message.Supports.class)).containsExactly(new Message.Supports(1, 6));
    }

    @Test
    void shouldKeepSkippedEntriesAndSharedStateApart() {
        assertThat(IntStream.rangeClosed(1, 5).filter(FeatureLevels::hasSkippedEntries))
                .containsExactly(3, 5);
        assertThat(IntStream.rangeClosed(1, 5).map(FeatureLevels::withSkippedEntries))
                .containsExactly(3, 3, 3, 5, 5);
        assertThat(IntStream.rangeClosed(1, 5).map(FeatureLevels::readable)).containsExactly(1, 3, 3, 5, 5);
        assertThat(IntStream.rangeClosed(1, 5).map(level -> FeatureLevels.combine(level, 4)))
                .containsExactly(4, 4, 5, 4, 5);
    }

    private static LogEntry barrierAfterTakeOver(int level) {
        CoreBench bench = CoreBench.member(B, atLevel(1, level, A, A, B), 3);
        bench.connect(A);
        bench.receive(A, append(1, 3, 1, 2));
        bench.step(new Event.PeerDisconnected(A.node()));
        bench.step(new Event.PeerRefused(A.node()));
        bench.grantCas();
        return bench.last(Effect.WriteEntries.class).entries().get(0);
    }

    private static Configuration atLevel(long epoch, int level, ReplicaId leader, ReplicaId... inSync) {
        return new Configuration(
                LINEAGE, epoch, leader, List.of(inSync), 1, level, new UUID(9, epoch), "test", 0, List.of(), 0);
    }

    private static CoreBench leaderOfTwo() {
        return leaderOfTwo(1);
    }

    /** A leads with B since epoch 2, and serves. */
    private static CoreBench leaderOfTwo(int level) {
        CoreBench bench = CoreBench.member(A, atLevel(1, level, C, A, B, C), 3);
        bench.connect(B);
        bench.connect(C);
        bench.receive(C, append(1, 3, 1, 2));
        bench.step(new Event.PeerDisconnected(C.node()));
        bench.step(new Event.PeerRefused(C.node()));
        bench.grantCas();
        bench.persist();
        bench.receive(B, new Message.Ack(2, 4, 0));
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
        bench.forget();
        return bench;
    }
}
