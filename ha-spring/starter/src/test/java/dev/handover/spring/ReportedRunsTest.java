package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.ArgumentMatchers.longThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;

import dev.handover.Tier;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Which runs of jobs count in a switch. */
@Tag(Tier.SLOW)
class ReportedRunsTest {
    static class Billing {
        @LeaderOnly
        public void now(Runnable work) {
            work.run();
        }

        @LeaderOnly
        public CompletableFuture<String> later(CompletableFuture<String> work) {
            return work;
        }

        @LeaderOnly
        public Mono<String> reactive(CompletableFuture<String> work) {
            return Mono.fromFuture(work);
        }
    }

    private final Throne throne = new Throne();
    private final TrafficMonitor traffic = mock(TrafficMonitor.class);
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
            .withBean(Throne.class, () -> throne)
            .withBean(BlueGreen.class, () -> mock(BlueGreen.class))
            .withBean(TrafficMonitor.class, () -> traffic)
            .withBean(Billing.class);

    @EnableScheduling
    static class Ticking {
        @LeaderOnly
        @Scheduled(fixedDelay = 50)
        public void tick() {}
    }

    @Test
    void shouldDeclareAScheduledJobBeforeItsFirstRun() {
        runner.withUserConfiguration(Ticking.class).run(context -> {
            verify(traffic, timeout(60_000)).declareJob("Ticking.tick");
            throne.give(1);
            verify(traffic, timeout(60_000).atLeastOnce()).recordRun(eq("Ticking.tick"), anyLong(), eq(false));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"succeeds", "fails", "is deposed", "is skipped"})
    void shouldReportOnlyRunsThatEndByThemselves(String fate) {
        runner.run(context -> {
            Billing billing = context.getBean(Billing.class);
            if (!fate.equals("is skipped")) {
                throne.give(1);
            }
            CompletableFuture<String> work = new CompletableFuture<>();
            billing.later(work.copy());
            billing.reactive(work.copy()).toFuture();
            Runnable call = () -> billing.now(() -> {
                switch (fate) {
                    case "succeeds" -> work.complete("done");
                    case "is deposed" -> throne.take();
                    default -> {}
                }
                work.completeExceptionally(new IOException("a column is missing"));
                work.join();
            });
            if (fate.equals("fails") || fate.equals("is deposed")) {
                assertThatThrownBy(call::run).hasCauseInstanceOf(IOException.class);
            } else {
                call.run();
            }
            if (!fate.startsWith("is")) {
                for (String job : List.of("Billing.now", "Billing.later", "Billing.reactive")) {
                    verify(traffic).recordRun(eq(job), longThat(nanos -> nanos > 0), eq(fate.equals("fails")));
                }
            }
            verifyNoMoreInteractions(traffic);
        });
    }
}
