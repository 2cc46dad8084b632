package dev.handover.spring.internal.web;

import dev.handover.logging.internal.Loggers;
import java.util.Map;
import org.slf4j.Logger;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.codec.HttpMessageWriter;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import reactor.core.publisher.Mono;

/** Answers requests whose Spring WebFlux controller throws an exception of Handover. */
public final class WebFluxProblems implements WebExceptionHandler, Ordered {
    private static final Logger LOG = Loggers.of(WebFluxProblems.class);
    private static final ResolvableType BODY = ResolvableType.forClass(ProblemDetail.class);

    private final GuardRefusals refusals = new GuardRefusals(System::nanoTime);
    private final ServerCodecConfigurer codecs;
    private final int order;

    public WebFluxProblems(ServerCodecConfigurer codecs, int order) {
        this.codecs = codecs;
        this.order = order;
    }

    @Override
    public int getOrder() {
        return order;
    }

    @Override
    public Mono<Void> handle(ServerWebExchange exchange, Throwable failure) {
        ServerHttpResponse response = exchange.getResponse();
        HttpProblem problem = response.isCommitted() ? null : HttpProblem.of(failure);
        if (problem == null) {
            return Mono.error(failure);
        }
        ServerHttpRequest request = exchange.getRequest();
        problem.log(LOG, refusals, request.getMethod().name(), request.getURI().getRawPath(), failure);
        response.setStatusCode(problem.status());
        response.getHeaders().clearContentHeaders();
        String retryAfter = problem.retryAfterSeconds();
        if (retryAfter != null) {
            response.getHeaders().set(HttpHeaders.RETRY_AFTER, retryAfter);
        }
        return write(problem.body(request.getPath().toString()), response);
    }

    /** Writes the body. Without a writer for JSON, the answer has no body. */
    private Mono<Void> write(ProblemDetail body, ServerHttpResponse response) {
        for (HttpMessageWriter<?> writer : codecs.getWriters()) {
            if (writer.canWrite(BODY, MediaType.APPLICATION_PROBLEM_JSON)) {
                @SuppressWarnings("unchecked") // canWrite has confirmed the type
                HttpMessageWriter<ProblemDetail> able = (HttpMessageWriter<ProblemDetail>) writer;
                return able.write(Mono.just(body), BODY, MediaType.APPLICATION_PROBLEM_JSON, response, Map.of());
            }
        }
        return response.setComplete();
    }
}
