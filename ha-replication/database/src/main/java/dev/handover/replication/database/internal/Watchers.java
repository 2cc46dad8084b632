package dev.handover.replication.database.internal;

import dev.handover.coordination.Reachability;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.Register;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The listeners of registers and of the store as a whole. Used on the store's thread. */
final class Watchers {
    private static final Logger LOG = Loggers.of(Watchers.class);

    /** When a listener is called. */
    enum Kind {
        /** Once for each value. */
        VALUES,
        /** After each read, and only then. */
        READS,
        /** The same, and reads follow a commit. */
        LEASE
    }

    /** A listener of one register. */
    static final class Watch {
        private final PolledRegisters.Observer observer;
        private final Kind kind;

        private @Nullable Long lastStamp;
        private volatile boolean closed;

        Watch(PolledRegisters.Observer observer, Kind kind) {
            this.observer = observer;
            this.kind = kind;
        }

        /** Ends the calls at once. Any thread. */
        void close() {
            closed = true;
        }

        private void report(Register value, long begunNanos, boolean wasRead) {
            Long stamp = value.change();
            if (!closed && (kind != Kind.VALUES ? wasRead : !stamp.equals(lastStamp))) {
                lastStamp = stamp;
                guarded(() -> observer.read(value, begunNanos));
            }
        }
    }

    final List<Consumer<String>> rollbacks = new CopyOnWriteArrayList<>();
    final List<Consumer<Reachability>> reachability = new CopyOnWriteArrayList<>();
    /** Called with the name of each row that this process has changed. */
    final List<Consumer<String>> changes = new CopyOnWriteArrayList<>();

    private final SortedMap<String, List<Watch>> watches = new TreeMap<>();

    void add(String name, Watch watch) {
        watches.computeIfAbsent(name, any -> new ArrayList<>()).add(watch);
    }

    void remove(String name, Watch watch) {
        List<Watch> all = watches.get(name);
        if (all != null && all.remove(watch) && all.isEmpty()) {
            watches.remove(name);
        }
    }

    boolean isWatched(String name) {
        return watches.containsKey(name);
    }

    boolean givesLease(String name) {
        return watches.getOrDefault(name, List.of()).stream().anyMatch(watch -> watch.kind == Kind.LEASE);
    }

    /** Returns the names of the watched registers, sorted. */
    Set<String> names() {
        return watches.keySet();
    }

    /** Reports a value that was read, or that this process has written. */
    void report(String name, Register value, long begunNanos, boolean wasRead) {
        for (Watch watch : watches.getOrDefault(name, List.of())) {
            watch.report(value, begunNanos, wasRead);
        }
    }

    /** Calls each of the listeners, even if one fails. */
    static <T> void report(List<Consumer<T>> listeners, T value) {
        for (Consumer<T> listener : listeners) {
            guarded(() -> listener.accept(value));
        }
    }

    private static void guarded(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a listener of the configuration store has failed", e);
        }
    }
}
