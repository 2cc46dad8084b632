package dev.handover.spring.internal.web;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import dev.handover.shared.internal.adapters.RequestThreads;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;

/**
 * Answers requests whose session cannot be read or stored, or for which another filter throws an exception of Handover.
 * It writes the answer itself, because an error dispatch would wait for the session again. The controller may have run,
 * so the answer does not claim that nothing was changed.
 */
public final class ProblemFilter implements Filter, Ordered {
    private static final Logger LOG = Loggers.of(ProblemFilter.class);

    /** Comes before the filter of Spring Session, and after those that observe requests. */
    private static final int ORDER = HIGHEST_PRECEDENCE + 40;

    private final GuardRefusals refusals = new GuardRefusals(System::nanoTime);

    @Override
    public int getOrder() {
        return ORDER;
    }

    @Override
    @SuppressWarnings("try") // the mark only has to be closed
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try (Registration mark = RequestThreads.enter()) {
            chain.doFilter(request, response);
        } catch (ServletException | RuntimeException e) {
            HttpProblem problem = response.isCommitted() ? null : HttpProblem.of(e);
            if (problem == null
                    || !problem.status().is5xxServerError()
                    || !(request instanceof HttpServletRequest asked)
                    || !(response instanceof HttpServletResponse answer)) {
                throw e;
            }
            problem.log(LOG, refusals, asked.getMethod(), asked.getRequestURI(), e);
            write(problem, answer);
        }
    }

    private static void write(HttpProblem problem, HttpServletResponse response) throws IOException {
        HttpStatus status = problem.status();
        response.reset();
        response.setStatus(status.value());
        response.setHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        String retryAfter = problem.retryAfterSeconds();
        if (retryAfter != null) {
            response.setHeader(HttpHeaders.RETRY_AFTER, retryAfter);
        }
        response.setContentType(MediaType.APPLICATION_PROBLEM_JSON_VALUE);
        String body = "{\"title\":\"" + status.getReasonPhrase() + "\",\"status\":" + status.value()
                + ",\"detail\":\"The service cannot complete this request at the moment.\"}";
        response.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    }
}
