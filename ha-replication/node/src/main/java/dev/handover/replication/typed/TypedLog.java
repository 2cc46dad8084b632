package dev.handover.replication.typed;

import dev.handover.replication.Consistency;
import dev.handover.replication.LogPosition;
import dev.handover.replication.ReplicatedLog;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReplicatedLog} whose commands and results are objects.
 *
 * <pre>{@code
 * Warehouse warehouse = new Warehouse(); // a TypedStateMachine<TakeItems, Receipt>
 * TypedLog<TakeItems, Receipt> log = TypedLog.of(node.join(GroupId.of("warehouse"), warehouse), warehouse);
 * Receipt receipt = log.submit(new TakeItems("tea", 2)).get(5, SECONDS);
 * int left = log.read(() -> warehouse.stockOf("tea")).get(5, SECONDS);
 * }</pre>
 *
 * <p>It is a view without resources of its own and need not be closed; close the {@link #log} or its node. Methods may
 * be called from any thread. Futures complete as those of {@link ReplicatedLog} do, and with the same exceptions.
 *
 * @param <C> the commands
 * @param <R> the results
 */
public final class TypedLog<C, R extends @Nullable Object> {
    private final ReplicatedLog log;
    private final TypedCalls<C, R> calls;

    private TypedLog(ReplicatedLog log, TypedCalls<C, R> calls) {
        this.log = Objects.requireNonNull(log, "log");
        this.calls = calls;
    }

    /**
     * Returns a view of the log of a group that was joined with this state machine, or with another one of the same
     * type.
     */
    public static <C, R extends @Nullable Object> TypedLog<C, R> of(
            ReplicatedLog log, TypedStateMachine<C, R> stateMachine) {
        return of(log, stateMachine.commandCodec(), stateMachine.resultCodec());
    }

    /** Returns a view of a log whose state machine uses the format of these codecs for commands and results. */
    public static <C, R extends @Nullable Object> TypedLog<C, R> of(
            ReplicatedLog log, Codec<C> commandCodec, Codec<R> resultCodec) {
        return new TypedLog<>(log, new TypedCalls<>(commandCodec, resultCodec));
    }

    /**
     * Replicates a command and returns the answer of the state machine, as {@link ReplicatedLog#submit(byte[])} does.
     *
     * @return also fails with an {@link UnreadableResultException} if the command was applied, but its result cannot be
     *     encoded or decoded
     * @throws IllegalArgumentException if the command cannot be encoded or is too long; it was then not submitted
     */
    public CompletableFuture<R> submit(C command) {
        return calls.submit(command, log::submit);
    }

    /** Runs the reader on this node's state, with {@link Consistency#LINEARIZABLE}. */
    public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> reader) {
        return read(Consistency.LINEARIZABLE, reader);
    }

    /**
     * Runs the reader on this node's state, see {@link ReplicatedLog#read(Consistency, Supplier)}. Its result is not
     * copied, so return an immutable value, or a copy.
     */
    public <T extends @Nullable Object> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader) {
        return log.read(consistency, reader);
    }

    /**
     * Runs the reader on this node's state if it is recent enough, see {@link ReplicatedLog#read(Duration, Supplier)}.
     */
    public <T extends @Nullable Object> CompletableFuture<T> read(Duration maxStaleness, Supplier<T> reader) {
        return log.read(maxStaleness, reader);
    }

    /**
     * Runs the reader on this node's state when the log is applied up to this position, see {@link
     * ReplicatedLog#read(LogPosition, Supplier)}.
     */
    public <T extends @Nullable Object> CompletableFuture<T> read(LogPosition after, Supplier<T> reader) {
        return log.read(after, reader);
    }

    /** Opens a session, whose commands are applied in order, see {@link ReplicatedLog#openSession}. */
    public CompletableFuture<TypedSession<C, R>> openSession() {
        return TypedCalls.convert(log.openSession(), session -> new TypedSession<>(session, calls));
    }

    /** Returns the log itself, for its status, snapshots and leadership. */
    public ReplicatedLog log() {
        return log;
    }

    @Override
    public String toString() {
        return "TypedLog[" + log + "]";
    }
}
