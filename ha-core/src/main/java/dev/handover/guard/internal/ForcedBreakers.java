package dev.handover.guard.internal;

import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sets circuit breakers to the states that the switches demand, and back. A guard also looks at the switches itself,
 * because a breaker can undo a forced state: it checks its state first, and changes it afterwards. Any thread.
 */
public final class ForcedBreakers {
    /** One for the process, because several registries, or a node and its successor, can share a breaker. */
    private static final Map<CircuitBreaker, Forced> FORCED = Collections.synchronizedMap(new WeakHashMap<>());

    private static final long LISTENERS_MILLIS = 50;

    /** The names in {@link #FORCED} that are held open, so that a call needs no lock to read them. */
    private static volatile Set<String> openNames = Set.of();

    private ForcedBreakers() {}

    /** Returns what gives the present switch of a guard, with one volatile read. */
    public static Supplier<@Nullable BreakerSwitch> switchOf(GuardRegistry registry, String name, String group) {
        RegistryInternals obeyed = registry.internals();
        return () -> BreakerSwitch.find(obeyed.switches, name, group);
    }

    /** Returns whether a switch holds a breaker of this name open, in any registry. */
    public static boolean isSwitchedOpen(String name) {
        return openNames.contains(name);
    }

    private static void collectOpenNames() {
        synchronized (FORCED) {
            openNames = FORCED.values().stream()
                    .map(forced -> forced.openName)
                    .filter(Objects::nonNull)
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    /** The state that a switch has given a breaker, and the one to return to. */
    private static final class Forced {
        /** The breaker's name while a switch holds it open. */
        private volatile @Nullable String openName;

        private @Nullable State given;
        private State own = State.CLOSED;

        /** {@code OPEN} inherits the empty window of a forced state, and would divide by zero when a call ends. */
        Forced(CircuitBreaker breaker) {
            breaker.getEventPublisher().onStateTransition(event -> {
                if (event.getStateTransition().getToState() == State.OPEN) {
                    restore(breaker);
                }
            });
        }

        private synchronized void restore(CircuitBreaker breaker) {
            if (given != null) {
                set(breaker, given);
            }
        }

        synchronized void set(CircuitBreaker breaker, @Nullable State wanted) {
            State present = breaker.getState();
            if (present != given) { // the application or the breaker itself has set it
                own = present == State.OPEN || present == State.HALF_OPEN ? State.CLOSED : present;
            }
            State next = wanted != null ? wanted : present == given ? own : present;
            if (given != wanted) {
                given = wanted;
                openName = wanted == State.FORCED_OPEN ? breaker.getName() : null;
                collectOpenNames();
            }
            if (next != present) {
                change(breaker, next);
            }
        }
    }

    /**
     * Returns when the breaker has left its state. A breaker calls the application's listeners after that, on the same
     * thread. They may block, so that is a thread of its own, for which the caller waits only briefly.
     */
    @SuppressWarnings("ReferenceEquality") // each of these states has new metrics
    private static void change(CircuitBreaker breaker, State next) {
        CircuitBreaker.Metrics before = breaker.getMetrics();
        Runnable transition =
                switch (next) {
                    case FORCED_OPEN -> breaker::transitionToForcedOpenState;
                    case METRICS_ONLY -> breaker::transitionToMetricsOnlyState;
                    case DISABLED -> breaker::transitionToDisabledState;
                    default -> breaker::transitionToClosedState;
                };
        Thread thread = new Thread(transition, "handover-breaker-switch");
        thread.setDaemon(true);
        thread.start();
        boolean interrupted = false;
        do {
            try {
                thread.join(LISTENERS_MILLIS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        } while (thread.isAlive() && breaker.getMetrics() == before);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets later breakers obey before their first call. The application's registry then keeps this one in memory. */
    public static void followNewBreakers(GuardRegistry registry) {
        Consumer<CircuitBreaker> follow = breaker -> {
            registry.internals().groups.putIfAbsent(breaker, "");
            set(breaker, "", registry.internals().switches);
        };
        registry.internals()
                .breakers
                .getEventPublisher()
                .onEntryAdded(event -> follow.accept(event.getAddedEntry()))
                .onEntryReplaced(event -> follow.accept(event.getNewEntry()));
    }

    /** Applies these switches, and ends all others. */
    public static void apply(Collection<GuardRegistry> registries, Map<String, BreakerSwitch> switches) {
        Map<CircuitBreaker, String> groups = new HashMap<>();
        for (GuardRegistry registry : registries) {
            RegistryInternals obeyed = registry.internals();
            // A guard whose breaker is forced open without a switch counts as down. So a switch ends after its state.
            Map<String, BreakerSwitch> both = new HashMap<>(obeyed.switches);
            both.putAll(switches);
            obeyed.switches = both;
            registry.internals()
                    .breakers
                    .getAllCircuitBreakers()
                    .forEach(breaker -> obeyed.groups.putIfAbsent(breaker, ""));
            for (Guard guard : registry.guards()) {
                guard.circuitBreaker()
                        .ifPresent(breaker ->
                                obeyed.groups.put(breaker, guard.internals().group()));
            }
            obeyed.groups.forEach((breaker, group) -> groups.merge(breaker, group, (a, b) -> a.isEmpty() ? b : a));
        }
        groups.forEach((breaker, group) -> set(breaker, group, switches));
        registries.forEach(registry -> registry.internals().switches = switches);
        collectOpenNames(); // a breaker may have been garbage-collected during its switch
    }

    /** Ends one switch of a closed node, except in registries in which a later node has replaced it. */
    public static synchronized void end(List<GuardRegistry> registries, BreakerSwitch ended) {
        List<GuardRegistry> obeying = registries.stream()
                .filter(registry -> registry.internals().switches.containsValue(ended))
                .toList();
        Map<String, BreakerSwitch> rest = new HashMap<>();
        obeying.forEach(registry -> rest.putAll(registry.internals().switches));
        rest.remove(ended.name());
        apply(obeying, rest);
    }

    private static void set(CircuitBreaker breaker, String group, Map<String, BreakerSwitch> switches) {
        BreakerSwitch found = BreakerSwitch.find(switches, breaker.getName(), group);
        Forced forced = found == null ? FORCED.get(breaker) : FORCED.computeIfAbsent(breaker, Forced::new);
        if (forced != null) { // in METRICS_ONLY, an application that opens its breaker would get an exception
            forced.set(breaker, found == null ? null : found.open() ? State.FORCED_OPEN : State.DISABLED);
        }
    }

    /** Returns the names of the guards, groups of endpoints and the application's own breakers. One may be empty. */
    public static Set<String> names(GuardRegistry registry) {
        Set<String> names = new TreeSet<>();
        registry.internals().breakers.getAllCircuitBreakers().forEach(one -> names.add(one.getName()));
        for (Guard guard : registry.guards()) {
            Collections.addAll(names, guard.name(), guard.internals().group());
        }
        return names;
    }
}
