package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.OutcomeUnknownException;
import dev.handover.OverloadedException;
import dev.handover.Role;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader writes through to the database beside its partners, too (L5), here with the short lease. */
class WriteThroughTest {
    private final Pods pods = new Pods();

    @BeforeEach
    void restartQuickly() {
        pods.settings = builder -> builder.quickRestart(true);
    }

    @AfterEach
    void end() {
        pods.close();
    }

    private Pod next() {
        Pod pod = pods.begin();
        pods.await(Duration.ofSeconds(5), "the next one serves", () -> pod.serves(STATE));
        return pod;
    }

    private void transfer(Pod from, Pod to) {
        from.begin(() -> from.node.log(STATE).orElseThrow().transferTo(to.node.id()));
        pods.await(Duration.ofSeconds(3), "the transfer", () -> to.status(STATE)
                .role()
                .leads());
    }

    @Test
    void shouldLoseNothingWhenAllAreKilledAtOnce() {
        List<Pod> three = pods.start(3);
        three.get(1).put("k", "last");
        three.forEach(pod -> pod.process.kill());

        Pod next = next();

        assertThat(next.get("k")).isEqualTo("last");
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldLoseNothingIfPartnersTakeOverAndDieBeforeTheyHaveStoredAnything() {
        List<Pod> three = pods.start(3);
        three.get(0).put("k", "last");
        long epoch = three.get(0).status(STATE).epoch();
        pods.database.lock(ArchiveTable.NAME, any -> true);
        three.get(0)
                .begin(() -> three.get(0).shared.counter("only on the partners").add(1));
        for (Pod victim : three) {
            pods.pass(1);
            assertThat(victim.status(STATE).epoch()).isGreaterThanOrEqualTo(epoch++);
            victim.process.kill();
        }
        pods.database.unlock(ArchiveTable.NAME);

        assertThat(next().get("k")).isEqualTo("last");
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldNotTrustAMarkFromBeforeALeaderWithoutTheSetting() {
        Pod with = pods.start(1).get(0);
        pods.settings = builder -> builder.writeThrough(false);
        Pod without = pods.start(1).get(0);
        pods.pass(3);
        transfer(with, without);
        pods.database.lock(ArchiveTable.NAME, any -> true);
        without.put("k", "only in memory");
        transfer(without, with);
        pods.all.forEach(pod -> pod.process.kill());
        pods.database.unlock(ArchiveTable.NAME);

        pods.awaitServing(pods.begin(), Duration.ofSeconds(50));

        assertThat(pods.restarts).as("the loss is reported").hasSize(1);
    }

    @Test
    void shouldTakeEffectInARollingRestart() {
        pods.settings = builder -> builder.writeThrough(false);
        List<Pod> old = pods.start(2);
        old.get(0).put("old", "1");
        restartQuickly();
        List<Pod> two = pods.start(2);
        old.forEach(Pod::stop);
        pods.pass(2);
        two.get(0).put("new", "2");
        two.forEach(pod -> pod.process.kill());

        Pod next = next();

        assertThat(next.get("old") + next.get("new")).isEqualTo("12");
    }

    @Test
    void shouldReadLocallyAndAcknowledgeNothingWhileTheTableIsLocked() {
        List<Pod> two = pods.start(2);
        two.get(0).put("k", "stored");
        pods.pass(3);
        for (Pod pod : two) {
            assertThat(pods.timeOf(() -> pod.get("k"))).isLessThan(Pods.NETWORK_DELAY);
        }
        pods.database.lock(ArchiveTable.NAME, any -> true);

        CompletableFuture<Long> waiting =
                two.get(1).begin(() -> two.get(1).shared.counter("c").add(1));
        pods.pass(4);

        assertThat(waiting).isNotDone();
        assertThatThrownBy(() -> two.get(0).put("k", "refused"))
                .cause()
                .isInstanceOf(OverloadedException.class)
                .hasMessageContainingAll("must be stored", ArchiveTable.NAME);
        assertThat(two).allMatch(pod -> pod.get("k").equals("stored"));
    }

    @Test
    void shouldNameTheDatabaseInAFollowersErrors() {
        pods.settings = builder -> {};
        Pod follower = pods.start(2).get(1);
        pods.pass(3);
        follower.put("k", "stored");
        pods.database.stop();

        for (Class<?> type : List.of(OutcomeUnknownException.class, OverloadedException.class)) {
            assertThatThrownBy(() -> follower.put("k", "v"))
                    .cause()
                    .isInstanceOf(type)
                    .hasMessageContainingAll("The database does not answer", "Writes continue when");
        }
    }

    @Test
    void shouldAnswerNoReadOnceAnotherMayHaveReplacedAll() {
        List<Pod> old = pods.start(2);
        old.get(0).put("k", "old");
        for (Pod pod : old) {
            pods.database.cut(pod.process);
            pods.network.cutOneWay(pod.host, "pod-2");
            pods.network.cutOneWay("pod-2", pod.host);
        }
        next().put("k", "new");

        List<CompletableFuture<String>> reads = old.stream()
                .map(pod -> pod.begin(() -> pod.shared.map("m").get("k")))
                .toList();
        pods.pass(1);
        assertThat(reads).noneMatch(CompletableFuture::isDone);

        pods.database.heal();
        pods.network.heal();
        pods.await(Duration.ofSeconds(10), "they follow", () -> old.stream()
                .allMatch(pod -> pod.status(STATE).role() == Role.FOLLOWER));
        assertThat(old).allMatch(pod -> pod.get("k").equals("new"));
    }

    /** The event loop wakes last, and finds a command and then the answer of the database. */
    @Test
    void shouldAcknowledgeNoRowThatIsStoredAfterTheSuccessorHasBegun() {
        Pod old = pods.start(1).get(0);
        old.put("k", "old");
        pods.pass(3);
        pods.database.lock(ArchiveTable.NAME, process -> process == old.process);
        CompletableFuture<Long> late = old.begin(() -> old.shared.counter("c").add(1));
        pods.simulator.sleep(Duration.ofMillis(50));
        old.process.pause();
        pods.network.cutOneWay(old.host, "pod-1");
        pods.network.cutOneWay("pod-1", old.host);
        Pod next = next();
        assertThat(next.call(() -> next.shared.counter("c").add(1))).isOne();

        old.begin(() -> old.shared.counter("other").add(1));
        old.process.resumeFirst("call"::equals);
        pods.simulator.sleep(Duration.ofMillis(1));
        pods.database.unlock(ArchiveTable.NAME);
        old.process.resumeFirst(thread -> thread.contains("database-archive"));
        pods.simulator.sleep(Duration.ofMillis(20));
        old.process.resumeFirst(thread -> thread.contains("loop"));
        pods.simulator.sleep(Duration.ofMillis(1));
        old.process.resume();
        pods.network.heal();
        pods.pass(10);

        assertThat(late.exceptionally(failure -> 0L).getNow(0L))
                .as("the successor has given out this number")
                .isNotEqualTo(1);
    }

    @Test
    void shouldApplyOnlyToTheNamedGroups() {
        pods.settings =
                builder -> builder.writeThrough(false).writeThrough(STATE).quickRestart(true);
        List<Pod> two = pods.start(2);
        two.get(0).put("k", "last");
        two.forEach(pod -> pod.process.kill());

        Pod next = next();

        assertThat(next.get("k")).isEqualTo("last");
        pods.pass(15);
        assertThat(next.serves(JOB)).as("the job has kept the long lease").isFalse();
    }
}
