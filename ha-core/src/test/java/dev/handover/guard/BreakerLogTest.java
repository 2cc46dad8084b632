package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.guard.internal.ForcedBreakers;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class BreakerLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Guard.class);
    private final Level level = logger.getLevel();
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final ManualTime time = new ManualTime();
    private final Guard guard = Guard.named("logged").time(time).build();

    @BeforeEach
    void listen() {
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    @AfterEach
    void end() {
        logger.detachAppender(appender);
        logger.setLevel(level);
    }

    @Test
    @NeedsBreakerClock
    void shouldLogTheBeginningAndTheEndOfALongOutage() {
        calls(true, 31);
        assertThat(lines()).singleElement().asString().contains("[WARN]", "is open", "10 calls, 10 failed");
        calls(true, 31);
        calls(false, 0);
        assertThat(lines()).hasSize(2).last().asString().contains("[INFO]", "permits calls again");
    }

    @Test
    @NeedsBreakerClock
    void shouldDelayTheWarningOfABreakerThatOpensAgainAtOnce() {
        calls(true, 2);
        calls(false, 0);
        guard.circuitBreaker().orElseThrow().transitionToForcedOpenState();
        calls(false, 8);
        assertThat(lines()).hasSize(2);
        calls(false, 0);
        assertThat(lines()).hasSize(3).last().asString().contains("opened by hand");
    }

    @Test
    void shouldNotWarnIfASwitchBeginsDuringACall() {
        guard.run(() -> switchOpen(guard));

        assertThat(guard.status().breaker()).isEqualTo("switched open");
        assertThat(lines()).isEmpty();
    }

    @Test
    void shouldAttributeARefusalToASwitchThatBeginsDuringAdmission() {
        CircuitBreaker breaker = guard.circuitBreaker().orElseThrow();
        breaker.transitionToOpenState();
        breaker.getEventPublisher().onCallNotPermitted(event -> switchOpen(guard));

        assertThatThrownBy(() -> guard.run(() -> {})).hasMessageContaining("switched open by an operator");
        assertThat(guard.internals().refusedWithoutSwitch()).isZero();
        assertThat(lines()).isEmpty();
    }

    private static void switchOpen(Guard guard) {
        BreakerSwitch open = new BreakerSwitch(guard.name(), true, "ada", Instant.now(), null);
        ForcedBreakers.apply(List.of(guard.registry()), Map.of(guard.name(), open));
    }

    @Test
    void shouldNotBlameTheServiceForRefusalsOfTheRateLimiter() {
        RateLimiterConfig one = RateLimiterConfig.custom()
                .limitForPeriod(1)
                .limitRefreshPeriod(Duration.ofDays(1))
                .timeoutDuration(Duration.ZERO)
                .build();
        GuardRegistry registry = GuardRegistry.sharing(
                CircuitBreakerRegistry.of(Map.of("logged", CircuitBreakerConfig.ofDefaults())),
                null,
                null,
                null,
                RateLimiterRegistry.of(Map.of("logged", one)),
                List.of());
        Guard limited = Guard.named("logged").time(time).in(registry).build();
        for (int i = 0; i < 100; i++) {
            limited.stage(() -> CompletableFuture.completedFuture(1));
        }

        assertThat(lines())
                .singleElement()
                .asString()
                .contains("your rate limiter", "RequestNotPermitted")
                .doesNotContain("check the called service");
    }

    @Test
    void shouldWarnOnceAMinuteOfABulkheadThatIsFullOfHangingCalls() {
        Guard narrow = Guard.named("logged")
                .time(time)
                .withoutCircuitBreaker()
                .bulkhead(1)
                .build();
        narrow.run(() -> {
            for (int second = 0; second < 70; second++) {
                narrow.stage(CompletableFuture::new);
                assertThat(lines()).hasSize(second < 2 ? 0 : second < 62 ? 1 : 2);
                time.advance(Duration.ofSeconds(1));
            }
        });
        assertThat(lines().get(0)).contains("[WARN]", "still run after their time limit", "give its client a time-out");
    }

    private void calls(boolean fail, int secondsAfterwards) {
        for (int i = 0; i < 10; i++) {
            guard.stage(() ->
                    fail ? CompletableFuture.failedFuture(new IOException()) : CompletableFuture.completedFuture(1));
        }
        time.advance(Duration.ofSeconds(secondsAfterwards));
    }

    private List<String> lines() {
        return appender.list.stream()
                .map(Object::toString)
                .filter(line -> line.contains("'logged'"))
                .toList();
    }
}
