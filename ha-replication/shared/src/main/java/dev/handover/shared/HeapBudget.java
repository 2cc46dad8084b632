package dev.handover.shared;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/** The memory that all shared states of a process have together. Any thread. */
final class HeapBudget {
    static final int HEAP_PART = 4;

    private static final Logger LOG = Loggers.of(HeapBudget.class);
    /** The budget of a simulated process, which must not depend on the JVM that runs the simulation. */
    private static final long SIMULATED_BYTES = 256L << 20;

    /** A shared state. */
    interface User {
        /** Called on a thread of the timers when the memory that is left for it has changed. */
        void budgetChanged();
    }

    private final Environment environment;
    private final long bytes;

    // Guarded by this.
    private final Map<User, Long> users = new LinkedHashMap<>();
    private final Map<User, Long> caches = new LinkedHashMap<>();
    private long used;
    private long cached;
    private boolean warned;

    HeapBudget(Environment environment, long bytes) {
        this.environment = environment;
        this.bytes = bytes;
    }

    /** Returns the budget of a process: a quarter of its heap. */
    static HeapBudget of(Environment environment) {
        long bytes = environment == Environment.SYSTEM ? Runtime.getRuntime().maxMemory() / HEAP_PART : SIMULATED_BYTES;
        return environment.shared(HeapBudget.class, own -> new HeapBudget(own, bytes));
    }

    long bytes() {
        return bytes;
    }

    synchronized void add(User user) {
        users.put(user, 0L);
    }

    /** Returns how many bytes the others leave for this user. */
    synchronized long capacity(User user) {
        return bytes - used + users.getOrDefault(user, 0L);
    }

    /** Notes how many bytes a user has, unless it was removed. */
    synchronized void use(User user, long size) {
        Long before = users.replace(user, size);
        if (before != null) {
            changed(size - before);
        }
    }

    /** Notes how many bytes the caches of a user have, unless it was removed. They reduce no user's capacity. */
    synchronized void useForCaches(User user, long size) {
        if (users.containsKey(user)) {
            Long before = caches.put(user, size);
            cached += before == null ? size : size - before;
            changed(0);
        }
    }

    /** Returns the number of users that have or had caches. */
    synchronized int usersWithCaches() {
        return caches.size();
    }

    synchronized void remove(User user) {
        Long before = users.remove(user);
        Long ofCaches = caches.remove(user);
        cached -= ofCaches == null ? 0 : ofCaches;
        if (before != null && (before != 0 || ofCaches != null)) {
            changed(-before);
        }
    }

    private void changed(long more) {
        used += more;
        if (used + cached <= bytes) {
            warned = false;
        } else if (!warned && used + cached > bytes + bytes / 4) {
            warned = true;
            LOG.warn(
                    "Shared states take {} MiB in this process, which has {} MiB for them, a quarter of its heap. They"
                            + " were filled by instances with more memory, before this one joined or on the other"
                            + " site. Give it as much (-Xmx), or remove entries",
                    (used + cached) >> 20,
                    bytes >> 20);
        }
        List<User> all = List.copyOf(users.keySet());
        environment.timers().execute(() -> all.forEach(User::budgetChanged));
    }
}
