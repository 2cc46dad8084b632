package dev.handover.examples.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TourTest {
    @Test
    void shouldExplainAFailureInOneSentenceAndKeepTheDetails(@TempDir Path logs) throws IOException {
        var failure = new AssertionError("not within " + Company.LONG + ": c is ready\nthe output of c");

        assertThat(Tour.explain(failure, logs).lines())
                .containsExactly(
                        "The tour has failed: this did not happen in 3 minutes: c is ready",
                        "The logs are in " + logs + ". Begin with tour.log.");
        assertThat(logs.resolve("tour.log"))
                .content()
                .contains("the output of c", "at " + getClass().getName());
    }
}
