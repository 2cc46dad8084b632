package dev.handover.replication.typed;

import dev.handover.replication.internal.threads.Delivery;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes commands on their way to a log or a session, and decodes the answers. */
record TypedCalls<C, R extends @Nullable Object>(Codec<C> commands, Codec<R> results) {
    TypedCalls {
        Objects.requireNonNull(commands, "commandCodec");
        Objects.requireNonNull(results, "resultCodec");
    }

    CompletableFuture<R> submit(C command, Function<byte[], CompletableFuture<byte[]>> log) {
        return convert(log.apply(encode(command)), this::decode);
    }

    private byte[] encode(C command) {
        Objects.requireNonNull(command, "command");
        byte[] encoded;
        try {
            encoded = commands.encode(command);
        } catch (Exception | StackOverflowError e) {
            throw new IllegalArgumentException(notSubmitted(command) + e, e);
        }
        if (encoded == null) { // possible: applications need not check for null
            throw new IllegalArgumentException(notSubmitted(command) + "its codec returned null");
        }
        return encoded;
    }

    /** Names only the class, because the command may contain secrets. */
    private static String notSubmitted(Object command) {
        return "the command, a " + command.getClass().getName() + ", cannot be encoded and was not submitted: ";
    }

    private @Nullable R decode(byte[] answer) {
        int length = answer.length;
        try {
            return TypedAnswer.decode(answer, results);
        } catch (UnreadableResultException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw new UnreadableResultException(
                    "the command was applied, but the codec cannot decode its result of " + length + " bytes: " + e, e);
        }
    }

    /**
     * Does the same as {@link CompletableFuture#thenApply}, but the new future fails with the same exception as the
     * first one, not with a {@link CompletionException} around it.
     */
    static <A, B extends @Nullable Object> CompletableFuture<B> convert(
            CompletableFuture<A> future, Function<A, B> conversion) {
        return Delivery.then(future, first -> converted(first, conversion));
    }

    private static <A, B extends @Nullable Object> CompletableFuture<B> converted(
            CompletableFuture<A> first, Function<A, B> conversion) {
        // Also refuses to be waited for on the threads that complete it.
        CompletableFuture<B> second = first.newIncompleteFuture();
        first.whenComplete((value, failure) -> {
            if (failure != null) {
                second.completeExceptionally(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
                return;
            }
            try {
                second.complete(conversion.apply(value));
            } catch (Throwable e) { // any exception must reach the caller
                second.completeExceptionally(e);
            }
        });
        return second;
    }
}
