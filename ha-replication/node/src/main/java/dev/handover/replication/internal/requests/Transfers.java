package dev.handover.replication.internal.requests;

import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.OutcomeUnknownException;
import dev.handover.TransferRefusedException;
import dev.handover.event.EventBus;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TransferStep;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Transfers of the leadership that callers on this node have requested (R18), until they are answered. Belongs to the
 * event loop.
 */
public final class Transfers {
    private static final class Asked {
        final CompletableFuture<TransferResult> future;
        final UnaryOperator<Runnable> caller;
        final long askedNanos;
        long proposedNanos;
        long transferredNanos;

        Asked(CompletableFuture<TransferResult> future, UnaryOperator<Runnable> caller, long nowNanos) {
            this.future = future;
            this.caller = caller;
            askedNanos = nowNanos;
            proposedNanos = nowNanos;
            transferredNanos = nowNanos;
        }
    }

    private final ReplicaContext replica;
    private final NodeOptions options;
    private final Completions completions;
    private final TreeMap<Long, Asked> asked = new TreeMap<>();
    private long lastId;

    public Transfers(ReplicaContext replica, NodeOptions options, Completions completions) {
        this.replica = replica;
        this.completions = completions;
        this.options = options;
    }

    /** Requests a transfer of the leadership, to the best node if the target is null. Any thread. */
    public CompletableFuture<TransferResult> ask(@Nullable NodeId target) {
        return ask(target, "");
    }

    /** Requests a transfer for a reason of the node itself, which is recorded in the configuration. Any thread. */
    public CompletableFuture<TransferResult> ask(@Nullable NodeId target, String why) {
        CompletableFuture<TransferResult> future = new Answer<>(replica.node().applier());
        HandoverException reason = replica.endReason();
        UnaryOperator<Runnable> caller = replica.node().events().caller();
        if (reason != null) {
            future.completeExceptionally(reason);
        } else if (!replica.node().loop().tryRun(() -> askNow(target, why, future, caller))) {
            future.completeExceptionally(replica.closed());
        }
        return future;
    }

    private void askNow(
            @Nullable NodeId target,
            String why,
            CompletableFuture<TransferResult> future,
            UnaryOperator<Runnable> caller) {
        HandoverException reason = replica.endReason();
        if (reason != null) {
            completions.fail(future, reason);
            replica.touch();
        } else {
            ask(target, why, future, caller);
        }
    }

    /** Passes the request to the core. The events are published in the caller's context. */
    private void ask(
            @Nullable NodeId target,
            String why,
            CompletableFuture<TransferResult> future,
            UnaryOperator<Runnable> caller) {
        asked.put(++lastId, new Asked(future, caller, replica.environment().nanoTime()));
        replica.step(
                new Event.Transfer(lastId, target, options.timeouts().drain().toNanos(), why));
    }

    public void happened(Effect.Transfer step) {
        long now = replica.environment().nanoTime();
        Asked transfer = asked.get(step.id());
        HaEvent event = new HaEvent.Transfer(
                replica.environment().now(),
                replica.self().node(),
                replica.group(),
                step.step(),
                step.target(),
                step.epoch(),
                now,
                step.detail());
        replica.publish(event, transfer == null ? EventBus.NOBODY : transfer.caller);
        if (transfer == null) {
            return; // the caller already has an exception, because the outcome was unknown
        }
        if (step.step() == TransferStep.PROPOSED) {
            transfer.proposedNanos = now;
        } else if (step.step() == TransferStep.TRANSFERRED) {
            transfer.transferredNanos = now;
        } else if (step.step().isLast()) {
            asked.remove(step.id());
            end(transfer, step, now);
        }
    }

    private void end(Asked transfer, Effect.Transfer last, long now) {
        if (last.step() == TransferStep.REFUSED) {
            completions.fail(
                    transfer.future,
                    new TransferRefusedException(
                            replica.label() + " the leadership was not transferred: " + last.detail()));
            return;
        }
        boolean proposed = transfer.proposedNanos != transfer.askedNanos;
        boolean done = transfer.transferredNanos != transfer.askedNanos;
        completions.complete(
                transfer.future,
                new TransferResult(
                        last.step(),
                        replica.self().node(),
                        last.target(),
                        last.epoch(),
                        Duration.ofNanos((proposed ? transfer.proposedNanos : now) - transfer.askedNanos),
                        Duration.ofNanos(
                                proposed ? (done ? transfer.transferredNanos : now) - transfer.proposedNanos : 0),
                        Duration.ofNanos(done ? now - transfer.transferredNanos : 0),
                        last.detail()));
    }

    /** Returns whether no transfer is in progress. */
    public boolean isEmpty() {
        return asked.isEmpty();
    }

    /** Fails transfers whose outcome the configuration store does not report in time. */
    public void tick() {
        long bound = 3 * options.timeouts().drain().toNanos()
                + options.timeouts().command().toNanos();
        while (!asked.isEmpty()
                && replica.environment().nanoTime() - asked.firstEntry().getValue().askedNanos > bound) {
            completions.fail(
                    asked.pollFirstEntry().getValue().future,
                    new OutcomeUnknownException(replica.label()
                            + " the configuration store has not answered whether the leadership was transferred;"
                            + " the events report it when the store answers again ("
                            + replica.situation() + ")"));
        }
    }

    public void end(HandoverException reason) {
        for (Asked transfer : asked.values()) {
            completions.fail(transfer.future, reason);
        }
        asked.clear();
    }
}
