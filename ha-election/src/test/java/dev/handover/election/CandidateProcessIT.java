package dev.handover.election;

import static dev.handover.election.CandidateProcess.next;
import static dev.handover.election.LeaderElectionTest.awaitFollowing;
import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.leadership.Leadership;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real processes, killed and paused. */
@Timeout(120)
class CandidateProcessIT {
    private static final Duration DEFAULT_SESSION = Duration.ofSeconds(10);
    private static final int ROUNDS = 9;

    @TempDir
    Path directory;

    private Ensemble ensemble;

    @BeforeEach
    void start() throws Exception {
        ensemble = new Ensemble(directory);
    }

    @AfterEach
    void stop() throws Exception {
        ensemble.close();
    }

    @Test
    void shouldKnowAfterAPauseThatItNoLongerLeads() throws Exception {
        try (Child paused = CandidateProcess.of(ensemble.connectString(), "a", Duration.ofSeconds(1), false)
                .start()) {
            next(paused, "leads");
            CompletableFuture<Long> ledMillis = new CompletableFuture<>();
            LeaderElection b = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                    .candidate("b")
                    .listener(told -> {
                        if (told instanceof Leadership.Leading) {
                            ledMillis.complete(System.currentTimeMillis());
                        }
                    }));
            awaitFollowing(b, "a");
            paused.pause();
            long led = Await.get(ledMillis);
            paused.resume();
            assertThat(Long.parseLong(next(paused, "believed"))).isLessThan(led);
        }
    }

    @Test
    void shouldTakeOverLongBeforeTheSessionEndsWhenThatIsSwitchedOn() throws Exception {
        assertThat(takeOverMillis(survivor(), "a")).isLessThan(DEFAULT_SESSION.toMillis() / 4);
    }

    /** Prints the figure of jmh/features.md. No round may wait for the end of the session. */
    @Test
    @Tag(Tier.LONG)
    void shouldNoticeEachKilledLeaderByItsConnection() throws Exception {
        LeaderElection b = survivor();
        long[] tookMillis = new long[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            tookMillis[round] = takeOverMillis(b, "a" + round);
        }
        Arrays.sort(tookMillis);
        System.out.println("failover of an election after SIGKILL, ms: " + Arrays.toString(tookMillis));
    }

    private LeaderElection survivor() throws Exception {
        return ensemble.start(
                LeaderElection.builder(ensemble.client(ensemble.connectString(), DEFAULT_SESSION), "/jobs/billing")
                        .candidate("b")
                        .priority(1) // killed candidates are listed until their sessions end, and delay lower ones
                        .fastTakeOver(new InetSocketAddress("127.0.0.1", 0)));
    }

    /** Makes a new process the leader and kills it. */
    private long takeOverMillis(LeaderElection b, String leader) throws Exception {
        try (Child a = CandidateProcess.of(ensemble.connectString(), leader, DEFAULT_SESSION, true)
                .start()) {
            awaitLeading(b);
            Await.until("a stands", () -> b.candidates().stream()
                    .anyMatch(candidate -> candidate.name().equals(leader)));
            Await.get(b.transferTo(leader));
            next(a, "leads");
            awaitFollowing(b, leader);
            Await.until("b watches", () -> LivenessTest.isConnected("handover-election-b-liveness"));
            CompletableFuture<Long> led = new CompletableFuture<>();
            Registration listening = b.listen(leadership -> {
                if (leadership instanceof Leadership.Leading) {
                    led.complete(System.nanoTime());
                }
            });
            long from = System.nanoTime();
            a.kill();
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(Await.get(led) - from);
            listening.close();
            assertThat(b.lastChange().orElseThrow().reason()).isEqualTo("the process of '" + leader + "' is gone");
            return tookMillis;
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldWaitForTheSessionsEndWhenThatIsNotSwitchedOn() throws Exception {
        LeaderElection b = ensemble.start(LeaderElection.builder(ensemble.client(), "/jobs/billing")
                .candidate("b")
                .priority(-1));
        try (Child a = CandidateProcess.of(ensemble.connectString(), "a", Ensemble.SESSION, false)
                .start()) {
            awaitLeading(b);
            Await.until("a stands", () -> b.candidates().size() == 2);
            Await.get(b.transferTo("a"));
            next(a, "leads");
            long from = System.nanoTime();
            a.kill();
            awaitLeading(b);
            assertThat(System.nanoTime() - from)
                    .isBetween(
                            Ensemble.SESSION.dividedBy(2).toNanos(),
                            Ensemble.SESSION.multipliedBy(3).toNanos());
        }
    }
}
