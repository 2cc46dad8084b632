package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.core.ContextPropagator;
import io.micrometer.context.ContextRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;

/** Retries, hedged calls and fallbacks: when they run, and with which context. */
class LaterAttemptsTest {
    private static final ThreadLocal<String> TRACE = new ThreadLocal<>();
    private static final ThreadLocal<String> USER = new ThreadLocal<>();

    private final ManualTime time = new ManualTime();
    private final List<String> seen = new ArrayList<>();
    private final GuardRegistry registry = GuardRegistry.sharing(null, null, null, null, null, List.of(new Users()));
    private final Guard guard =
            Guard.named("stock").time(time).in(registry).retry(2).build().idempotent();

    private static final class Users implements ContextPropagator<String> {
        @Override
        public Supplier<Optional<String>> retrieve() {
            return () -> Optional.ofNullable(USER.get());
        }

        @Override
        public Consumer<Optional<String>> copy() {
            return user -> user.ifPresent(USER::set);
        }

        @Override
        public Consumer<Optional<String>> clear() {
            return user -> USER.remove();
        }
    }

    static final class NotFound extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public int status() {
            return 404;
        }
    }

    @AfterEach
    void clear() {
        ContextRegistry.getInstance().removeThreadLocalAccessor("trace");
        MDC.clear();
        TRACE.remove();
        USER.remove();
    }

    private static void serve(String tenant) {
        ContextRegistry.getInstance().registerThreadLocalAccessor("trace", TRACE);
        MDC.put("tenant", tenant);
        TRACE.set(tenant);
        USER.set(tenant);
    }

    private static String context() {
        return MDC.get("tenant") + " " + TRACE.get() + " " + USER.get();
    }

    private CompletableFuture<String> hang() {
        seen.add(context());
        return new CompletableFuture<>();
    }

    private CompletableFuture<String> notFound() {
        seen.add("404");
        throw new NotFound();
    }

    private EndpointGroup<String> group() {
        return EndpointGroup.<String>named("prices")
                .time(time)
                .in(registry)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .hedgeAfter(Duration.ofMillis(50))
                .build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheCallersContextOnAThreadThatServesAnotherTenant(boolean hasContext) {
        serve("north");
        if (!hasContext) {
            clear();
        }
        String caller = context();
        try (var group = group()) {
            CompletableFuture<String> result = guard.stageOrElse(this::hang, failure -> context());
            group.idempotent().stage(address -> hang());
            serve("south");
            time.advance(Duration.ofSeconds(10));
            assertThat(seen).hasSize(4).containsOnly(caller);
            assertThat(result).isCompletedWithValue(caller);
            assertThat(context()).isEqualTo("south south south");
        }
    }

    @Test
    void shouldRepeatNotFoundOnlyIfTheSettingsNameIt() {
        assertThatThrownBy(() -> guard.get(this::notFound)).isInstanceOf(NotFound.class);
        try (var group = group()) {
            assertThat(group.idempotent().stage(address -> notFound())).isCompletedExceptionally();
        }
        assertThat(seen).hasSize(2);
        Guard named = Guard.named("named")
                .time(time)
                .retry(retry -> retry.retryExceptions(NotFound.class))
                .build();
        assertThatThrownBy(() -> named.idempotent().get(this::notFound)).isInstanceOf(NotFound.class);
        assertThat(seen).hasSize(5);
    }

    @Test
    void shouldFallBackAfterTheLastFailureAndAfterARefusal() throws InterruptedException {
        assertThat(guard.<String>callOrElse(
                        () -> {
                            throw new IOException("down");
                        },
                        Exception::getMessage))
                .isEqualTo("down");
        assertThat(guard.status().failed()).isEqualTo(2);
        guard.circuitBreaker().orElseThrow().transitionToOpenState();
        assertThat(guard.<Object>callOrElse(() -> "tea", failure -> failure)).isInstanceOf(GuardOpenException.class);
    }

    @Test
    void shouldNotFallBackIfTheCallerMustStop() {
        assertThatThrownBy(() -> guard.callOrElse(
                        () -> {
                            throw new InterruptedException();
                        },
                        failure -> seen.add("fallback")))
                .isInstanceOf(InterruptedException.class);
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        guard.stageOrElse(() -> answer, failure -> seen.add("fallback")).cancel(true);
        assertThat(answer).isCancelled();
        assertThat(seen).isEmpty();
    }
}
