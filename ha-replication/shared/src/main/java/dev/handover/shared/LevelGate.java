package dev.handover.shared;

import dev.handover.Configuration;
import dev.handover.NotLeaderException;
import dev.handover.ReplicaClosedException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.replication.internal.SharedStateLevel;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps requests that preview 3 cannot read out of the log until the group has their feature level. The level is
 * requested when it is first needed, so an application that uses nothing new keeps the way back. Any thread.
 */
final class LevelGate {
    private static final Logger LOG = Loggers.of(LevelGate.class);
    private static final long AGAIN_MILLIS = 200;

    static final String LIMITS = "a rate limit with a burst or a key";

    private final ReplicatedLog log;
    private final SharedMachine machine;
    private final AtomicBoolean wanting = new AtomicBoolean();
    private volatile boolean hasWarned;

    LevelGate(ReplicatedLog log, SharedMachine machine) {
        this.log = log;
        this.machine = machine;
    }

    /** Returns null if wrappers hide both the state machine from the node, and the node's log from this state. */
    private @Nullable SharedStateLevel level() {
        if (log instanceof SharedStateLevel.Holder holder) {
            return holder.sharedStateLevel();
        }
        Host host = machine.host();
        return host == null ? null : host.sharedStateLevel();
    }

    boolean isOpen() {
        SharedStateLevel level = level();
        if (level != null) {
            return level.isReached();
        }
        Configuration configuration = log.status().configuration();
        return configuration != null && configuration.featureLevel() >= FeatureLevels.SHARED_STATE;
    }

    /** Returns the calls that send a request, for messages. */
    private static String feature(Request request) {
        if (request instanceof Request.UseBursts) {
            return LIMITS;
        }
        if (request instanceof Request.Cached) {
            return "a cache";
        }
        return request instanceof Request.Atomic
                ? "a transaction, putAll, clear, or a time to live in compute or replace"
                : "this call";
    }

    /** Returns a future that completes when the request may be sent, see {@link SharedStateLevel#reach}. */
    CompletableFuture<Void> open(Request request) {
        return open(feature(request));
    }

    /** Does the same as {@link #open(Request)}, and ends the wait after this time at the latest. */
    CompletableFuture<Void> open(Request request, long nanos) {
        CompletableFuture<Void> opening = open(request);
        SharedStateLevel level = level();
        if (level != null) {
            machine.environment()
                    .timers()
                    .after(
                            Math.max(0, nanos),
                            TimeUnit.NANOSECONDS,
                            () -> opening.completeExceptionally(level.tooLow(feature(request))));
        }
        return opening;
    }

    private CompletableFuture<Void> open(String feature) {
        SharedStateLevel level = level();
        if (level != null) {
            return level.reach(feature);
        } else if (isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.failedFuture(new IllegalStateException(feature + " needs feature level "
                + FeatureLevels.SHARED_STATE + ", which cannot be requested, because wrappers hide the state machine"
                + " and the log. Implement StateMachine.unwrap() in the wrapper of the state machine"));
    }

    /** Requests the level unless that is in progress. No caller gets a failure, so the first one is logged. */
    void want(String feature) {
        if (wanting.get() || isOpen() || wanting.getAndSet(true)) {
            return;
        }
        open(feature).whenComplete((done, failure) -> {
            boolean isExpected = failure == null
                    || failure instanceof ReplicaClosedException
                    || failure instanceof NotLeaderException; // on a following site
            if (!isExpected && !hasWarned) {
                hasWarned = true;
                LOG.warn("{}", failure.getMessage());
            }
            machine.environment().timers().after(AGAIN_MILLIS, TimeUnit.MILLISECONDS, () -> wanting.set(false));
        });
    }
}
