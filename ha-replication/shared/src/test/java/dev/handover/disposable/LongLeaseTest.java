package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.OverloadedException;
import dev.handover.Tier;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** By default, a leader writes through, and with a partner it keeps the long store lease (L4, L5). */
@Tag(Tier.SLOW)
class LongLeaseTest {
    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    private List<Pod> pair() {
        List<Pod> two = pods.start(2);
        two.get(1).put("k", "old");
        pods.pass(3);
        return two;
    }

    private static int level(Pod pod) {
        return pod.status(STATE).configuration().featureLevel();
    }

    /** Starts an instance that reaches only the database. */
    private Pod stranger(List<Pod> old) {
        String host = "pod-" + pods.all.size();
        for (Pod pod : old) {
            pods.network.cutOneWay(pod.host, host);
            pods.network.cutOneWay(host, pod.host);
        }
        return pods.begin();
    }

    /** Checks that the old instances read for 20 s, and no longer when a new one has written. */
    private void assertNoOverlap(List<Pod> old) {
        Pod next = stranger(old);
        pods.pass(20);
        assertThat(old.get(0).get("k")).isEqualTo("old");
        assertThat(next.serves(STATE)).isFalse();

        pods.await(ofSeconds(17), "the next one serves", () -> next.serves(STATE));
        assertThat(next.get("k")).isEqualTo("old");
        next.put("k", "new");
        assertThatThrownBy(() -> old.get(0).get("k")).isInstanceOf(CompletionException.class);
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldLoseNothingWhenAllAreKilledAndReturnAfterTheStoreLease() {
        pair().get(1).put("k", "last");
        pods.killAll();

        Pod next = pods.begin();
        pods.pass(7);

        assertThat(next.status(STATE).leaderless()).contains("continues by itself from the database in about 2");
        pods.awaitServing(next, ofSeconds(30));
        assertThat(next.get("k")).isEqualTo("last");
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldReadAndRunJobsButNotWriteWhileTheDatabaseIsAway() {
        List<Pod> two = pair();
        Pod leader = two.get(0);
        long epoch = leader.status(STATE).epoch();

        pods.database.stop();
        leader.begin(() -> leader.shared.map("m").putIfAbsent("other", "waits"));
        pods.pass(22);

        assertThatThrownBy(() -> two.get(1).put("k", "refused")).hasCauseInstanceOf(OverloadedException.class);
        assertThat(two).allMatch(pod -> pod.get("k").equals("old"));
        assertThat(leader.call(() -> leader.node.leadership(JOB.value()).confirmed(ofSeconds(1))))
                .isNotNull();
        assertThat(leader.node.internals().refusesOnlyCommands(STATE))
                .as("it stays ready")
                .isTrue();

        pods.pass(12);
        assertThat(leader.node.internals().refusesOnlyCommands(STATE)).isFalse();
        assertThat(leader.status(STATE).stalled()).contains("store lease has ended");

        pods.database.start();
        pods.pass(15);
        two.get(1).put("k", "new");
        assertThat(leader.status(STATE).epoch()).isEqualTo(epoch);
    }

    @Test
    void shouldAnswerNoReadOnceAnotherMayHaveReplacedAll() {
        List<Pod> old = pair();
        old.forEach(pod -> pods.database.cut(pod.process));

        assertNoOverlap(old);
    }

    /** The register shows one member and the table a mark, but both instances still have the long lease. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotTakeTheShortWaitForAConfigurationThatItsLeaderHasNotLearnedOf(boolean isLeadersProposal) {
        List<Pod> old = pair();
        Pod proposer = old.get(isLeadersProposal ? 0 : 1);
        Pod other = old.get(isLeadersProposal ? 1 : 0);
        pods.database.cut(other.process);
        pods.database.afterStatement(() -> {
            if (pods.stored(STATE).inSync().size() == 1) {
                pods.database.cut(proposer.process);
                pods.database.loseAnswers(1);
                pods.network.heal();
            }
        });
        pods.network.cutOneWay(proposer.host, other.host);
        pods.network.cutOneWay(other.host, proposer.host);
        pods.await(
                ofSeconds(5), "the proposal", () -> pods.stored(STATE).inSync().size() == 1);
        pods.database.afterStatement(() -> {});
        pods.database.loseAnswers(0);

        assertNoOverlap(old);
    }

    @Test
    void shouldNotTakeTheShortWaitOfALeaderThatHasNotLearnedOfItsTransfer() {
        Pod slow = pods.start(1).get(0);
        pods.settings = builder -> builder.quickRestart(true);
        Pod quick = pods.start(1).get(0);
        slow.put("k", "old");
        pods.pass(3);
        pods.database.cut(quick.process);
        pods.database.afterStatement(() -> {
            if (pods.stored(STATE).leader().node().equals(quick.node.id())) {
                pods.database.cut(slow.process);
                pods.database.loseAnswers(1);
            }
        });
        slow.begin(() -> slow.node.log(STATE).orElseThrow().transferTo(quick.node.id()));
        pods.await(
                ofSeconds(1),
                "the proposal",
                () -> pods.stored(STATE).leader().node().equals(quick.node.id()));
        pods.database.afterStatement(() -> {});
        pods.database.loseAnswers(0);

        assertNoOverlap(List.of(slow, quick));
    }

    @Test
    void shouldReturnQuicklyOnceAllHaveTheSetting() {
        List<Pod> old = pair();
        pods.settings = builder -> builder.quickRestart(true);
        List<Pod> two = pods.start(2);
        old.forEach(Pod::stop);
        two.get(0).put("k", "last");
        pods.killAll();

        Pod next = pods.begin();

        pods.await(ofSeconds(5), "the next one serves", () -> next.serves(STATE));
        assertThat(next.get("k")).isEqualTo("last");
    }

    @Test
    void shouldKeepTheShortLeaseAndTheLevelWhileANodeWouldNotAwaitTheLongOne() {
        Pod leader = pods.start(1).get(0);
        pods.settings = builder -> builder.maxFeatureLevel(FeatureLevels.SHARED_STATE);
        Pod older = pods.start(1).get(0);
        pods.settings = builder -> {};
        pods.start(1);
        pods.pass(5);
        assertThat(level(leader)).isLessThan(FeatureLevels.SHARED_STATE);
        pods.database.freeze();
        pods.pass(3);
        CompletableFuture<String> read =
                leader.begin(() -> leader.shared.map("m").get("k"));
        pods.pass(1);
        assertThat(read).isNotDone();
        pods.database.thaw();

        leader.node.internals().holdLongLease(STATE, true); // as an open switch from that colour does
        older.stop();
        pods.pass(20);
        assertThat(level(leader)).isLessThan(FeatureLevels.LONG_LEASE);

        leader.node.internals().holdLongLease(STATE, false);
        pods.await(ofSeconds(20), "the level rises", () -> level(leader) == FeatureLevels.LONG_LEASE);
        assertThat(leader.status(JOB).configuration().featureLevel()).isLessThan(FeatureLevels.SHARED_STATE);
    }

    @Test
    void shouldKeepTheWayBackOfAnInstanceThatIsAlone() {
        Pod only = pods.start(1).get(0);
        pods.pass(5);

        assertThat(level(only)).isLessThan(FeatureLevels.SHARED_STATE);
    }
}
