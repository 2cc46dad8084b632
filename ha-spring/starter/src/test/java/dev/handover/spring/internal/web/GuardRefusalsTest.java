package dev.handover.spring.internal.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.guard.Guard;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class GuardRefusalsTest {
    private long seconds;
    private final GuardRefusals refusals = new GuardRefusals(() -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldNameEachGuardOnceAMinuteAndOnlyInTheLog(CapturedOutput output) {
        refuse("stock", "/first");
        seconds = 59;
        refuse("stock", "/second");
        refuse("prices", "/third");
        seconds = 60;
        refuse("stock", "/fourth");

        assertThat(output.getAll())
                .contains("GET /first is answered with 503: guard 'stock'")
                .doesNotContain("GET /second is answered with 503: guard")
                .contains("GET /third is answered with 503: guard 'prices'")
                .contains("GET /fourth is answered with 503: guard 'stock'");
    }

    private void refuse(String name, String path) {
        Guard guard = Guard.named(name).rateLimit(() -> false).build();
        Throwable failure = new CompletionException(catchThrowable(() -> guard.call(() -> 1)));
        HttpProblem problem = HttpProblem.of(failure);
        problem.log(LoggerFactory.getLogger(MvcProblems.class), refusals, "GET", path, failure);
        assertThat(problem.body(path).toString()).doesNotContain(name);
    }
}
