package dev.handover.shared;

import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the calls of a process that join the same group on the same node take turns. Otherwise, one that fails would
 * leave the group that another one has just returned. It keeps nothing of a call that has ended.
 */
final class GroupJoins {
    private record Key(HaNode node, GroupId group) {
        // Written out, because generating the implicit methods would slow the start.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && node.equals(that.node) && group.equals(that.group);
        }

        @Override
        public int hashCode() {
            return 31 * node.hashCode() + group.hashCode();
        }
    }

    private final Environment environment;
    private final Map<Key, CompletableFuture<Boolean>> running = new ConcurrentHashMap<>();

    private GroupJoins(Environment environment) {
        this.environment = environment;
    }

    /** Runs the attempt after those of other threads. If one of them cannot reach the group, this call fails too. */
    static <T> T inTurn(HaNode node, GroupId group, Supplier<T> attempt) {
        return node.internals()
                .environment()
                .shared(GroupJoins.class, GroupJoins::new)
                .run(new Key(node, group), attempt);
    }

    private <T> T run(Key key, Supplier<T> attempt) {
        CompletableFuture<Boolean> own = environment.newFuture();
        CompletableFuture<Boolean> other;
        while ((other = running.putIfAbsent(key, own)) != null) {
            await(other, key.group);
        }
        try {
            return attempt.get();
        } catch (HandoverException e) {
            running.remove(key, own);
            own.completeExceptionally(e);
            throw e;
        } finally {
            running.remove(key, own);
            own.complete(true);
        }
    }

    private void await(CompletableFuture<Boolean> attempt, GroupId group) {
        try {
            environment.get(attempt);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof HandoverException known ? known : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted before group " + group + " was in sync", e);
        }
    }
}
