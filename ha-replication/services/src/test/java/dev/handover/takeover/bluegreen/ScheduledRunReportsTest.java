package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.RunResult;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs in plain Java count in a switch, once for each run. */
@Timeout(60)
class ScheduledRunReportsTest {
    @ParameterizedTest
    @CsvSource({"returns, 1, 0", "throws, 0, 1", "hangs, 0, 1", "reports, 0, 1", "reports and throws, 0, 1"})
    void shouldCountARunWithTheVersionOfItsService(String conduct, long succeeded, long failed)
            throws InterruptedException {
        TrafficMonitor traffic = new TrafficMonitor();
        try (InMemoryCluster<StateMachine> cluster = InMemoryCluster.simulate(1, 1, () -> command -> new byte[0])) {
            HaNode node = cluster.node(cluster.leader());
            Jobs.recurring(node, "billing")
                    .cron("10 * * * * *", ZoneOffset.UTC)
                    .timeLimit(Duration.ofSeconds(1))
                    .execute(run -> {
                        if (conduct.contains("reports")) {
                            traffic.recordRun("billing", true);
                        }
                        if (conduct.contains("throws")) {
                            throw new IOException("no paper");
                        }
                        cluster.sleep(Duration.ofSeconds(conduct.equals("hangs") ? 60 : 0));
                    });
            try (BlueGreen release = BlueGreen.builder(node, "shop")
                    .colour("blue")
                    .version("2.1")
                    .traffic(traffic)
                    .start()) {
                cluster.await("it is live", release::isLive);
                cluster.sleep(Duration.ofSeconds(15));

                assertThat(traffic.baseline().before().get("job billing").latest())
                        .isEqualTo(new Outcomes(succeeded, 0, 0, failed));
                assertThat(traffic.baseline()
                                        .before()
                                        .get("job billing")
                                        .variation()
                                        .usualTail()
                                > 0)
                        .as("a success is timed")
                        .isEqualTo(succeeded > 0);
                assertThat(JobBoard.of(node).job("billing").runs())
                        .extracting(RunResult::version)
                        .containsExactly("2.1");
            }
        }
    }
}
