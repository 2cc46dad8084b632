package dev.handover.guard.internal;

import dev.handover.guard.Guard;
import dev.handover.guard.GuardAdapters;
import dev.handover.guard.GuardRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets circuit breakers to the states that the switches demand, and back. A guard also looks at the switches itself,
 * because a breaker can undo a forced state: it checks its state first, and changes it afterwards. Any thread.
 */
public final class ForcedBreakers {
    /** One for the process, because several registries, or a node and its successor, can share a breaker. */
    private static final Map<CircuitBreaker, Forced> FORCED = Collections.synchronizedMap(new WeakHashMap<>());

    /** The switches that each registry obeys, by name. They are kept here, because a registry is public API. */
    private static final Map<GuardRegistry, Obeyed> OBEYED = Collections.synchronizedMap(new WeakHashMap<>());

    private ForcedBreakers() {}

    private static final class Obeyed {
        volatile Map<String, BreakerSwitch> switches = Map.of();
    }

    private static Obeyed obeyed(GuardRegistry registry) {
        return OBEYED.computeIfAbsent(registry, any -> new Obeyed());
    }

    /** Returns what gives the present switch of a guard, with one volatile read. */
    public static Supplier<@Nullable BreakerSwitch> switchOf(GuardRegistry registry, String name, String group) {
        Obeyed all = obeyed(registry);
        return () -> BreakerSwitch.find(all.switches, name, group);
    }

    /** The state that a switch has given a breaker, and the one to return to. */
    private static final class Forced {
        private @Nullable State given;
        private State own = State.CLOSED;

        synchronized void set(CircuitBreaker breaker, @Nullable State wanted) {
            State present = breaker.getState();
            if (present != given) { // the application or the breaker itself has set it
                own = present == State.OPEN || present == State.HALF_OPEN ? State.CLOSED : present;
            }
            State next = wanted != null ? wanted : present == given ? own : present;
            given = wanted;
            if (next != present) {
                switch (next) {
                    case FORCED_OPEN -> breaker.transitionToForcedOpenState();
                    case METRICS_ONLY -> breaker.transitionToMetricsOnlyState();
                    case DISABLED -> breaker.transitionToDisabledState();
                    default -> breaker.transitionToClosedState();
                }
            }
        }
    }

    /** Lets breakers that the application creates later obey before their first call. */
    public static void followNewBreakers(GuardRegistry registry) {
        GuardAdapters.applicationBreakers(registry)
                .getEventPublisher()
                .onEntryAdded(event -> set(event.getAddedEntry(), "", obeyed(registry).switches))
                .onEntryReplaced(event -> set(event.getNewEntry(), "", obeyed(registry).switches));
    }

    /** Applies these switches, and ends all others. Calls the application's listeners of the breakers. */
    public static void apply(Collection<GuardRegistry> registries, Map<String, BreakerSwitch> switches) {
        Map<CircuitBreaker, String> groups = new LinkedHashMap<>();
        for (GuardRegistry registry : registries) {
            // A guard whose breaker is forced open without a switch counts as down. So a switch ends after its state.
            Map<String, BreakerSwitch> both = new HashMap<>(obeyed(registry).switches);
            both.putAll(switches);
            obeyed(registry).switches = both;
            GuardAdapters.applicationBreakers(registry)
                    .getAllCircuitBreakers()
                    .forEach(breaker -> groups.putIfAbsent(breaker, ""));
            for (Guard guard : registry.guards()) {
                guard.circuitBreaker().ifPresent(breaker -> groups.put(breaker, GuardAdapters.group(guard)));
            }
        }
        groups.forEach((breaker, group) -> set(breaker, group, switches));
        registries.forEach(registry -> obeyed(registry).switches = switches);
    }

    private static void set(CircuitBreaker breaker, String group, Map<String, BreakerSwitch> switches) {
        BreakerSwitch found = BreakerSwitch.find(switches, breaker.getName(), group);
        Forced forced = found == null ? FORCED.get(breaker) : FORCED.computeIfAbsent(breaker, any -> new Forced());
        if (forced != null) { // DISABLED would silence the breaker's meters
            forced.set(breaker, found == null ? null : found.open() ? State.FORCED_OPEN : State.METRICS_ONLY);
        }
    }

    /** Returns the names of the guards, groups of endpoints and the application's own breakers. One may be empty. */
    public static Set<String> names(GuardRegistry registry) {
        Set<String> names = new TreeSet<>();
        GuardAdapters.applicationBreakers(registry).getAllCircuitBreakers().forEach(one -> names.add(one.getName()));
        for (Guard guard : registry.guards()) {
            Collections.addAll(names, guard.name(), GuardAdapters.group(guard));
        }
        return names;
    }
}
