package dev.handover.guard;

import io.github.resilience4j.core.ContextPropagator;
import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The thread-local values of a caller, for attempts that begin on other threads. Such a thread may be serving another
 * caller, so its own values are hidden during the attempt and restored afterwards.
 */
final class CallerContext {
    private static final boolean HAS_MICROMETER = hasMicrometer();
    private static final CallerContext EMPTY = new CallerContext(null, List.of());

    private final @Nullable Map<String, String> mdc;
    private final List<Value> values;

    private interface Value {
        /** Sets the value on this thread, and returns what restores the previous one. */
        Runnable set();
    }

    private CallerContext(@Nullable Map<String, String> mdc, List<Value> values) {
        this.mdc = mdc;
        this.values = values;
    }

    static CallerContext capture(List<ContextPropagator<?>> propagators) {
        Map<String, String> mdc = MDC.getCopyOfContextMap();
        if (!HAS_MICROMETER && mdc == null && propagators.isEmpty()) {
            return EMPTY;
        }
        List<Value> values = new ArrayList<>(propagators.size() + 1);
        if (HAS_MICROMETER) {
            values.add(Micrometer.capture());
        }
        propagators.forEach(propagator -> values.add(valueOf(propagator)));
        return new CallerContext(mdc, values);
    }

    private static <V> Value valueOf(ContextPropagator<V> propagator) {
        Optional<V> value = propagator.retrieve().get();
        return () -> {
            Optional<V> previous = propagator.retrieve().get();
            replace(propagator, previous, value);
            return () -> replace(propagator, value, previous);
        };
    }

    private static <V> void replace(ContextPropagator<V> propagator, Optional<V> present, Optional<V> next) {
        if (present.isPresent()) {
            propagator.clear().accept(present);
        }
        if (next.isPresent()) {
            propagator.copy().accept(next);
        }
    }

    /** Calls the function with the caller's values. */
    <T> T get(Supplier<T> function) {
        Map<String, String> previous = MDC.getCopyOfContextMap();
        Deque<Runnable> restore = new ArrayDeque<>();
        try {
            setMdc(mdc);
            values.forEach(value -> restore.push(value.set()));
            return function.get();
        } finally {
            restore.forEach(Runnable::run);
            setMdc(previous);
        }
    }

    private static void setMdc(@Nullable Map<String, String> entries) {
        if (entries == null) {
            MDC.clear();
        } else {
            MDC.setContextMap(entries);
        }
    }

    private static boolean hasMicrometer() {
        try {
            Class.forName("io.micrometer.context.ContextSnapshotFactory");
            return true;
        } catch (ClassNotFoundException e) {
            return false; // the library is optional
        }
    }

    /** Loaded only if the library is present. */
    private static final class Micrometer {
        private static final ContextSnapshotFactory SNAPSHOTS =
                ContextSnapshotFactory.builder().clearMissing(true).build();

        static Value capture() {
            ContextSnapshot snapshot = SNAPSHOTS.captureAll();
            return () -> snapshot.setThreadLocals()::close;
        }
    }
}
