package dev.handover.takeover.bluegreen;

import static dev.handover.takeover.bluegreen.TestService.plan;
import static dev.handover.takeover.bluegreen.TestService.result;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.replication.Simulated;
import dev.handover.takeover.bluegreen.TestService.One;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Work that runs only after the commit. */
@Simulated
@Tag(Tier.SLOW)
class ReleaseWatchTest {
    private final TestService service = new TestService();

    @AfterEach
    void end() {
        service.close();
    }

    @Test
    void shouldReportAFailedNightInALaterProcessAndGoBackOnlyByOrder() throws Exception {
        release();
        service.start("g2").traffic.recordRun("nightly", true);
        pass(30);

        BlueGreen blue = one("b1").blueGreen;
        assertThat(blue.regression().orElseThrow()).contains("green green-1@1 is worse", "more errors in job nightly");
        assertThat(blue.status().live()).isEqualTo("green");
        result(blue.rollBack());
        assertThat(blue.regression()).isEmpty();
    }

    @Test
    void shouldNotBlameTheReleaseOnceTheJobHasSucceeded() throws Exception {
        release();
        for (String run : List.of("first failure", "success", "later failure")) {
            one("g1").traffic.recordRun("nightly", !run.equals("success"));
            pass(5);
            assertThat(one("g1").blueGreen.regression().isPresent()).as(run).isEqualTo(run.equals("first failure"));
        }
    }

    @ParameterizedTest
    @CsvSource({"200,10,", "200,100,slower than before in GET /export", "500,10,more errors in GET /export"})
    void shouldJudgeARareRoute(int status, long millis, String finding) throws Exception {
        release();
        for (int call = 0; call < 6; call++) {
            one("g1").traffic.recordResponse("GET /export", millis * 1_000_000, status);
            pass(11);
        }

        assertThat(one("g1").blueGreen.regression().map(text -> text.replaceAll(".* it: | \\(.*", "")))
                .isEqualTo(Optional.ofNullable(finding));
    }

    @ParameterizedTest
    @CsvSource({"11,", "50,slower than before in job nightly"})
    void shouldTimeARareJob(long minutes, String finding) throws Exception {
        release();
        for (int night = 0; night < 4; night++) {
            one("g1").traffic.recordRun("nightly", TimeUnit.MINUTES.toNanos(minutes), false);
            pass(11);
        }

        assertThat(one("g1").blueGreen.regression().map(text -> text.replaceAll(".* it: | \\(.*", "")))
                .isEqualTo(Optional.ofNullable(finding));
    }

    private void release() throws Exception {
        service.analysis = DefaultAnalysis.DEFAULTS;
        service.colourSettings = builder -> builder.tick(Duration.ofMillis(500)).buildId("1");
        service.startAll("b1", "g1");
        pass(5);
        for (int night = 0; night < 10; night++) {
            one("b1").traffic.recordRun("nightly", TimeUnit.MINUTES.toNanos(10), false);
        }
        IntStream.range(0, 20).forEach(call -> one("b1").traffic.recordResponse("GET /export", 10_000_000, 200));
        assertThat(result(service.switchTo("b1", plan("green"))).comparison())
                .contains("did not run: job nightly, GET /export");
        pass(3);
    }

    private One one(String name) {
        return service.instances.get(name);
    }

    /** Lets simulated time pass. */
    private static void pass(int seconds) throws InterruptedException {
        TestEnvironment.current().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }
}
