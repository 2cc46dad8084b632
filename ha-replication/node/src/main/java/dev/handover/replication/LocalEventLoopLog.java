package dev.handover.replication;

import dev.handover.replication.internal.calls.CallerSession;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A {@link LocalLog} for one event loop, with a session of its own. */
final class LocalEventLoopLog implements EventLoopLog {
    private final LocalLog log;
    private final CallerSession session;

    LocalEventLoopLog(LocalLog log, CallerSession session) {
        this.log = log;
        this.session = session;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return log.submit(command, session, false, null);
    }

    @Override
    public void submit(ByteBuffer command, CommandCallback callback) {
        log.submit(command, callback, session);
    }

    @Override
    public <T> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader) {
        return log.read(consistency, reader, session);
    }
}
