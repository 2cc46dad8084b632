package dev.handover.election;

import static dev.handover.election.LeaderElectionTest.awaitFollowing;
import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.leadership.Leadership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The application's code waits, throws, and leaves its thread interrupted; the election goes on. */
@Timeout(60)
@Tag(Tier.SYSTEM)
class CallbackTest {
    private static final Duration LONG = Duration.ofMinutes(5); // the end of a session is no help

    @TempDir
    Path directory;

    private final CountDownLatch end = new CountDownLatch(1);
    private Ensemble ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = new Ensemble(directory);
    }

    @AfterEach
    void stop() throws Exception {
        end.countDown();
        ensemble.close();
    }

    private LeaderElection.Builder candidate(String name) {
        return LeaderElection.builder(ensemble.client(ensemble.connectString(), LONG), "/jobs/billing")
                .candidate(name);
    }

    private void waitForTheEnd() {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitCandidates(LeaderElection election, int count) throws Exception {
        Await.until(count + " candidates", () -> election.candidates().size() == count);
    }

    @Test
    void shouldGoOnWhileAListenerWaits() throws Exception {
        CountDownLatch waiting = new CountDownLatch(1);
        List<Leadership> told = new CopyOnWriteArrayList<>();
        LeaderElection a = ensemble.start(candidate("a").listener(now -> {
            waiting.countDown();
            waitForTheEnd();
        }));
        a.listen(told::add);
        CountDownLatch interrupted = new CountDownLatch(1);
        a.runWhileLeading(leading -> {
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
            }
        });
        waiting.await();
        Leadership.Leading leading = awaitLeading(a);
        Await.until("another listener is told", () -> told.contains(leading));
        LeaderElection b = ensemble.start(candidate("b"));
        awaitCandidates(a, 2);
        Await.get(a.yield());
        awaitLeading(b);
        assertThat(interrupted.getCount()).isZero();
    }

    @Test
    void shouldTellAListenerThatThrowsAnErrorAndLeavesItsThreadInterrupted() throws Exception {
        List<Leadership> told = new CopyOnWriteArrayList<>();
        LeaderElection a = ensemble.start(candidate("a").listener(now -> {
            told.add(now);
            Thread.currentThread().interrupt();
            throw new StackOverflowError("as the test wants it");
        }));
        Leadership.Leading leading = awaitLeading(a);
        Await.until("told", () -> told.contains(leading));
        a.close();
        Await.until("told the end", () -> told.contains(new Leadership.Following(null, leading.epoch())));
    }

    @Test
    void shouldGoOnWhileADependentStageOfItsFutureWaits() throws Exception {
        LeaderElection a = ensemble.start(candidate("a"));
        awaitLeading(a);
        LeaderElection b = ensemble.start(candidate("b"));
        awaitCandidates(a, 2);
        CountDownLatch waiting = new CountDownLatch(1);
        CompletableFuture<Void> dependent = a.yield().thenRun(() -> {
            waiting.countDown();
            waitForTheEnd();
        });
        waiting.await();
        awaitLeading(b);
        awaitFollowing(a, "b");
        awaitCandidates(b, 2);
        Await.get(b.yield());
        awaitLeading(a);
        assertThat(dependent).isNotDone();
    }

    @Test
    void shouldAskTheEpochFloorWithoutStandingStill() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        LeaderElection a = ensemble.start(candidate("a").epochFloor(() -> {
            if (asked.incrementAndGet() == 1) {
                throw new NoClassDefFoundError("as the test wants it");
            }
            waitForTheEnd();
            return 1L << 40;
        }));
        Await.until("asked again", () -> asked.get() == 2);
        LeaderElection b = ensemble.start(candidate("b"));
        awaitLeading(b);
        awaitFollowing(a, "b"); // it looks on
        b.close();
        end.countDown();
        assertThat(awaitLeading(a).epoch()).isGreaterThan(1L << 40);
    }

    @Test
    void shouldGiveTheLeadershipAwayWhenItsTaskKeepsFailing() throws Exception {
        LeaderElection a = ensemble.start(candidate("a").taskFailuresBeforeHandOver(2));
        awaitLeading(a);
        LeaderElection b = ensemble.start(candidate("b"));
        awaitCandidates(a, 2);
        CountDownLatch done = new CountDownLatch(1);
        b.runWhileLeading(leading -> done.countDown());
        a.runWhileLeading(leading -> {
            throw new IllegalStateException("no database");
        });
        done.await();
        awaitFollowing(a, "b");
        assertThat(b.lastChange().orElseThrow().reason())
                .isEqualTo(
                        "'a' has handed it over: its task failed 2 times in a row, last with java.lang.IllegalStateException: no database");
    }

    @Test
    void shouldLeaveInOrderWhenItIsClosedOnAnInterruptedThread() throws Exception {
        LeaderElection a = ensemble.start(candidate("a"));
        awaitLeading(a);
        LeaderElection b = ensemble.start(candidate("b"));
        awaitFollowing(b, "a");
        Thread.currentThread().interrupt();
        a.close();
        assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
        awaitLeading(b);
        assertThat(b.candidates()).extracting(Candidate::name).containsExactly("b");
    }

    @Test
    void shouldCloseWhenItsOwnTaskAsksForIt() throws Exception {
        LeaderElection a = ensemble.start(candidate("a"));
        awaitLeading(a);
        LeaderElection b = ensemble.start(candidate("b"));
        awaitFollowing(b, "a");
        a.runWhileLeading(leading -> a.close());
        awaitLeading(b);
    }
}
