package dev.handover.jmh.state;

import dev.handover.jmh.copies.Copies;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What an application instance calls. All methods block, and may be called by many threads. */
interface Store {
    void put(String key, String value);

    /** Reads with the strongest consistency that the product has. */
    @Nullable
    String get(String key);

    /** Reads from this instance's copy, which may be old. */
    default @Nullable String getLocal(String key) {
        throw new UnsupportedOperationException("an instance has no copy of its own");
    }

    /** Adds to the one counter, and returns its new value. */
    long add(long delta);

    /** Replaces a value atomically. The function runs in this process, and again after a conflict. */
    void compute(String key, UnaryOperator<@Nullable String> function);

    void lockAndUnlock(String name) throws InterruptedException;

    /** Returns whether this instance is the leader, or what comes closest to one. */
    default boolean leads() {
        return false;
    }

    /** Returns the replicas that hold what the leader acknowledges. */
    default Copies copies() {
        return Copies.OF_A_MAJORITY;
    }

    /** Returns whether any one instance could be lost now without a loss of data or of service. */
    default boolean isRedundant() {
        return true;
    }
}
