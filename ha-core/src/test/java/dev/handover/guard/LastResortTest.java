package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All endpoints are gone, and then some are back. */
class LastResortTest {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final ManualTime time = new ManualTime();
    private final Instance a = new Instance("a");
    private final Instance b = new Instance("b");
    private final Instance c = new Instance("c");

    private static final class Instance {
        private final String name;
        private boolean up = true;
        private int calls;

        Instance(String name) {
            this.name = name;
        }

        String answer() throws IOException {
            calls++;
            if (!up) {
                throw new IOException("gone");
            }
            return name;
        }

        CompletableFuture<String> later() {
            try {
                return CompletableFuture.completedFuture(answer());
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    private EndpointGroup<Instance> group(UnaryOperator<EndpointGroupBuilder<Instance>> settings) {
        return settings.apply(EndpointGroup.<Instance>named("stock")
                        .time(time)
                        .endpoint("a", a)
                        .endpoint("b", b)
                        .endpoint("c", c))
                .build();
    }

    private static boolean isAnswered(EndpointGroup<Instance> group, boolean staged) {
        if (staged) {
            return !group.stage(Instance::later).isCompletedExceptionally();
        }
        try {
            group.call(Instance::answer);
            return true;
        } catch (Exception e) {
            return false;
        }
    }

    private void askFor(EndpointGroup<Instance> group, Duration duration, boolean staged) {
        for (long end = time.nanos() + duration.toNanos(); time.nanos() < end; time.advance(PAUSE)) {
            isAnswered(group, staged);
        }
    }

    private void allUp(boolean up) {
        a.up = b.up = c.up = up;
    }

    @ParameterizedTest
    @CsvSource({
        "5,false,false",
        "20,false,false",
        "600,false,false",
        "600,true,false",
        "600,false,true",
        "600,true,true"
    })
    void shouldFindTheFirstOneThatIsBackWithinASecond(int secondsGone, boolean idempotent, boolean staged) {
        EndpointGroup<Instance> made = group(g -> g);
        EndpointGroup<Instance> group = idempotent ? made.idempotent() : made;
        askFor(group, Duration.ofSeconds(2), staged);
        allUp(false);
        askFor(group, Duration.ofSeconds(secondsGone), staged);
        for (Instance instance : List.of(a, b, c)) {
            allUp(false);
            askFor(group, Duration.ofSeconds(60), staged);
            instance.up = true;
            long back = time.nanos();
            while (!isAnswered(group, staged)) {
                time.advance(PAUSE);
            }
            assertThat(time.nanos() - back)
                    .as(instance.name)
                    .isLessThan(Duration.ofSeconds(1).toNanos());
        }
    }

    @Test
    void shouldAskThoseThatAreGoneGently() {
        EndpointGroup<Instance> group = group(g -> g).idempotent();
        allUp(false);
        askFor(group, Duration.ofSeconds(60), false);
        a.calls = b.calls = c.calls = 0;
        askFor(group, Duration.ofSeconds(60), false);
        for (Instance instance : List.of(a, b, c)) {
            assertThat(instance.calls)
                    .as("twice a second, and what breakers and ejections let through")
                    .isBetween(110, 130);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUseAllAgainSoonWhenAllAreBack(boolean staged) {
        EndpointGroup<Instance> group = group(g -> g).idempotent();
        allUp(false);
        askFor(group, Duration.ofMinutes(10), staged);
        allUp(true);
        a.calls = b.calls = c.calls = 0;
        askFor(group, Duration.ofSeconds(2), staged);
        assertThat(List.of(a.calls, b.calls, c.calls)).allMatch(calls -> calls > 15);
    }

    @Test
    @NeedsBreakerClock
    void shouldSayWhenTheNextOneIsAsked() {
        EndpointGroup<Instance> group = group(g -> g);
        allUp(false);
        askFor(group, Duration.ofMinutes(10), false);
        List<Duration> waits = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            NoEndpointException refusal = null;
            while (refusal == null) {
                refusal = catchThrowableOfType(NoEndpointException.class, () -> {
                    try {
                        group.call(Instance::answer);
                    } catch (IOException e) {
                        time.advance(Duration.ofMillis(1)); // it was asked
                    }
                });
            }
            waits.add(refusal.retryAfter());
            int before = a.calls + b.calls + c.calls;
            time.advance(refusal.retryAfter());
            isAnswered(group, false);
            assertThat(a.calls + b.calls + c.calls).isGreaterThan(before);
        }
        assertThat(waits).allMatch(wait -> wait.compareTo(Duration.ofMillis(500)) <= 0);
    }

    @Test
    void shouldLetTheProbeAskInsteadOfCalls() {
        List<Instance> probed = new ArrayList<>();
        EndpointGroup<Instance> group = group(g -> g.probe(instance -> {
            probed.add(instance);
            return instance.later();
        }));
        allUp(false);
        askFor(group, Duration.ofMinutes(10), true);
        probed.clear();
        askFor(group, Duration.ofSeconds(10), true);
        assertThat(probed).hasSizeBetween(50, 70);
        b.up = true;
        long back = time.nanos();
        while (!isAnswered(group, true)) {
            time.advance(PAUSE);
        }
        assertThat(time.nanos() - back).isLessThan(Duration.ofSeconds(1).toNanos());
        group.close();
    }

    @Test
    void shouldLeaveABreakerOpenThatTheApplicationHasForcedOpen() {
        EndpointGroup<Instance> group = group(g -> g);
        for (String name : List.of("a", "b", "c")) {
            group.guard(name).orElseThrow().circuitBreaker().orElseThrow().transitionToForcedOpenState();
        }
        askFor(group, Duration.ofSeconds(60), false);
        assertThat(a.calls + b.calls + c.calls).isZero();
    }

    @Test
    void shouldFindOneThatIsBackWhileEarlierCallsStillHang() {
        EndpointGroup<Instance> group = group(g -> g.guard(guard -> guard.timeLimit(Duration.ofSeconds(30))));
        allUp(false);
        askFor(group, Duration.ofSeconds(20), true);
        List<CompletableFuture<String>> hanging = new ArrayList<>();
        for (int i = 0; i < 100; i++) { // packets are dropped now
            hanging.add(group.stage(instance -> new CompletableFuture<>()));
            time.advance(PAUSE);
        }
        b.up = true;
        long back = time.nanos();
        while (!isAnswered(group, true)) {
            time.advance(PAUSE);
        }
        assertThat(time.nanos() - back).isLessThan(Duration.ofSeconds(1).toNanos());
        hanging.forEach(result -> result.cancel(true));
        assertThat(group.endpoints()).extracting(EndpointStatus::underWay).containsOnly(0);
    }
}
