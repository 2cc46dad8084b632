package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.entry;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static dev.handover.replication.protocol.internal.CoreBench.suspecting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import org.junit.jupiter.api.Test;

/** How another replica becomes the leader (R9 to R11, R13). */
class LeaderChangeTest {
    private static final ProtocolOptions OPTIONS = ProtocolOptions.defaults();

    @Test
    void shouldTakeOverAtOnceWhenTheLeadersProcessIsGone() { // R9
        CoreBench bench = CoreBench.member(B, configuration(1, A, A, B, C), 3);
        bench.connect(A);
        bench.connect(C);
        bench.receive(A, append(1, 3, 1, 2));
        bench.step(new Event.PeerDisconnected(A.node()));
        assertThat(bench.core.status().role()).isEqualTo(Role.FOLLOWER);
        bench.step(new Event.PeerRefused(A.node()));
        Effect.CompareAndSet cas = bench.last(Effect.CompareAndSet.class);
        assertThat(cas.next().leader()).isEqualTo(B);
        assertThat(cas.next().inSync()).containsExactly(B, C);
        assertThat(bench.core.status().role()).isEqualTo(Role.CANDIDATE);
        bench.grantCas();
        assertThat(bench.core.status().lastIndex()).as("whole log and barrier").isEqualTo(4);
        assertThat(bench.sent(Message.Append.class))
                .as("nothing before the epoch is durable")
                .isEmpty();
        bench.persist();
        Message.Append first = bench.sent(Message.Append.class).get(0);
        assertThat(first.epoch()).isEqualTo(2);
        bench.receive(C, new Message.Ack(2, 4, 0));
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
        assertThat(bench.core.status().commitIndex()).isEqualTo(4);
    }

    @Test
    void shouldTakeOverAsSoonAsItKnowsTheConfigurationOfTheLeaderThatIsGone() { // R9; found by the simulator
        CoreBench bench = CoreBench.member(B, configuration(1, A, A, B, C), 3);
        bench.connect(A);
        bench.connect(C);
        bench.receive(A, append(2, 3, 1, 3)); // of an epoch that it has not read yet
        bench.persist();
        bench.step(new Event.PeerDisconnected(A.node()));
        bench.step(new Event.PeerRefused(A.node()));
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        bench.step(new Event.ConfigurationRead(stored(configuration(2, A, A, B, C))));
        assertThat(bench.last(Effect.CompareAndSet.class).next().leader()).isEqualTo(B);
    }

    @Test
    void shouldGoOnAcknowledgingTheOldEpochUntilItLearnsThatItsProposalWon() { // R9
        CoreBench bench = CoreBench.member(B, configuration(1, A, A, B), 3);
        bench.connect(A);
        bench.tick(600); // a pause of its own
        bench.tick(200);
        bench.tick(200);
        bench.tick(200);
        assertThat(bench.core.status().role()).isEqualTo(Role.CANDIDATE);
        bench.receive(A, append(1, 3, 1, 3, entry(4, 1)));
        bench.persist();
        assertThat(bench.sent(Message.Ack.class)).contains(new Message.Ack(1, 4, 0));
    }

    @Test
    void shouldAskAFollowerThatHasJoinedMeanwhileAsSoonAsTheEpochIsDurable() { // R2, R9
        CoreBench bench = suspecting();
        bench.connect(C);
        bench.grantCas();
        bench.receive(C, new Message.Join(2, LINEAGE, 3, 1, FeatureLevels.NEWEST, false));
        assertThat(bench.sent(Message.Append.class)).isEmpty();
        bench.persist();
        assertThat(bench.sent(Message.Append.class)).singleElement().satisfies(append -> {
            assertThat(append.prevIndex()).isEqualTo(3);
            assertThat(append.entries()).as("the barrier").hasSize(1);
        });
    }

    @Test
    void shouldNotSendTwiceWhatHasCrossedWithAJoin() {
        CoreBench bench = following(configuration(1, A, A, B, C));
        bench.step(new Event.PeerDisconnected(A.node()));
        bench.step(new Event.PeerRefused(A.node()));
        bench.grantCas();
        bench.persist();
        assertThat(bench.sent(Message.Append.class)).hasSize(1);
        bench.receive(C, new Message.Join(2, LINEAGE, 3, 1, FeatureLevels.NEWEST, false));
        assertThat(bench.sent(Message.Append.class)).hasSize(1);
        bench.receive(C, new Message.Join(2, LINEAGE, 2, 1, FeatureLevels.NEWEST, false));
        assertThat(bench.sent(Message.Append.class))
                .as("it lacks what comes before")
                .hasSize(2);
    }

    @Test
    void shouldResolveALostAnswerByReadingAndByItsNonce() { // R10
        CoreBench bench = suspecting();
        Effect.CompareAndSet cas = bench.last(Effect.CompareAndSet.class);
        bench.forget();
        bench.step(new Event.CasCompleted(cas.next().nonce(), new CasOutcome.InDoubt("connection lost")));
        assertThat(bench.all(Effect.ReadConfiguration.class)).hasSize(1);
        bench.step(new Event.ConfigurationRead(stored(configuration(1, A, A, B))));
        assertThat(bench.last(Effect.CompareAndSet.class))
                .as("unchanged: the very same again")
                .isEqualTo(cas);
        bench.step(new Event.CasCompleted(cas.next().nonce(), new CasOutcome.Conflict(stored(cas.next()))));
        assertThat(bench.core.status().role()).as("ours, by the nonce").isEqualTo(Role.RECONCILING);
    }

    @Test
    void shouldNotResolveALostAnswerByAReadThatIsOlder() { // R10; found by the simulator
        CoreBench bench = CoreBench.leaderAlone(OPTIONS);
        Configuration alone = bench.core.status().configuration();
        bench.connect(B);
        bench.connect(C);
        bench.receive(B, new Message.Stale(9)); // makes it read; the answer takes long
        bench.receive(B, new Message.Join(1, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, false));
        bench.receive(B, new Message.Ack(1, 1, 0));
        bench.grantCas();
        bench.persist();
        bench.receive(B, new Message.Ack(2, 1, 0));
        bench.receive(C, new Message.Join(2, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, false));
        bench.receive(C, new Message.Ack(2, 1, 0));
        Configuration proposal = bench.last(Effect.CompareAndSet.class).next();
        assertThat(proposal.inSync()).containsExactly(A, B, C);
        bench.step(new Event.CasCompleted(proposal.nonce(), new CasOutcome.InDoubt("lost")));

        bench.forget();
        bench.step(new Event.ConfigurationRead(stored(alone)));
        bench.propose("x");
        bench.persist();
        bench.receive(B, new Message.Ack(2, 2, 0));
        assertThat(bench.core.status().commitIndex())
                .as("in doubt: C is needed, too")
                .isEqualTo(1);
        assertThat(bench.all(Effect.ReadConfiguration.class)).hasSize(1);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldFollowTheWinnerWhenItsProposalLost() { // R9
        CoreBench bench = suspecting();
        Effect.CompareAndSet cas = bench.last(Effect.CompareAndSet.class);
        Configuration winner = configuration(2, C, C);
        bench.step(new Event.CasCompleted(cas.next().nonce(), new CasOutcome.Conflict(stored(winner))));
        assertThat(bench.core.status().role()).isEqualTo(Role.LEARNER);
        assertThat(bench.core.status().epoch()).isEqualTo(2);
    }

    @Test
    void shouldNeverTakeOverOutsideTheInSyncSet() { // R13
        CoreBench bench = CoreBench.member(C, configuration(3, A, A, B), 3);
        bench.step(new Event.PeerRefused(A.node()));
        for (int i = 0; i < 20; i++) {
            bench.tick(200);
        }
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        assertThat(bench.core.status().role()).isEqualTo(Role.LEARNER);
    }

    @Test
    void shouldWinALeadershipAgainAfterARestartAndNotResumeIt() { // R11
        CoreBench bench = CoreBench.member(A, configuration(1, A, A), 3);
        Effect.CompareAndSet cas = bench.last(Effect.CompareAndSet.class);
        assertThat(cas.next().epoch()).isEqualTo(2);
        bench.propose("too early");
        assertThat(bench.last(Effect.Rejected.class).reason()).isEqualTo(Effect.Rejection.NOT_LEADER);
        bench.grantCas();
        bench.persist();
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
        assertThat(bench.core.status().commitIndex()).isEqualTo(4);
    }

    /** A follower that has heard its leader. */
    private static CoreBench following(Configuration configuration) {
        CoreBench bench = CoreBench.member(B, configuration, 3);
        bench.connect(A);
        bench.connect(C);
        bench.receive(A, append(1, 3, 1, 3));
        return bench;
    }
}
