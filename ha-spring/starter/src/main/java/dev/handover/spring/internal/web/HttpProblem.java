package dev.handover.spring.internal.web;

import dev.handover.CommandRejectedException;
import dev.handover.FencedException;
import dev.handover.HandoverException;
import dev.handover.LastCopyException;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaFaultedException;
import dev.handover.guard.GuardRefusedException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * The answer to an HTTP client after an exception of Handover. Messages of exceptions are written for the application's
 * developers and operators, so a client does not get them. The only exception is the text of a rejection, which the
 * application wrote for its callers.
 *
 * @param retryAfter null if the answer does not invite the client to send the request again
 */
record HttpProblem(HttpStatus status, Advice advice, String detail, @Nullable Duration retryAfter) {
    /** Largest number of causes that are examined. Real chains are shorter, but causes can form a cycle. */
    private static final int MAX_CAUSES = 32;

    /** Its constant has different names in Spring 6 and 7. */
    private static final HttpStatus UNPROCESSABLE = HttpStatus.valueOf(422);

    private static final Duration A_MOMENT = Duration.ofSeconds(1);

    /** Matches rejections whose text comes from Handover itself, for developers and operators. */
    private static final Pattern WRITTEN_BY_HANDOVER = Pattern.compile(
            "the command (at index [0-9]+ of epoch [0-9]+ was not applied: |is no whole envelope: ).*", Pattern.DOTALL);

    /** Whether the client may send the request again. The answer contains this as the property {@code retry}. */
    enum Advice {
        /** Nothing was applied, so the client may send the request again. */
        SAFE("safe"),
        /** The request may have been applied, so sending it again may apply it twice. */
        MAY_APPLY_TWICE("may-apply-twice"),
        /** The same request will be refused again. */
        NEVER("never");

        private final String word;

        Advice(String word) {
            this.word = word;
        }
    }

    /**
     * Returns the answer for the exception of Handover in a failure and its causes.
     *
     * @return null if there is none, or if the application has given the failure an HTTP status of its own
     */
    static @Nullable HttpProblem of(Throwable failure) {
        HandoverException found = null;
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
            if (found == null && hasOwnStatus(cause)) {
                return null;
            }
            if (cause instanceof HandoverException known) {
                if (known.retry() == HandoverException.Retry.MAY_APPLY_TWICE) {
                    return unknownOutcome();
                }
                found = found == null ? known : found;
            }
        }
        return found == null ? null : of(found);
    }

    private static boolean hasOwnStatus(Throwable failure) {
        return failure instanceof ErrorResponse
                || AnnotatedElementUtils.hasAnnotation(failure.getClass(), ResponseStatus.class);
    }

    private static @Nullable HttpProblem of(HandoverException failure) {
        if (failure instanceof CommandRejectedException) {
            return new HttpProblem(UNPROCESSABLE, Advice.NEVER, reason(failure), null);
        }
        if (failure instanceof LastCopyException) {
            return new HttpProblem(
                    HttpStatus.CONFLICT,
                    Advice.NEVER,
                    "The current state of the service does not allow this. Nothing was changed.",
                    null);
        }
        Duration known = failure.retryAfter();
        boolean anotherInstanceCan = failure instanceof FencedException
                || failure instanceof ReplicaClosedException
                || failure instanceof ReplicaFaultedException;
        return failure.retry() == HandoverException.Retry.SAFE || anotherInstanceCan
                ? new HttpProblem(
                        HttpStatus.SERVICE_UNAVAILABLE,
                        Advice.SAFE,
                        "The service cannot do this at the moment. Nothing was changed; send the request again.",
                        known == null ? A_MOMENT : known)
                : null;
    }

    private static HttpProblem unknownOutcome() {
        return new HttpProblem(
                HttpStatus.GATEWAY_TIMEOUT,
                Advice.MAY_APPLY_TWICE,
                "The outcome is unknown: the request may have been carried out, or may be yet."
                        + " Look at its effect before you send it again.",
                null);
    }

    private static String reason(HandoverException rejection) {
        String written = rejection.getMessage();
        return written == null
                        || written.isBlank()
                        || WRITTEN_BY_HANDOVER.matcher(written).matches()
                ? "The request was rejected. Nothing was changed."
                : written;
    }

    /**
     * Returns the body of the answer.
     *
     * @param path the path of the request, as it was sent
     */
    ProblemDetail body(String path) {
        ProblemDetail body = ProblemDetail.forStatusAndDetail(status, detail);
        body.setInstance(uri(path));
        body.setProperty("retry", advice.word);
        return body;
    }

    /** Returns the path as a URI; null for an invalid path that a lenient server has accepted. */
    private static @Nullable URI uri(String path) {
        try {
            return new URI(path);
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /**
     * Logs the exception, because the client does not get its message. Refusals are normal and can be frequent, so they
     * are logged at DEBUG, except a few that name the guard.
     */
    void log(Logger log, GuardRefusals refusals, String method, String path, Throwable failure) {
        if (advice == Advice.MAY_APPLY_TWICE) {
            log.warn("{} {} is answered with {}: {}", method, path, status.value(), failure.toString());
            return;
        }
        GuardRefusedException refusal = refusals.select(failure);
        if (refusal != null) {
            log.warn(
                    "{} {} is answered with {}: {}. This is logged once a minute; see docs/guides/guards.md",
                    method,
                    path,
                    status.value(),
                    refusal.getMessage());
        } else {
            log.debug("{} {} is answered with {}", method, path, status.value(), failure);
        }
    }

    /** Returns the value of the header {@code Retry-After} in whole seconds, at least 1; null for no header. */
    @Nullable
    String retryAfterSeconds() {
        return retryAfter == null
                ? null
                : String.valueOf(Math.max(1, retryAfter.plusNanos(999_999_999).toSeconds()));
    }
}
