package dev.handover.shared.internal.adapters;

import dev.handover.Registration;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedTransaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The inside of one shared state. Any thread. Only the methods named {@code await...} wait. */
public interface SharedAccess {
    /** Returns the log, which has the time and the environment of the state. */
    ReplicatedLog log();

    /**
     * Returns whether all disposable instances were lost, and this one has the state with which the group continues.
     */
    boolean awaitsRestart();

    // ---- memory

    /** Returns how many bytes the entries of all maps may have together. */
    long roomBytes();

    /** Returns by how much they may still grow; below zero if they are too large. */
    long freeBytes();

    /** Returns the size of a map in this instance's copy. */
    long bytesOf(String map);

    /** Does the same for a map or a cache. */
    long bytesOf(SharedMap<String, ?> map);

    /** Keeps the last part of the room for the maps whose names begin with this, in all writes of this instance. */
    void reserveFor(String prefix);

    RoomRefusals refusals();

    // ---- caches in the own copy

    /** Returns the names of the caches that have entries. */
    List<String> cacheNames();

    /** Removes all entries of the cache with this name, and leaves its size as it is. */
    void awaitClearing(String cache);

    /** Lets {@code SharedState.clear} run the task at its end, on the caller's thread. */
    Registration afterClear(Runnable task);

    /** Returns the number of entries of the cache with this name. */
    int sizeOfCache(String name);

    /** Returns the keys whose entries have no time to live, or one that lasts longer than this from now. */
    List<String> keysOutliving(SharedMap<String, ?> cache, Duration time);

    // ---- the own copy

    /** Returns the value in this instance's copy, however old that is. */
    <V> @Nullable V peek(SharedMap<String, V> map, String key);

    /** Lets a new transaction read without asking the leader. Only a successful commit confirms what it has read. */
    SharedTransaction readingOwnCopy(SharedTransaction transaction);

    /** Gets the entries that have changed. */
    interface Changes {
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
    Runnable follow(SharedMap<String, ?> map, Changes changes);

    /** Returns whether the leader has confirmed the copy in the last five seconds. */
    boolean isRecent();

    /** Returns whether an entry of a cache that is read after this call may be returned without a confirmation. */
    boolean isCurrent(SharedMap<String, ?> cache, String key);

    /** Returns whether the leader has confirmed within 100 ms that the copy has all acknowledged changes. */
    boolean awaitConfirmation();

    /** Does the same with a future, whose stages may block. */
    CompletableFuture<Boolean> confirmation();

    /** Waits until the copy has all changes that were acknowledged to this instance. */
    void awaitOwnChanges();

    /**
     * Reports the later changes of HTTP sessions on a thread of its own, and the sessions that have expired since this
     * instance has started. A slow listener skips intermediate values.
     *
     * @param listener gets the bytes before and after a change; null for none
     * @param afterStep called when the listener has seen all changes up to some command
     */
    Registration watchSessions(BiConsumer<byte @Nullable [], byte @Nullable []> listener, Runnable afterStep);
}
