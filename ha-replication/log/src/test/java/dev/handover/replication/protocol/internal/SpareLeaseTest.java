package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.SpareBench.D;
import static dev.handover.replication.protocol.internal.SpareBench.E;
import static dev.handover.replication.protocol.internal.SpareBench.FIVE;
import static dev.handover.replication.protocol.internal.SpareBench.FOUR;
import static dev.handover.replication.protocol.internal.SpareBench.THREE;
import static dev.handover.replication.protocol.internal.SpareBench.elected;
import static dev.handover.replication.protocol.internal.SpareBench.leader;
import static dev.handover.replication.protocol.internal.SpareBench.lose;
import static dev.handover.replication.protocol.internal.SpareBench.member;
import static dev.handover.replication.protocol.internal.SpareBench.proposals;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/** Leases with a spare member (R16, R26, R27). */
class SpareLeaseTest {
    private static final long PERIOD = 200 * MILLIS;

    private static Configuration leased(Configuration configuration) {
        return configuration.withLeaseNanos(PERIOD);
    }

    private static boolean hasLease(CoreBench bench) {
        int before = bench.all(Effect.ReadLeased.class).size();
        bench.step(new Event.ReadLeased(List.of(9L)));
        return bench.all(Effect.ReadLeased.class).size() > before;
    }

    private static void grant(CoreBench bench, ReplicaId from) {
        Message.LeaseRequest request = bench.sent(Message.LeaseRequest.class).get(0);
        bench.receive(from, new Message.LeaseGranted(request.epoch(), request.sentNanos()));
    }

    /** Returns B, which has replaced A and has no grants of its own. */
    private static CoreBench successor(Configuration configuration) {
        CoreBench bench = member(B, leased(configuration), 1);
        bench.tick(PERIOD / MILLIS);
        elected(bench).forget();
        return bench;
    }

    private static Message.Promise granting(long millis) {
        return new Message.Promise(6, 1, 1, millis * MILLIS, 1, 1, List.of());
    }

    private static long promisedMillis(CoreBench bench) {
        bench.receive(B, new Message.Prepare(6, 1, 1));
        bench.persist();
        return bench.sent(Message.Promise.class).get(0).grantedNanos() / MILLIS;
    }

    @Test
    void shouldRelyOnTheGrantOfOneFollowerOfTwo() {
        CoreBench bench = leader(leased(THREE));
        bench.tick(10);
        assertThat(hasLease(bench)).isFalse();
        grant(bench, C);
        assertThat(hasLease(bench)).isTrue();
    }

    @Test
    void shouldNeedTheGrantsOfThreeFollowersOfFour() {
        CoreBench bench = leader(leased(FIVE));
        bench.tick(10);
        grant(bench, B);
        grant(bench, E);
        assertThat(hasLease(bench)).isFalse();
        grant(bench, C);
        assertThat(hasLease(bench)).isTrue();
    }

    @Test
    void shouldReportHowLongItsGrantStillRunsAndGrantNoMore() {
        CoreBench bench = member(C, leased(THREE), 1);
        bench.tick(PERIOD / MILLIS);
        bench.receive(A, append(5, 1, 1, 1));
        bench.receive(A, new Message.LeaseRequest(5, 0, PERIOD));
        bench.tick(30);
        assertThat(promisedMillis(bench)).isEqualTo(170);
        bench.receive(A, new Message.LeaseRequest(5, 1, PERIOD));
        assertThat(bench.sent(Message.LeaseGranted.class)).hasSize(1);
    }

    @Test
    void shouldReportWhatAnEarlierProcessMayHaveGranted() {
        CoreBench bench = member(C, leased(THREE), 1);
        bench.tick(30);
        assertThat(promisedMillis(bench)).isEqualTo(170);
    }

    @Test
    void shouldCommitNothingUntilThePromisedGrantsHaveExpired() {
        CoreBench bench = successor(THREE);
        bench.receive(C, granting(100));
        bench.persist();
        bench.acknowledge(C);
        bench.tick(99);
        assertThat(bench.core.status().commitIndex()).isZero();
        bench.tick(1);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
    }

    /** In the smaller set, the next leader would ask for no promise and would not learn of the grant. */
    @Test
    void shouldRemoveNoMemberUntilThePromisedGrantsHaveExpired() {
        CoreBench bench = successor(THREE);
        bench.receive(C, granting(100));
        bench.persist();
        lose(bench, C);
        bench.tick(99);
        assertThat(proposals(bench)).isEmpty();
        bench.tick(1);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(B);
    }

    @Test
    void shouldWaitOnlyForTheMemberWhoseGrantsEndFirst() {
        CoreBench bench = successor(FOUR);
        bench.receive(C, granting(150));
        bench.receive(D, granting(20));
        bench.receive(C, granting(150));
        bench.persist();
        bench.acknowledge(C);
        bench.acknowledge(D);
        bench.tick(20);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
    }

    @Test
    void shouldNotWaitForGrantsAfterATransfer() {
        CoreGroup group = serving(THREE);
        group.get(A).step(new Event.Transfer(1, B.node(), 100 * MILLIS));
        group.carry((from, to) -> !from.equals(A) || !to.equals(C)); // C keeps its grant
        group.settle();
        assertThat(group.get(B).core.status().role()).isEqualTo(Role.LEADER);
        assertThat(hasLease(group.get(A))).isFalse();
    }

    /** Returns a group in which A serves, and has the grants of all followers. */
    private static CoreGroup serving(Configuration configuration) {
        CoreGroup group = new CoreGroup(leased(configuration));
        configuration.inSync().forEach(id -> group.start(id, 1));
        group.settle();
        group.tick(PERIOD / MILLIS);
        group.tick(50); // in the epoch that has raised the feature level
        assertThat(hasLease(group.get(A))).isTrue();
        return group;
    }

    /**
     * Tries each set of followers that continues to grant leases to A, each member that promises, a restart of that
     * member or of B, and a promiser that stays or dies. A never learns that B has replaced it.
     */
    @Test
    void shouldNeverServeWhileTheOldLeaderHasALease() {
        for (Configuration configuration : List.of(THREE, FOUR, FIVE)) {
            List<ReplicaId> members = configuration.inSync();
            for (int granters = 0; granters < 1 << members.size(); granters += 2) {
                for (ReplicaId promiser : members.subList(2, members.size())) {
                    for (List<ReplicaId> restarted :
                            List.<List<ReplicaId>>of(List.of(), List.of(B), List.of(promiser))) {
                        replace(configuration, granters, promiser, restarted, false);
                        replace(configuration, granters, promiser, restarted, true);
                    }
                }
            }
        }
    }

    /** @param granters one bit for each member, in the order of the in-sync set */
    private static void replace(
            Configuration configuration, int granters, ReplicaId promiser, List<ReplicaId> restarted, boolean dies) {
        List<ReplicaId> members = configuration.inSync();
        CoreGroup group = serving(configuration);
        BiPredicate<ReplicaId, ReplicaId> grants =
                (from, to) -> from.equals(A) && (granters >> members.indexOf(to) & 1) != 0;
        BiPredicate<ReplicaId, ReplicaId> asks = (from, to) -> from.equals(B) && to.equals(promiser);
        group.cutFromStore(Set.of(A));
        group.carry((from, to) -> grants.test(from, to) || grants.test(to, from));
        group.tick(PERIOD / MILLIS / 2);
        group.tick(PERIOD / MILLIS / 2);
        restarted.forEach(group::restart);

        // the followers that B does not reach continue to grant
        group.carry((from, to) ->
                asks.test(from, to) || asks.test(to, from) || grants.test(from, to) || grants.test(to, from));
        CoreBench next = group.get(B);
        members.stream().filter(id -> !id.equals(B) && !id.equals(promiser)).forEach(id -> lose(next, id));
        group.settle();
        if (dies) {
            group.carry((from, to) -> grants.test(from, to) || grants.test(to, from));
            lose(next, promiser);
            group.settle();
        }
        String what = members.size() + " members, granters " + granters + ", promise of " + promiser + ", restart of "
                + restarted + (dies ? ", the promiser dies" : "");
        for (int millis = 0; millis <= PERIOD / MILLIS; millis += 20) {
            boolean acts = next.core.status().role() == Role.LEADER
                    || !group.newest().inSync().equals(members);
            assertThat(acts && hasLease(group.get(A))).as(what).isFalse();
            group.tick(20);
        }
        assertThat(next.core.status().role()).as(what).isEqualTo(Role.LEADER);
    }
}
