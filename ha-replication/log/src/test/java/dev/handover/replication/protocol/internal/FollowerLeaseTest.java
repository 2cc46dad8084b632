package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases of followers (R30). */
class FollowerLeaseTest {
    private static final long PERIOD = 400 * MILLIS;
    private static final ProtocolOptions OPTIONS =
            ProtocolOptions.defaults().withLeases(new LeaseOptions(PERIOD, 0.25, true));
    private static final Configuration THREE = SpareBench.THREE.withLeaseNanos(PERIOD);

    private static <T extends Message> T last(CoreBench bench, Class<T> type) {
        List<T> sent = bench.sent(type);
        assertThat(sent).as(type.getSimpleName()).isNotEmpty();
        return sent.get(sent.size() - 1);
    }

    private static CoreBench member(ReplicaId self, ProtocolOptions options) {
        RecoveredReplica disk =
                new RecoveredReplica(LINEAGE, 5, 2, 1, List.of(new RecoveredReplica.EpochStart(1, 1)), 0);
        CoreBench bench = new CoreBench(self, disk, options);
        new CoreSettings(bench.core).spare().set(SpareSetting.Wish.ALWAYS);
        THREE.inSync().stream().filter(other -> !other.equals(self)).forEach(bench::connect);
        bench.boot(CoreBench.stored(THREE));
        return bench;
    }

    // ---- the leader

    /** Returns A, which serves with a spare member and has just asked for grants. */
    private static CoreBench leader(ProtocolOptions options) {
        CoreBench bench = SpareBench.leader(member(A, options));
        bench.tick(50);
        return bench;
    }

    /** The follower grants the last request, and asks for a lease. */
    private static void want(CoreBench leader, ReplicaId follower) {
        Message.LeaseRequest request = last(leader, Message.LeaseRequest.class);
        leader.receive(follower, new Message.LeaseGranted(request.epoch(), request.sentNanos()));
        leader.receive(follower, new Message.LeaseWanted(request.epoch(), request.sentNanos(), 7));
    }

    private static CoreBench lendingToC() {
        CoreBench bench = leader(OPTIONS);
        want(bench, C);
        return bench;
    }

    /** Appends an entry that only B acknowledges, and returns whether it is committed. */
    private static boolean commitsWithoutC(CoreBench bench) {
        bench.propose("x");
        bench.persist();
        bench.acknowledge(B);
        return bench.core.status().commitIndex() == bench.core.status().lastIndex();
    }

    private static Message.LeaseReturned answerTo(Message.LeaseRecall recall) {
        return new Message.LeaseReturned(recall.epoch(), recall.serial());
    }

    /** D8: the replica that continues a closed group knows nothing of these leases. */
    @Test
    void shouldEndADisposableGroupOnlyAfterItsLoans() {
        CoreBench bench = lendingToC();
        new CoreSettings(bench.core).needsStoreLease();
        bench.step(new Event.StoreConfirmed(LINEAGE, 0, 30_000 * MILLIS, 0, Long.MAX_VALUE, 0));
        bench.step(new Event.Applied(bench.core.status().commitIndex()));

        bench.step(new Event.Stop());
        assertThat(bench.all(Effect.Stopped.class)).isEmpty();
        assertThat(bench.core.status().servedIndex()).isZero();

        bench.receive(C, answerTo(last(bench, Message.LeaseRecall.class)));
        assertThat(bench.all(Effect.Stopped.class)).hasSize(1);
        assertThat(bench.core.status().servedIndex()).isPositive();
    }

    @Test
    void shouldLendWhatIsLeftOfItsOwnLeaseLessTheDrift() {
        CoreBench bench = leader(OPTIONS);
        bench.tick(20);
        want(bench, C);

        assertThat(last(bench, Message.LeaseLent.class)).isEqualTo(new Message.LeaseLent(7, 280 * MILLIS * 3 / 4));
    }

    @Test
    void shouldLendNothingWithoutItsOwnSettingOrAfterItsClockHasJumped() {
        CoreBench plain = leader(OPTIONS.withLeases(new LeaseOptions(PERIOD, 0.25, false)));
        CoreBench jumped = leader(OPTIONS);
        jumped.core.step(new Event.ClockTrusted(false));
        for (CoreBench bench : List.of(plain, jumped)) {
            want(bench, C);

            assertThat(bench.sent(Message.LeaseLent.class)).isEmpty();
            assertThat(commitsWithoutC(bench)).isTrue();
        }
    }

    @Test
    void shouldLendNothingOnAGrantOfAnOlderRelease() {
        CoreBench bench = CoreBench.leaderOfThree(OPTIONS);
        bench.tick(60);
        Message.LeaseRequest request = last(bench, Message.LeaseRequest.class);
        bench.receive(B, new Message.LeaseGranted(request.epoch(), request.sentNanos()));
        want(bench, C);
        assertThat(bench.core.status().lease()).isNotNull();
        assertThat(bench.sent(Message.LeaseLent.class)).isEmpty();

        want(bench, B);
        assertThat(bench.sent(Message.LeaseLent.class)).hasSize(1);
    }

    @Test
    void shouldWaitForAHolderUntilItAcknowledgesOrItsLeaseEnds() {
        CoreBench bench = lendingToC();
        assertThat(commitsWithoutC(bench)).isFalse();
        bench.acknowledge(C);
        assertThat(bench.core.status().commitIndex())
                .isEqualTo(bench.core.status().lastIndex());

        assertThat(commitsWithoutC(bench)).isFalse();
        for (int millis = 0; millis < 300; millis += 10) {
            assertThat(bench.core.status().commitIndex())
                    .isLessThan(bench.core.status().lastIndex());
            bench.tick(10);
        }
        assertThat(bench.core.status().commitIndex())
                .isEqualTo(bench.core.status().lastIndex());
    }

    @Test
    void shouldLendToASpareMemberOnlyWhenItHasEverythingThatIsCommitted() {
        CoreBench bench = leader(OPTIONS);
        assertThat(commitsWithoutC(bench)).isTrue();
        want(bench, C);
        bench.acknowledge(C);
        assertThat(commitsWithoutC(bench)).isTrue();

        want(bench, C);
        assertThat(bench.sent(Message.LeaseLent.class)).isEmpty();
        assertThat(commitsWithoutC(bench)).as("so that it catches up").isFalse();

        bench.acknowledge(C);
        want(bench, C);
        assertThat(bench.sent(Message.LeaseLent.class)).hasSize(1);
    }

    @Test
    void shouldRecallTheLeaseOfAFollowerThatLagsBetweenTwoRequests() {
        CoreBench bench = lendingToC();
        assertThat(commitsWithoutC(bench)).isFalse();
        want(bench, C);
        want(bench, C);

        bench.receive(C, answerTo(last(bench, Message.LeaseRecall.class)));
        assertThat(bench.core.status().commitIndex())
                .isEqualTo(bench.core.status().lastIndex());
    }

    @Test
    void shouldNotTakeTheAnswerToAnEarlierRecallForTheEndOfALaterLease() {
        CoreBench bench = lendingToC();
        commitsWithoutC(bench);
        want(bench, C);
        want(bench, C);
        Message.LeaseRecall recall = last(bench, Message.LeaseRecall.class);
        bench.acknowledge(C);
        want(bench, C);

        bench.receive(C, answerTo(recall));
        assertThat(commitsWithoutC(bench)).isFalse();
    }

    @Test
    void shouldSendAProposalOnlyAfterTheLeasesWereReturned() {
        CoreBench bench = lendingToC();
        bench.step(new Event.Transfer(1, B.node(), 1000 * MILLIS));
        want(bench, B);
        assertThat(bench.sent(Message.LeaseLent.class)).as("none for B").hasSize(1);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();

        bench.tick(50);
        assertThat(bench.sent(Message.LeaseRecall.class)).as("repeated").hasSize(2);
        bench.receive(C, answerTo(last(bench, Message.LeaseRecall.class)));
        assertThat(bench.last(Effect.CompareAndSet.class).next().leader()).isEqualTo(B);
    }

    @Test
    void shouldNameTheLeasesThatItHasLentInItsPromise() { // R26
        CoreBench bench = lendingToC();
        bench.receive(B, new Message.Prepare(7, 2, 6));
        bench.persist();

        assertThat(last(bench, Message.Promise.class).grantedNanos()).isEqualTo(300 * MILLIS);
    }

    // ---- the follower

    /** Returns B, which has everything and has asked A for a lease. */
    private static CoreBench asking() {
        CoreBench bench = member(B, OPTIONS);
        bench.tick(PERIOD / MILLIS);
        bench.receive(A, CoreBench.append(5, 1, 1, 1));
        bench.receive(A, new Message.LeaseRequest(5, 0, PERIOD));
        return bench;
    }

    private static Message.LeaseLent lease(CoreBench follower) {
        return new Message.LeaseLent(last(follower, Message.LeaseWanted.class).requestId(), 100 * MILLIS);
    }

    private static boolean readsByLease(CoreBench bench) {
        int before = bench.all(Effect.ReadLeased.class).size();
        bench.step(new Event.ReadLeased(List.of(9L)));
        return bench.all(Effect.ReadLeased.class).size() > before;
    }

    @Test
    void shouldCountALeaseFromItsOwnRequest() {
        CoreBench bench = asking();
        Message.LeaseLent late = lease(bench);
        bench.tick(90);
        bench.receive(A, new Message.LeaseRequest(5, 1, PERIOD));
        bench.receive(A, late);
        assertThat(readsByLease(bench)).isTrue();

        bench.tick(10);
        assertThat(readsByLease(bench)).isFalse();
    }

    @Test
    void shouldAskTheLeaderWhileAnEntryMayBeCommitted() {
        CoreBench bench = asking();
        bench.receive(A, lease(bench));
        bench.receive(A, CoreBench.append(5, 1, 1, 1, CoreBench.entry(2, 5)));
        assertThat(readsByLease(bench)).isFalse();
        assertThat(bench.sent(Message.ReadIndexRequest.class)).hasSize(1);

        bench.receive(A, CoreBench.append(5, 2, 5, 2));
        assertThat(readsByLease(bench)).isTrue();
    }

    @Test
    void shouldGiveUpItsLeaseBeforeItAnswersARecall() {
        CoreBench bench = asking();
        Message.LeaseLent lease = lease(bench);
        bench.receive(A, lease);
        assertThat(readsByLease(bench)).isTrue();
        bench.forget();

        bench.receive(A, new Message.LeaseRecall(5, 3));
        assertThat(bench.effects())
                .containsExactly(
                        new Effect.LeaseDropped(1), new Effect.Send(A.node(), new Message.LeaseReturned(5, 3)));
        bench.receive(A, lease);
        assertThat(readsByLease(bench))
                .as("a lease that the recall has overtaken")
                .isFalse();
    }

    @Test
    void shouldKeepItsGrantAfterAGoodbyeBecauseAnotherFollowerMayHaveALease() {
        CoreBench bench = asking();
        bench.receive(A, new Message.Goodbye(5));
        bench.receive(C, new Message.Prepare(6, 1, 1));
        bench.persist();

        assertThat(last(bench, Message.Promise.class).grantedNanos()).isEqualTo(PERIOD);
    }
}
