package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.RunResult;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Simulated
@Tag(Tier.SLOW)
class JobCommandsTest {
    private final String voters = TestNodes.voters("a");

    private Ran run(String command) {
        return Ran.command("", command, new String[0], "--voters", voters);
    }

    @Test
    void shouldGiveNoDurationForARunWhoseEndIsUnknown() {
        RunResult lost = new RunResult(Instant.EPOCH, "a", "", Duration.ZERO, RunResult.Outcome.LOST, "");

        assertThat(JobCommands.inWords(lost)).isEqualTo("1970-01-01T00:00:00Z lost on a");
    }

    @Test
    void shouldSayThatARunIgnoresItsTimeLimit() {
        Path directory = SimulatedTests.directory();
        CompletableFuture<Void> socket = TestEnvironment.current().newFuture();
        try (HaNode node = TestNodes.voter("a", voters, directory).start()) {
            Jobs.recurring(node, "export")
                    .fixedDelay(Duration.ofDays(1))
                    .timeLimit(Duration.ofMillis(200))
                    .execute(run -> socket.join());
            Await.until("it hangs", () -> run("job list").out().contains("state: hangs"));
            run("job pause export --by ada");
            assertThat(run("status").out())
                    .contains("critical: Job export hangs", "thread dump", "ada: job pause export");
            socket.complete(null);
            Await.until("its end", () -> run("job list").out().contains("state: paused"));
        }
    }

    @Test
    void shouldControlAJobAndShowItBeforeTheGroups() {
        Path directory = SimulatedTests.directory();
        AtomicInteger runs = new AtomicInteger();
        try (HaNode node = TestNodes.voter("a", voters, directory).start();
                OpsModel model = OpsModel.of(node)) {
            model.application("shop", "1.9");
            Jobs.recurring(node, "billing").fixedDelay(Duration.ofDays(1)).execute(run -> {
                if (runs.incrementAndGet() == 2) {
                    throw new IllegalStateException("the bank refuses\u001b[2J");
                }
            });
            Await.until("the first run", () -> run("job list").out().contains("succeeded"));
            assertThat(run("job run biling").err()).contains("there is no job 'biling'", "[billing]");
            assertThat(run("job run").code()).isEqualTo(Admin.WRONG_ARGUMENTS);
            assertThat(run("job forget billing").code()).isEqualTo(Admin.REFUSED);
            assertThat(run("job run billing --by ada").code()).isZero();
            Await.until("the failure", () -> run("job list").out().contains("state: failing"));
            assertThat(run("status").out())
                    .containsSubsequence(
                            "warning: Job billing has failed",
                            "version 1.9 on ",
                            ".X] billing: failing",
                            "the bank refuses",
                            "Timeline",
                            "ada: job run billing",
                            "group: billing")
                    .doesNotContain("\u001b");
            assertThat(run("job pause billing --by ada").code()).isZero();
            assertThat(run("job list --json").json().toString()).contains("pausedBy=ada");
            assertThat(run("job resume billing").code()).isZero();
            assertThat(run("job list").out()).doesNotContain("paused");
        }
    }
}
