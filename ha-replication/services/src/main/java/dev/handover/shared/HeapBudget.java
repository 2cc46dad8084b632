package dev.handover.shared;

import dev.handover.logging.Loggers;
import dev.handover.timing.Timers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/** The memory that all shared states of a process have together. Any thread. */
final class HeapBudget {
    private static final Logger LOG = Loggers.of(HeapBudget.class);
    static final HeapBudget OF_PROCESS = new HeapBudget(Runtime.getRuntime().maxMemory() / 4);

    /** A shared state. */
    interface User {
        /** Called on a thread of the timers when the memory that is left for it has changed. */
        void budgetChanged();
    }

    private final long bytes;

    // Guarded by this.
    private final Map<User, Long> users = new HashMap<>();
    private long used;
    private boolean warned;

    HeapBudget(long bytes) {
        this.bytes = bytes;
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

    synchronized void remove(User user) {
        Long before = users.remove(user);
        if (before != null && before != 0) {
            changed(-before);
        }
    }

    private void changed(long more) {
        used += more;
        if (used <= bytes) {
            warned = false;
        } else if (!warned && used > bytes + bytes / 4) {
            warned = true;
            LOG.warn(
                    "Shared states take {} MiB in this process, which has {} MiB for them, a quarter of its heap. They"
                            + " were filled by instances with more memory, before this one joined or on the other"
                            + " site. Give it as much (-Xmx), or remove entries",
                    used >> 20,
                    bytes >> 20);
        }
        List<User> all = List.copyOf(users.keySet());
        Timers.SHARED.execute(() -> all.forEach(User::budgetChanged));
    }
}
