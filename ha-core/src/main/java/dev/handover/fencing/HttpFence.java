package dev.handover.fencing;

import dev.handover.FencedException;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks the epoch that a leader sends with its HTTP requests in the header {@value #HEADER}. {@link HttpFenceFilter}
 * does this in servlet containers; other servers call {@link #admit} with the header's value before they handle a
 * request. May be used by any number of threads.
 */
public final class HttpFence {
    /** Name of the request header: a decimal number. */
    public static final String HEADER = "Handover-Epoch";

    private static final Logger LOG = Loggers.of(HttpFence.class);
    private static final Pattern DECIMAL = Pattern.compile("[ \\t]*([0-9]+)[ \\t]*");

    private final FencingGuard guard;

    /** Creates a fence that asks this guard, which may block. */
    public HttpFence(FencingGuard guard) {
        this.guard = guard;
    }

    /**
     * Says whether a request may continue, or how to answer it.
     *
     * @param status 0 to continue; otherwise the HTTP status of the answer: 428 without an epoch, 400 if it is not a
     *     number, 412 if the resource has seen a higher epoch, 503 if the guard cannot decide now
     * @param reason for the body of the answer; empty to continue
     */
    public record Decision(int status, String reason) {
        /** Returns whether the request may continue. */
        public boolean admitted() {
            return status == 0;
        }
    }

    /** Checks an epoch with a guard. */
    @FunctionalInterface
    interface Admission {
        void admit(long epoch) throws Exception;
    }

    /**
     * Decides about a request with this header value. If the guard fails, the request is refused. A request of a lower
     * epoch that was admitted earlier may still be in progress; where that matters, its writes must carry the epoch,
     * too.
     *
     * @param header null if the request has none
     */
    public Decision admit(@Nullable String header) {
        return decide(header, guard::admit);
    }

    static Decision decide(@Nullable String header, Admission admission) {
        if (header == null) {
            return new Decision(
                    428, "this resource needs the header " + HEADER + " with the epoch of the caller's leadership");
        }
        long epoch;
        try {
            epoch = epoch(header);
        } catch (NumberFormatException e) {
            return new Decision(
                    400, "the header " + HEADER + " is no decimal number from 0 to " + Long.MAX_VALUE + ", given once");
        }
        try {
            admission.admit(epoch);
            return new Decision(0, "");
        } catch (FencedException e) {
            return new Decision(412, String.valueOf(e.getMessage()));
        } catch (TimeoutException e) {
            return new Decision(503, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Decision(503, "the server is stopping");
        } catch (Exception e) {
            LOG.warn(
                    "a request with epoch {} is refused, because the fence could not check whether it is the newest",
                    epoch,
                    e);
            return new Decision(503, "the fence could not check whether epoch " + epoch + " is the newest; try again");
        }
    }

    private static long epoch(String header) {
        var decimal = DECIMAL.matcher(header);
        if (!decimal.matches()) {
            throw new NumberFormatException(header);
        }
        return Long.parseLong(decimal.group(1));
    }
}
