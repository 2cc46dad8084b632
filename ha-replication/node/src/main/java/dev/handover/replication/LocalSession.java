package dev.handover.replication;

import dev.handover.replication.internal.BlockingSession;
import dev.handover.replication.internal.calls.CallerSession;
import dev.handover.replication.internal.threads.Delivery;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The user's view of a {@link CallerSession}. */
final class LocalSession implements Session, BlockingSession {
    private final LocalLog log;
    private final CallerSession session;
    private final Delivery.@Nullable Route route;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** @param route null if Handover uses the session itself */
    LocalSession(LocalLog log, CallerSession session, Delivery.@Nullable Route route) {
        this.route = route;
        this.log = log;
        this.session = session;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submitInOrderOf(session, command);
    }

    @Override
    public CompletableFuture<byte[]> submitInOrderOf(@Nullable Object key, byte[] command) {
        return closed.get() ? refused() : deliver(log.submit(command, session, false, key));
    }

    @Override
    public CompletableFuture<byte[]> submitBlocking(byte[] command) {
        return closed.get() ? refused() : log.submit(command, session, true, null);
    }

    @Override
    public void stopWaiting(CompletableFuture<?> answer) {
        log.stopWaiting(session, answer);
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query) {
        return read(log.asks(query));
    }

    @Override
    public <T> CompletableFuture<T> read(Supplier<T> reader) {
        return closed.get() ? refused() : deliver(log.read(session, reader));
    }

    private <T> CompletableFuture<T> refused() {
        return CompletableFuture.failedFuture(log.sessionClosed());
    }

    private <T> CompletableFuture<T> deliver(CompletableFuture<T> future) {
        return route == null ? future : route.deliver(future);
    }

    @Override
    public LogPosition position() {
        return log.position(session);
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            log.sessionClosedByUser();
        }
    }

    @Override
    public String toString() {
        return "Session[" + log.group() + (closed.get() ? ", closed" : ", " + position()) + "]";
    }
}
