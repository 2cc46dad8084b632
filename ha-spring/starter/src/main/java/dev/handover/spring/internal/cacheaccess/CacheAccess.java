package dev.handover.spring.internal.cacheaccess;

import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;

/** The inside of one cache manager. Any thread. Only {@link #close} waits. */
public interface CacheAccess {
    /**
     * Begins to share the names of the caches with the managers that have this name on other instances, and to remove
     * entries that outlive their cache's time to live.
     *
     * @param beginsEmpty whether each cache is cleared before its first use
     */
    void start(String beanName, boolean beginsEmpty);

    /** Creates the caches with these names, if the manager has started and allows them. */
    void open(Collection<String> names);

    /** Calls the listener for each cache that exists, and for each later one. */
    void onCache(Consumer<CacheCounts> listener);

    /** An instance whose version is rejected clears the caches that it has filled, and stores no more values. */
    void setRejected(boolean isRejected);

    /**
     * Clears all caches of the shared state after a delay, unless any instance has done so for this reason. A failure
     * is repeated.
     */
    void clearOnce(String reason, Duration delay);

    /** Waits briefly for evictions that run in the background, and logs those that remain. */
    void close();
}
