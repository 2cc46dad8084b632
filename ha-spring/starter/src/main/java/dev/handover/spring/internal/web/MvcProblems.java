package dev.handover.spring.internal.web;

import dev.handover.logging.internal.Loggers;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.server.ServletServerHttpResponse;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/**
 * Answers requests whose Spring MVC controller throws an exception of Handover. It is asked last, after the exception
 * handlers of the application. It writes the answer itself, because an error dispatch would pass through the
 * application's security again.
 */
public final class MvcProblems implements HandlerExceptionResolver, Ordered {
    private static final Logger LOG = Loggers.of(MvcProblems.class);

    private final GuardRefusals refusals = new GuardRefusals(System::nanoTime);
    private final ObjectProvider<RequestMappingHandlerAdapter> adapters;

    public MvcProblems(ObjectProvider<RequestMappingHandlerAdapter> adapters) {
        this.adapters = adapters;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception failure) {
        HttpProblem problem = response.isCommitted() ? null : HttpProblem.of(failure);
        if (problem == null) {
            return null;
        }
        problem.log(LOG, refusals, request.getMethod(), request.getRequestURI(), failure);
        response.setStatus(problem.status().value());
        String retryAfter = problem.retryAfterSeconds();
        if (retryAfter != null) {
            response.setHeader(HttpHeaders.RETRY_AFTER, retryAfter);
        }
        try {
            write(problem.body(request.getRequestURI()), response);
        } catch (IOException e) {
            LOG.debug("The client did not wait for its answer", e);
        }
        return new ModelAndView();
    }

    /** Writes the body. Without a converter for JSON, the answer has no body. */
    private void write(ProblemDetail body, HttpServletResponse response) throws IOException {
        for (RequestMappingHandlerAdapter adapter : adapters) {
            for (HttpMessageConverter<?> converter : adapter.getMessageConverters()) {
                if (converter.canWrite(ProblemDetail.class, MediaType.APPLICATION_PROBLEM_JSON)) {
                    @SuppressWarnings("unchecked") // canWrite has confirmed the type
                    HttpMessageConverter<ProblemDetail> able = (HttpMessageConverter<ProblemDetail>) converter;
                    ServletServerHttpResponse out = new ServletServerHttpResponse(response);
                    able.write(body, MediaType.APPLICATION_PROBLEM_JSON, out);
                    out.flush();
                    return;
                }
            }
        }
    }
}
