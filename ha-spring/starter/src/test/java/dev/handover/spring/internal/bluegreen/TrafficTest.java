package dev.handover.spring.internal.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.reactive.HandlerMapping;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

class TrafficTest {
    private long seconds;
    private final Traffic traffic =
            new Traffic(new TrafficMonitor(), Duration.ofSeconds(10), () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldNameRoutesThatClientsCannotMultiply() {
        RouteNames names = new RouteNames();
        assertThat(names.of("POST", "/orders/{id}", 404)).isEqualTo("POST /orders/{id}");
        assertThat(names.of("GET", "/**", 200)).isEqualTo("GET /**");
        assertThat(Arrays.asList(
                        names.of("GET", "/**", 404), names.of("ANY", "/orders", 200), names.of("GET", null, 401)))
                .containsOnlyNulls();
    }

    @Test
    void shouldNotBeReadyWhileAnIndicatorHangs() {
        List<Runnable> checks = new ArrayList<>();
        PolledReadiness readiness =
                new PolledReadiness(Optional::empty, checks::add, () -> TimeUnit.SECONDS.toNanos(seconds));
        assertThat(readiness.problem()).isPresent();
        checks.remove(0).run();
        seconds += 1;
        assertThat(readiness.problem()).isEmpty();
        seconds += 11;
        assertThat(readiness.problem().orElseThrow()).contains("has not answered");
        assertThat(checks).hasSize(1);
    }

    @Test
    void shouldServeUntilTheBalancerHasNoticedBothColours() {
        assertThat(traffic.isWanted()).isFalse();
        traffic.live(true);
        traffic.live(false);

        seconds = 9;
        assertThat(traffic.isWanted()).isTrue();
        seconds = 19;
        assertThat(traffic.isWanted()).isFalse();
        assertThat(traffic.hasEnded()).isFalse();
        traffic.enter();
        seconds = 20;
        assertThat(traffic.hasEnded()).isFalse();
        traffic.leave();
        assertThat(traffic.hasEnded()).isTrue();
    }

    @Test
    void shouldTellAHangingServletFromAStreamAndALongPoll() throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", "/orders/7");
        request.setAttribute(
                org.springframework.web.servlet.HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, "/orders/{id}");
        ServletTraffic filter = new ServletTraffic(traffic, new ProbePaths(new MockEnvironment()));

        filter.doFilter(request, new MockHttpServletResponse(), (asked, answer) -> {
            assertThat(traffic.overdue().byRoute()).isEmpty();
            seconds = 11;
            filter.doFilter(new MockHttpServletRequest("GET", "/"), new MockHttpServletResponse(), (in, out) -> {});
            assertThat(traffic.overdue().byRoute()).isEqualTo(Map.of("GET /orders/{id}", 1));
            answer.flushBuffer();
            assertThat(traffic.overdue().byRoute()).isEmpty();
        });

        assertThat(traffic.overdue().byRoute()).isEqualTo(Map.of("GET /orders/{id}", 0));
    }

    @Test
    void shouldTellAHangingReactiveRouteFromAStreamAndALongPoll() {
        Disposable cancelled = ask("/orders", "application/json", Mono.never());
        ask("/orders", "application/json", Mono.never());
        ask("/events", "text/event-stream", Mono.never());
        CompletableFuture<Void> news = new CompletableFuture<>();
        ask("/poll", "application/json", Mono.fromFuture(news));
        Disposable poll = ask("/poll", "application/json", Mono.never());

        seconds = 11;
        cancelled.dispose();
        news.complete(null);
        poll.dispose();

        assertThat(traffic.overdue().byRoute()).isEqualTo(Map.of("GET /orders", 2, "GET /poll", 0));
        seconds = 72;
        assertThat(traffic.overdue().byRoute()).isEqualTo(Map.of("GET /orders", 1));
    }

    private Disposable ask(String path, String type, Mono<Void> answer) {
        MockServerWebExchange exchange = MockServerWebExchange.from(MockServerHttpRequest.get(path));
        exchange.getAttributes().put(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, path);
        exchange.getResponse().getHeaders().set("Content-Type", type);
        return new ReactiveTraffic(traffic, new ProbePaths(new MockEnvironment()), false)
                .filter(exchange, asked -> answer)
                .subscribe();
    }

    @Test
    void shouldReportReadinessAndOverdueRequests() {
        ApplicationAvailabilityBean availability = new ApplicationAvailabilityBean();
        ApplicationHooks hooks =
                new ApplicationHooks(new StaticListableBeanFactory(Map.of("availability", availability)), traffic);
        assertThat(hooks.acceptsTraffic()).isFalse();
        hooks.start();
        assertThat(hooks.acceptsTraffic()).isFalse();

        availability.onApplicationEvent(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
        ask("/orders", "application/json", Mono.never());
        seconds = 11;

        Await.until("the readiness group has answered", hooks::acceptsTraffic);
        hooks.close();
        assertThat(hooks.overdueRequests()).isEqualTo(Map.of("GET /orders", 1));
    }

    @ParameterizedTest
    @CsvSource({
        "/actuator,/actuator/health/traffic,true",
        "/actuator,/actuators,false",
        "/,/health/traffic,true",
        "/,/orders,false",
        "/manage/,/manage/health,true",
        "/actuator,/up,true"
    })
    void shouldNotCountProbesAsRequests(String base, String path, boolean probe) {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("management.endpoints.web.base-path", base)
                .withProperty("management.endpoint.health.group.mine.additional-path", "server:/up");

        assertThat(new ProbePaths(environment).contains(path)).isEqualTo(probe);
    }
}
