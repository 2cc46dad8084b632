package dev.handover.spring.internal.bluegreen;

import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;

/**
 * Records the requests of a servlet application. An instance that is not live ends each connection after its answer,
 * because a balancer of connections, such as a Kubernetes Service, moves no open one.
 */
final class ServletTraffic implements Filter, Ordered {
    /** Named here, because the application may use another web framework. */
    private static final String PATTERN = "org.springframework.web.servlet.HandlerMapping.bestMatchingPattern";

    private final Traffic traffic;
    private final ProbePaths probes;

    ServletTraffic(Traffic traffic, ProbePaths probes) {
        this.traffic = traffic;
        this.probes = probes;
    }

    /** Comes before the filters that can fail, such as those of sessions and security. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 30;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!(request instanceof HttpServletRequest asked)
                || !(response instanceof HttpServletResponse answer)
                || probes.contains(
                        asked.getRequestURI().substring(asked.getContextPath().length()))) {
            chain.doFilter(request, response);
            return;
        }
        if (!traffic.isLive()
                && asked.getProtocol().startsWith("HTTP/1")
                && !"websocket".equalsIgnoreCase(asked.getHeader("Upgrade"))) {
            answer.setHeader("Connection", "close");
        }
        long began = traffic.enter();
        OverdueRequests.Request watched =
                traffic.overdue().begin(asked.getMethod(), () -> asked.getAttribute(PATTERN), answer::isCommitted);
        boolean thrown = true;
        try {
            chain.doFilter(request, response);
            thrown = false;
        } finally {
            traffic.leave();
            watched.end(true); // an asynchronous request has the server's time-out
            if (!thrown && request.isAsyncStarted()) {
                request.getAsyncContext()
                        .addListener(
                                new Completion(traffic, began, asked.getMethod(), asked.getAttribute(PATTERN), answer));
            } else {
                traffic.record(
                        began, asked.getMethod(), asked.getAttribute(PATTERN), thrown ? 500 : answer.getStatus());
            }
        }
    }

    /** Records an asynchronous request. It is also completed after an error or a time-out. */
    private record Completion(
            Traffic traffic, long beganNanos, String method, @Nullable Object pattern, HttpServletResponse answer)
            implements AsyncListener {
        @Override
        public void onComplete(AsyncEvent event) {
            traffic.record(beganNanos, method, pattern, answer.getStatus());
        }

        @Override
        public void onStartAsync(AsyncEvent event) {
            event.getAsyncContext().addListener(this);
        }

        @Override
        public void onTimeout(AsyncEvent event) {}

        @Override
        public void onError(AsyncEvent event) {}
    }
}
