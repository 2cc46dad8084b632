package dev.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitTest {
    private static final Duration SHORT = Duration.ofMillis(10);

    private final AtomicInteger calls = new AtomicInteger();
    private final IOException failure = new IOException("refused");
    private final Callable<Boolean> failing = () -> {
        calls.incrementAndGet();
        throw failure;
    };

    @Test
    void shouldReturnTheFirstWantedValue() {
        assertThat(Await.value("three calls", calls::incrementAndGet, count -> count >= 3))
                .isEqualTo(3);
    }

    @Test
    void shouldDescribeTheLastStateWhenTheLimitIsExceeded() {
        assertThatThrownBy(() -> Await.until(SHORT, () -> calls + " calls", () -> calls.incrementAndGet() < 0))
                .isInstanceOf(AssertionError.class)
                .hasMessage("not within PT0.01S: " + calls + " calls");
    }

    @Test
    void shouldFailAtTheFirstException() {
        assertThatThrownBy(() -> Await.until("an answer", failing))
                .hasMessageContaining("an answer")
                .hasCause(failure);
        assertThat(calls).hasValue(1);
    }

    @Test
    void shouldRetryAfterExceptionsIfAskedTo() {
        Await.despiteExceptions("an answer", () -> calls.get() == 2 || failing.call());

        assertThatThrownBy(() -> Await.despiteExceptions("an answer", SHORT, failing))
                .hasMessage("not within PT0.01S: an answer")
                .hasCause(failure);
    }

    @Test
    void shouldFailAndKeepTheFlagWhenInterrupted() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Await.until("nothing", () -> false)).hasCauseInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
