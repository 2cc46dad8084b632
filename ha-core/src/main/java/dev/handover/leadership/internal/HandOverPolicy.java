package dev.handover.leadership.internal;

import dev.handover.internal.Environment;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/** Decides when a task has failed so often that another candidate should try. */
final class HandOverPolicy {
    private static final Logger LOG = Loggers.of(HandOverPolicy.class);
    private static final long FIRST_REST_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long LONGEST_REST_NANOS = Duration.ofHours(1).toNanos();
    private static final int LONGEST_REASON = 200;

    private final Environment environment;
    private final int limit;
    private int failures;
    private boolean asked;
    private long restNanos = FIRST_REST_NANOS;
    private long notBeforeNanos;

    /** Creates a policy that offers the leadership after this number of failures in a row; 0 for never. */
    HandOverPolicy(Environment environment, int limit) {
        if (limit < 0) {
            throw new IllegalArgumentException(
                    "failures before a hand-over " + limit + " is below zero; give 0 for never, or a number such as 5");
        }
        this.environment = environment;
        this.limit = limit;
        notBeforeNanos = environment.nanoTime();
    }

    synchronized void succeeded() {
        failures = 0;
        restNanos = FIRST_REST_NANOS;
    }

    /** Records a failure, and offers the leadership to other candidates if the limit is reached. */
    void failed(String name, LeadershipSource source, Throwable failure) {
        String reason;
        boolean first;
        synchronized (this) {
            failures++;
            if (limit == 0 || failures < limit || asked || environment.nanoTime() - notBeforeNanos < 0) {
                return;
            }
            asked = true;
            first = failures == limit;
            reason = "its task failed " + failures + " times in a row, last with " + describe(failure);
        }
        CompletableFuture<Void> answer;
        try {
            answer = source.handOver(reason);
        } catch (RuntimeException | Error e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((done, refusal) -> {
            answered(refusal == null);
            if (refusal == null) {
                LOG.info("{}: another candidate leads, because {}", name, reason);
            } else if (first) {
                LOG.warn("{}: {}; the leadership stays here: {}", name, reason, refusal.getMessage());
            }
        });
    }

    /**
     * Records the answer to an offer. After a refusal, the next failure leads to a new offer, because there may be
     * another candidate by then.
     */
    private synchronized void answered(boolean handedOver) {
        asked = false;
        if (handedOver) {
            failures = 0;
            notBeforeNanos = environment.nanoTime() + restNanos;
            restNanos = Math.min(2 * restNanos, LONGEST_REST_NANOS);
        }
    }

    private static String describe(Throwable failure) {
        String text;
        try {
            text = Passwords.masked(failure.toString());
        } catch (RuntimeException | Error e) {
            text = failure.getClass().getName();
        }
        return text.length() <= LONGEST_REASON ? text : text.substring(0, LONGEST_REASON) + "...";
    }
}
