package dev.handover.replication.internal.requests;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.SharedStateLevel;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait for {@link FeatureLevels#SHARED_STATE}. The level is requested again and again while one waits,
 * because a request may be lost, and expires (R20). A timer does this, so the callers get their answers even if the
 * event loop has ended. Any thread.
 */
public final class LevelRequests implements SharedStateLevel {
    /** The replica of the callers. */
    public interface Owner {
        /** Passes a request to the core, and returns whether this node holds the level. On the event loop. */
        boolean requestLevel();

        /** Returns why this replica refuses all commands; null if it does not. */
        @Nullable
        HandoverException refusal();

        /** Returns the nodes of the other site that cannot read the level. */
        List<NodeId> olderNodesOfOtherSite();
    }

    private static final class LevelTooLowException extends HandoverException {
        private static final long serialVersionUID = 1L;

        LevelTooLowException(String message) {
            super(Retry.SAFE, Duration.ofSeconds(1), message);
        }
    }

    private record Waiter(String feature, long deadlineNanos, CompletableFuture<Void> answer) {}

    private static final int LEVEL = FeatureLevels.SHARED_STATE;
    private static final int MAX_WAITERS = 16_384;
    private static final long AGAIN_MILLIS = 20;
    private static final String SETTING = "maxFeatureLevel (handover.max-feature-level)";

    private final ReplicaContext replica;
    private final Owner owner;
    /** In the order of their deadlines. Guarded by this. */
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    /** Whether {@link #answerWaiters} runs or is scheduled. Changed under the lock of this. */
    private volatile boolean looking;

    private volatile boolean held;

    public LevelRequests(ReplicaContext replica, Owner owner) {
        this.replica = replica;
        this.owner = owner;
    }

    @Override
    public boolean isReached() {
        Configuration configuration = replica.standing().configuration();
        return configuration != null && configuration.featureLevel() >= LEVEL;
    }

    /** Returns the highest level that all nodes of this site can read which have announced a replica. */
    public int announcedLevel() {
        return announced().mapToInt(Member::featureLevel).min().orElse(FeatureLevels.HIGHEST);
    }

    private Stream<Member> announced() {
        return replica.node().members().stream().filter(member -> member.logs().containsKey(replica.group()));
    }

    @Override
    public CompletableFuture<Void> reach(String feature) {
        Environment environment = replica.environment();
        CompletableFuture<Void> answer = environment.newFuture();
        if (!looking && isReached()) {
            answer.complete(null);
            return answer;
        }
        long timeoutNanos = replica.node().options().timeouts().command().toNanos();
        synchronized (this) {
            if (waiters.size() < MAX_WAITERS) {
                waiters.add(new Waiter(feature, environment.nanoTime() + timeoutNanos, answer));
                if (!looking) {
                    looking = true;
                    environment.timers().execute(this::answerWaiters);
                }
                return answer;
            }
        }
        answer.completeExceptionally(tooLow(feature));
        return answer;
    }

    private void answerWaiters() {
        for (Waiter first = first(); first != null; first = first()) {
            if (!answer(first)) {
                replica.node().loop().run(() -> held = owner.requestLevel());
                replica.environment().timers().after(AGAIN_MILLIS, TimeUnit.MILLISECONDS, this::answerWaiters);
                return;
            }
            synchronized (this) {
                waiters.remove();
            }
        }
    }

    private synchronized @Nullable Waiter first() {
        looking = !waiters.isEmpty();
        return waiters.peek();
    }

    /** Returns false if the caller has to wait longer. */
    private boolean answer(Waiter waiter) {
        HandoverException refusal = owner.refusal();
        if (isReached()) {
            waiter.answer.complete(null);
        } else if (refusal != null) {
            waiter.answer.completeExceptionally(refusal);
        } else if (setting() < LEVEL || replica.environment().nanoTime() - waiter.deadlineNanos >= 0) {
            waiter.answer.completeExceptionally(tooLow(waiter.feature));
        }
        return waiter.answer.isDone();
    }

    private int setting() {
        return replica.node().options().protocol().featureLevel();
    }

    @Override
    public HandoverException tooLow(String feature) {
        return new LevelTooLowException(replica.label() + " " + feature + " needs feature level " + LEVEL
                + ", which the group has not reached; nothing was changed. " + obstacle());
    }

    private String obstacle() {
        if (setting() < LEVEL) {
            return "This node has " + SETTING + " " + setting() + ". Remove the setting on all nodes";
        }
        List<NodeId> here = announced()
                .filter(member -> member.featureLevel() < LEVEL)
                .map(Member::node)
                .sorted()
                .toList();
        List<NodeId> there = owner.olderNodesOfOtherSite();
        if (!here.isEmpty() || !there.isEmpty()) {
            String others = there + " of the other site";
            return "Nodes " + (there.isEmpty() ? here.toString() : here.isEmpty() ? others : here + " and " + others)
                    + " have " + SETTING + " below " + LEVEL + ". Remove the setting";
        } else if (held) {
            return "A blue-green switch with a lower level, or HaNode.holdFeatureLevel, holds the level. Commit"
                    + " the switch, or end the hold";
        }
        return "No leader has raised it in time (" + replica.situation() + "). It needs the configuration store for"
                + " that, and must not hold the level (HaNode.holdFeatureLevel). Check both, and try again";
    }
}
