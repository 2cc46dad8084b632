package dev.handover.metrics;

import dev.handover.Registration;
import dev.handover.replication.HaNode;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Registers the meters of things that an application can add to a node at any time. A timer looks for new ones. */
final class LateMeters<T> {

    private static final long CHECK_SECONDS = 2;

    private final Supplier<? extends Collection<T>> present;
    private final Function<T, String> name;
    private final Function<T, List<Meter>> register;
    private final Map<String, List<Meter>> meters = new HashMap<>();
    private boolean closed;

    /** @param register is called once for each name, and returns the meters that it has registered */
    LateMeters(Supplier<? extends Collection<T>> present, Function<T, String> name, Function<T, List<Meter>> register) {
        this.present = present;
        this.name = name;
        this.register = register;
    }

    /** Keeps the meters registered until the result is closed. */
    Registration start(HaNode node, MeterRegistry registry) {
        registerNew();
        Registration timer =
                node.internals().environment().timers().every(CHECK_SECONDS, TimeUnit.SECONDS, this::registerNew);
        return () -> {
            timer.close();
            removeFrom(registry);
        };
    }

    private synchronized void registerNew() {
        if (!closed) {
            for (T thing : present.get()) {
                meters.computeIfAbsent(name.apply(thing), any -> register.apply(thing));
            }
        }
    }

    private synchronized void removeFrom(MeterRegistry registry) {
        closed = true;
        meters.values().forEach(ofOne -> ofOne.forEach(registry::remove));
    }
}
