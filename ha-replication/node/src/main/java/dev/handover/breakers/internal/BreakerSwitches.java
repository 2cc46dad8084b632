package dev.handover.breakers.internal;

import dev.handover.continuity.Profile;
import dev.handover.coordination.VersionedRecord;
import dev.handover.evidence.internal.FlatJson;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.guard.internal.ForcedBreakers;
import dev.handover.guard.internal.GuardCounts;
import dev.handover.guard.internal.RegistryInternals;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets the circuit breakers of one instance obey the switches of its cluster. When the node closes, they keep their
 * switches until those end, so that a stopping instance does not call a partner. Any thread.
 */
public final class BreakerSwitches {
    private static final Logger LOG = Loggers.of(BreakerSwitches.class);
    private static final String PART = "breakers";
    private static final int MAX_NAMES = 500;

    private final HaNode node;
    private final Environment environment;
    /** Weak, because a registry obeys for as long as the application uses it. */
    private final Set<GuardRegistry> registries =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    /** Keeps the registries in memory during a switch, so that it also ends in breakers that outlive them. */
    @SuppressWarnings("UnusedVariable")
    private List<GuardRegistry> switched = List.of();

    private final Set<String> declared = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> firstRead;
    private volatile @Nullable SwitchStore store;
    /** The stored switches, each with its end on the monotonic clock. */
    private volatile Map<BreakerSwitch, Long> endNanos = Map.of();

    private volatile boolean hasStoreAnswered;
    private volatile Map<String, BreakerSwitch> current = Map.of();

    private BreakerSwitches(HaNode node) {
        this.node = node;
        environment = node.internals().environment();
        firstRead = environment.newFuture();
    }

    /** Returns those of a node. They are empty until {@link #watch} or {@link #follow} is called. */
    public static BreakerSwitches of(HaNode node) {
        return node.internals().attached(BreakerSwitches.class, () -> new BreakerSwitches(node));
    }

    /** Begins to watch the record, unless that is done already. */
    public synchronized BreakerSwitches watch() {
        try {
            if (store == null && !node.internals().jobs().isClosed()) {
                store = new SwitchStore(node.records(), environment, this::current);
                node.internals().closeWithNode(this::scheduleEnds);
                node.internals().closeWithNode(node.records().watch(SwitchStore.NAME, this::take));
                node.internals().closeWithNode(environment.timers().every(1, TimeUnit.SECONDS, this::apply));
                node.continuity().profiles().part(PART, this::report);
            }
        } catch (UnsupportedOperationException e) {
            LOG.debug("{} has no switches of breakers, because its store has no records", node.id(), e);
            firstRead.complete(true);
        }
        return this;
    }

    /** Lets the guards of the registry and the application's breakers obey. */
    public synchronized void follow(GuardRegistry registry) {
        try {
            RegistryInternals.checkVersion();
        } catch (IllegalStateException e) {
            LOG.debug("operators cannot switch the breakers of this version of Resilience4j", e);
            return;
        }
        if (registry.circuitBreakers() != null && registries.add(registry)) { // null from a mock
            ForcedBreakers.followNewBreakers(registry);
            watch().apply();
        }
    }

    /** Returns whether any registry obeys. */
    public boolean isFollowed() {
        return !registries.isEmpty();
    }

    /** Adds the name of a guard that is built at its first call. */
    public void declare(String name) {
        declared.add(name);
    }

    /** Waits until the stored switches apply. If that takes 5 s, it warns once and returns. */
    public void awaitFirstRead() {
        if (isFollowed()
                && !firstRead.isDone()
                && !environment.join(environment.timers().completeOnTimeout(firstRead, false, 5, TimeUnit.SECONDS))) {
            String effect = "Until it does, this instance ignores breakers that an operator has opened or disabled";
            LOG.warn("[{}] the configuration store has not answered within 5 s. {}", node.id(), effect);
        }
    }

    /** Called by the store, which must not wait for the application's listeners. */
    private void take(Optional<VersionedRecord> stored) {
        Map<BreakerSwitch, Long> before = endNanos;
        Map<BreakerSwitch, Long> next = new HashMap<>();
        try {
            for (BreakerSwitch one : SwitchStore.decode(stored)) {
                Duration left = one.until() == null ? Duration.ZERO : Duration.between(environment.now(), one.until());
                next.put(one, before.getOrDefault(one, environment.nanoTime() + TimeUnit.NANOSECONDS.convert(left)));
            }
        } catch (IllegalArgumentException e) {
            LOG.error("[{}] keeps its breakers as they are, because {}", node.id(), e.getMessage());
            next = before;
        }
        endNanos = next;
        hasStoreAnswered = true;
        environment.timers().execute(this::apply);
    }

    /** Also runs once a second, to end switches and to correct breakers that have left their forced state. */
    private synchronized void apply() {
        if (!hasStoreAnswered) {
            return;
        }
        Map<String, BreakerSwitch> next = new TreeMap<>();
        endNanos.forEach((one, end) -> {
            if (one.until() == null || environment.nanoTime() - end < 0) {
                next.put(one.name(), one);
            }
        });
        List<GuardRegistry> followed = List.copyOf(registries);
        if (!followed.isEmpty()) { // an application without guards may lack Resilience4j
            ForcedBreakers.apply(followed, next);
        }
        switched = next.isEmpty() ? List.of() : followed;
        current.keySet().stream()
                .filter(name -> !next.containsKey(name))
                .forEach(name -> LOG.info("[{}] breaker '{}' is no longer switched", node.id(), name));
        next.values().stream()
                .filter(one -> !one.equals(current.get(one.name())))
                .forEach(one -> LOG.warn("[{}] breaker '{}' is {}", node.id(), one.name(), one.describe()));
        if (!next.equals(current)) {
            current = Collections.unmodifiableMap(next);
            node.continuity().profiles().changed();
        }
        firstRead.complete(true);
    }

    /** Runs when the node closes, because the process may continue to make calls. */
    private void scheduleEnds() {
        List<GuardRegistry> obeying = List.copyOf(registries);
        endNanos.forEach((one, end) -> {
            if (one.until() != null && !obeying.isEmpty()) {
                long left = end - environment.nanoTime();
                environment.timers().after(left, TimeUnit.NANOSECONDS, () -> ForcedBreakers.end(obeying, one));
            }
        });
    }

    /** Returns the switches that this instance obeys now, sorted by name. */
    public Collection<BreakerSwitch> current() {
        return current.values();
    }

    /** Returns the age of the oldest switch without an end; 0 if there is none. */
    public double endlessSeconds() {
        Stream<BreakerSwitch> endless = current().stream().filter(one -> one.until() == null);
        long since = endless.mapToLong(one -> one.since().toEpochMilli()).min().orElse(Long.MAX_VALUE);
        return Math.max(0, environment.currentTimeMillis() - since) / 1e3;
    }

    /** Returns the names that this instance has, at most 500, and those that are switched. */
    public Set<String> names() {
        Stream<String> built =
                List.copyOf(registries).stream().flatMap(registry -> ForcedBreakers.names(registry).stream());
        Set<String> names = new TreeSet<>(current.keySet());
        Stream.concat(declared.stream(), built)
                .filter(name -> !name.isEmpty())
                .distinct()
                .limit(MAX_NAMES)
                .forEach(names::add);
        return names;
    }

    /** Returns the counts of the guards that obey, by name. */
    public Map<String, GuardCounts> guardCounts() {
        Map<String, GuardCounts> counts = new HashMap<>();
        for (GuardRegistry registry : List.copyOf(registries)) {
            registry.guards()
                    .forEach(guard ->
                            counts.merge(guard.name(), guard.internals().counts(), GuardCounts::plus));
        }
        return counts;
    }

    /** Returns the record of the switches; null if the store has no records. */
    public @Nullable SwitchStore store() {
        return store;
    }

    private String report() {
        Map<String, @Nullable Object> all = new TreeMap<>();
        names().forEach(name -> all.put(name, null));
        current().forEach(one -> all.put(one.name(), one.since().toEpochMilli()));
        return all.isEmpty() ? "" : FlatJson.write(all);
    }

    /** Returns the names that a node has published, each with the beginning of the switch that it obeys, or null. */
    public static Map<String, @Nullable Object> published(Profile profile) {
        return FlatJson.read(profile.part(PART).orElse("{}"));
    }
}
