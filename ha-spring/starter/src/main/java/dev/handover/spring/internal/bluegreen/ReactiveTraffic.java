package dev.handover.spring.internal.bluegreen;

import org.springframework.core.Ordered;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/**
 * Does for WebFlux what {@link ServletTraffic} does. A request counts until its answer begins, when the handlers of
 * exceptions have chosen the status.
 */
final class ReactiveTraffic implements WebFilter, Ordered {
    /** Named here, because the application may use another web framework. */
    private static final String PATTERN = "org.springframework.web.reactive.HandlerMapping.bestMatchingPattern";

    private final Traffic traffic;
    private final ProbePaths probes;
    private final boolean http2;

    /** @param http2 whether the server may use HTTP/2, which forbids the header {@code Connection} */
    ReactiveTraffic(Traffic traffic, ProbePaths probes, boolean http2) {
        this.traffic = traffic;
        this.probes = probes;
        this.http2 = http2;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 30;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        if (probes.contains(
                        exchange.getRequest().getPath().pathWithinApplication().value())
                || "websocket"
                        .equalsIgnoreCase(exchange.getRequest().getHeaders().getUpgrade())) {
            return chain.filter(exchange);
        }
        ServerHttpResponse response = exchange.getResponse();
        long began = traffic.enter();
        traffic.leave(); // like an asynchronous servlet request, it may be a long poll, which no drain waits for
        OverdueRequests.Request watched = traffic.overdue()
                .begin(
                        exchange.getRequest().getMethod().name(),
                        () -> exchange.getAttribute(PATTERN),
                        () -> isStream(response));
        response.beforeCommit(() -> Mono.fromRunnable(() -> {
            watched.end(true);
            if (!traffic.isLive() && !http2) {
                response.getHeaders().set("Connection", "close");
            }
            HttpStatusCode status = response.getStatusCode();
            traffic.record(
                    began,
                    exchange.getRequest().getMethod().name(),
                    exchange.getAttribute(PATTERN),
                    status == null ? 200 : status.value());
        }));
        return Mono.defer(() -> chain.filter(exchange)).doFinally(signal -> watched.end(signal != SignalType.CANCEL));
    }

    /** A stream has its content type at once, but sends the headers only with its first element. */
    private static boolean isStream(ServerHttpResponse response) {
        String type = response.getHeaders().getFirst("Content-Type");
        return type != null && (type.startsWith("text/event-stream") || type.startsWith("application/x-ndjson"));
    }
}
