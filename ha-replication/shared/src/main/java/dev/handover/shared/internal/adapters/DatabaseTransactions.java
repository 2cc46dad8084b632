package dev.handover.shared.internal.adapters;

import dev.handover.shared.SharedLock;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The transactions that a framework binds to the calling thread. The Spring Boot starter provides this service. */
public interface DatabaseTransactions {
    /** Null without the starter. */
    @Nullable
    DatabaseTransactions FOUND = ServiceLoader.load(
                    DatabaseTransactions.class, DatabaseTransactions.class.getClassLoader())
            .findFirst()
            .orElse(null);

    /** Notes that the caller has changed a map or counter. Handover's own and all caches are left out. */
    static void changed(String name) {
        if (FOUND != null && !name.startsWith("handover.")) {
            FOUND.onChange();
        }
    }

    /** Called after a change of the application, which a rollback would not undo. */
    void onChange();

    /** Called when the application releases a lock. */
    void onRelease();

    /**
     * Holds a lock until the transaction has completed.
     *
     * @param key equal for the same lock, which a transaction acquires only once
     * @return null if the thread has no transaction
     */
    @Nullable
    SharedLock hold(Object key, Supplier<SharedLock> acquire);
}
