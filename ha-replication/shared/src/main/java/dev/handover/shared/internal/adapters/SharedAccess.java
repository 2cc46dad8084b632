package dev.handover.shared.internal.adapters;

import dev.handover.Registration;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The inside of one shared state. Any thread. No method waits, except {@link #awaitOwnChanges}. */
public abstract class SharedAccess {
    private static volatile @Nullable Function<SharedState, SharedAccess> provider;

    /** Called by {@link SharedState} when that class is initialized, and therefore before a state exists. */
    public static void install(Function<SharedState, SharedAccess> function) {
        provider = function;
    }

    public static SharedAccess of(SharedState shared) {
        return Objects.requireNonNull(provider, "provider").apply(shared);
    }

    /** Returns the log, which has the time and the environment of the state. */
    public abstract ReplicatedLog log();

    /**
     * Returns whether all disposable instances were lost, and this one has the state with which the group continues.
     */
    public abstract boolean awaitsRestart();

    // ---- memory

    /** Returns how many bytes the entries of all maps may have together. */
    public abstract long roomBytes();

    /** Returns by how much they may still grow; below zero if they are too large. */
    public abstract long freeBytes();

    /** Returns the size of a map in this instance's copy. */
    public abstract long bytesOf(String map);

    /** Does the same for a map or a cache. */
    public abstract long bytesOf(SharedMap<String, ?> map);

    /** Keeps the last part of the room for the maps whose names begin with this, in all writes of this instance. */
    public abstract void reserveFor(String prefix);

    public abstract RoomRefusals refusals();

    // ---- the own copy

    /** Returns the value in this instance's copy, however old that is. */
    public abstract <V> @Nullable V peek(SharedMap<String, V> map, String key);

    /** Lets a new transaction read without asking the leader. Only a successful commit confirms what it has read. */
    public abstract SharedTransaction readingOwnCopy(SharedTransaction transaction);

    /** Gets the entries that have changed. */
    public interface Changes {
        /**
         * @param value must not be modified; null if the entry was removed
         * @param version grows with each command
         */
        void changed(String key, byte @Nullable [] value, long version);
    }

    /**
     * Returns a task that reports how the map differs from the task's last run, and at first all entries. One thread at
     * a time may run it.
     */
    public abstract Runnable follow(SharedMap<String, ?> map, Changes changes);

    /** Returns whether the copy is recent enough for the reads of caches. */
    public abstract boolean isRecent();

    /** Waits until the copy has all changes that were acknowledged to this instance. */
    public abstract void awaitOwnChanges();

    /**
     * Reports the later changes of HTTP sessions on a thread of its own, and the sessions that have expired since this
     * instance has started. A slow listener skips intermediate values.
     *
     * @param listener gets the bytes before and after a change; null for none
     * @param afterStep called when the listener has seen all changes up to some command
     */
    public abstract Registration watchSessions(
            BiConsumer<byte @Nullable [], byte @Nullable []> listener, Runnable afterStep);
}
