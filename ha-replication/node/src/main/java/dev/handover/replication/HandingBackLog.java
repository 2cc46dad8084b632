package dev.handover.replication;

import dev.handover.internal.Environment;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.threads.Delivery;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Adapts any log to an event loop. Each answer is passed to the event loop by a task of its own. */
final class HandingBackLog implements EventLoopLog {
    private final ReplicatedLog log;
    private final Executor eventLoop;

    HandingBackLog(ReplicatedLog log, Executor eventLoop) {
        this.log = log;
        this.eventLoop = eventLoop;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return back(log.submit(command));
    }

    @Override
    public void submit(ByteBuffer command, CommandCallback callback) {
        log.submit(
                command,
                (result, failure) -> EventLoopPort.run(eventLoop, () -> EventLoopPort.call(callback, result, failure)));
    }

    @Override
    public <T> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader) {
        return back(log.read(consistency, reader));
    }

    private <T> CompletableFuture<T> back(CompletableFuture<T> future) {
        CompletableFuture<T> answer = Environment.ofHolder(log).newFuture();
        Delivery.direct(future)
                .whenComplete((result, failure) ->
                        EventLoopPort.run(eventLoop, () -> EventLoopPort.complete(answer, result, failure)));
        return answer;
    }
}
