package dev.handover.guard;

import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Builds an {@link EndpointGroup}. By default, endpoints are called in turn, guards and ejection have their own
 * defaults, there is no hedging, and calls serve as probes.
 */
public final class EndpointGroupBuilder<T> {
    /** Maximum number of hedges per hundred calls. */
    static final int HEDGE_PERCENT = 5;

    private static final Logger LOG = Loggers.of(EndpointGroup.class);

    private final String name;
    private final Map<String, T> targets = new LinkedHashMap<>();
    private final List<Consumer<? super EndpointChange>> listeners = new ArrayList<>();
    private Time time = Time.SYSTEM;
    private Selection selection = Selection.ROUND_ROBIN;
    private Supplier<@Nullable String> leader = () -> null;
    private Consumer<GuardBuilder> guards = guard -> {};
    private OutlierEjection ejection = OutlierEjection.DEFAULTS;
    private Predicate<? super Exception> notCarriedOut = failure -> false;
    private @Nullable Duration hedgeAfter;
    private @Nullable Function<? super T, ? extends CompletionStage<?>> probe;
    private @Nullable GuardRegistry registry;

    private boolean critical;

    EndpointGroupBuilder(String name) {
        if (name.isBlank() || name.length() > 32) {
            throw new IllegalArgumentException(
                    "group name '" + name + "' is blank or longer than 32; name what is called");
        }
        this.name = name;
    }

    /** Adds an endpoint; at least one is required. Its guard has the name {@code GROUP.NAME}. */
    public EndpointGroupBuilder<T> endpoint(String endpoint, T target) {
        if (endpoint.isBlank() || endpoint.length() > 30) {
            throw new IllegalArgumentException("endpoint name '" + endpoint + "' is blank or longer than 30");
        }
        if (targets.putIfAbsent(endpoint, target) != null) {
            throw new IllegalArgumentException("group '" + name + "' has an endpoint '" + endpoint + "' already");
        }
        return this;
    }

    /** Sets the order in which endpoints are tried. Default: {@link Selection#ROUND_ROBIN}. */
    public EndpointGroupBuilder<T> selection(Selection order) {
        selection = order;
        return this;
    }

    /**
     * Selects {@link Selection#LEADER_FIRST}.
     *
     * @param nameOfLeader returns the name of the leading endpoint, or null if it is unknown. It is called for each
     *     call and must not block
     */
    public EndpointGroupBuilder<T> leaderFirst(Supplier<@Nullable String> nameOfLeader) {
        selection = Selection.LEADER_FIRST;
        leader = nameOfLeader;
        return this;
    }

    /**
     * Changes the settings of each endpoint's guard. Do not add retries, because the group's next attempt goes to
     * another endpoint, which is more likely to succeed.
     */
    public EndpointGroupBuilder<T> guard(Consumer<GuardBuilder> settings) {
        guards = settings;
        return this;
    }

    /**
     * Declares which failures prove that a call was not carried out, so that it goes to the next endpoint although it
     * is not {@linkplain EndpointGroup#idempotent idempotent}. Default: none.
     *
     * <p>A {@link java.net.ConnectException} is such a failure only if each call opens one connection, and the client
     * neither follows redirects nor repeats requests by itself. See {@link GuardBuilder#notCarriedOut}.
     */
    public EndpointGroupBuilder<T> notCarriedOut(Predicate<? super Exception> failures) {
        notCarriedOut = failures;
        return this;
    }

    /** Sets when endpoints are ejected. Default: {@link OutlierEjection#DEFAULTS}. */
    public EndpointGroupBuilder<T> outlierEjection(OutlierEjection rule) {
        ejection = rule;
        return this;
    }

    /**
     * Enables hedging: a second endpoint is called when an idempotent {@link EndpointGroup#stage} has no answer after
     * this delay. The 95th percentile of the latency is a good value. Too short: the budget is spent on calls that do
     * not need it. Default: never, which more than a hundred years also means.
     */
    public EndpointGroupBuilder<T> hedgeAfter(Duration delay) {
        if (delay.isNegative() || delay.isZero()) {
            throw new IllegalArgumentException("hedging after " + delay + " would ask two at once; use more than 0");
        }
        hedgeAfter = LongDurations.isForEver(delay) ? null : delay;
        return this;
    }

    /**
     * Sets a call that finds out whether an ejected endpoint works again, so that no caller waits for an endpoint that
     * is still failing. It is given up after two seconds. Default: one ordinary call at a time is the probe.
     */
    public EndpointGroupBuilder<T> probe(Function<? super T, ? extends CompletionStage<?>> question) {
        probe = question;
        return this;
    }

    /**
     * Adds a listener for each ejection and each return. It is called on the thread of the call that causes the change,
     * and must be quick.
     */
    public EndpointGroupBuilder<T> onChange(Consumer<? super EndpointChange> listener) {
        listeners.add(listener);
        return this;
    }

    /** Registers the endpoints' guards in this registry. Default: a registry of the group's own. */
    public EndpointGroupBuilder<T> in(GuardRegistry guardRegistry) {
        registry = guardRegistry;
        return this;
    }

    /**
     * Declares that the instance is of no use without this service. It is not ready while all endpoints are {@linkplain
     * EndpointGroup#serviceStatus down}, if the group is one of its dependencies ({@code
     * docs/operations/prevention.md}). Needs the circuit breakers of the endpoints. Default: not critical.
     */
    public EndpointGroupBuilder<T> critical() {
        critical = true;
        return this;
    }

    EndpointGroupBuilder<T> time(Time newTime) {
        time = newTime;
        return this;
    }

    /** Checks the settings and builds the group. */
    public EndpointGroup<T> build() {
        if (targets.isEmpty()) {
            throw new IllegalArgumentException("group '" + name + "' has no endpoint; add one at least");
        }
        GuardRegistry target = registry == null ? GuardRegistry.create() : registry;
        List<String> names = List.copyOf(targets.keySet());
        List<Endpoint<T>> endpoints = new ArrayList<>();
        AtomicBoolean closed = new AtomicBoolean();
        Prober<T> prober = probe == null ? null : new Prober<>(name, time, probe, endpoints, closed);
        OutlierDetector detector = new OutlierDetector(ejection, name, names, time, probe != null, change -> {
            logChange(change);
            if (prober != null && change.ejected()) {
                prober.schedule(names.indexOf(change.endpoint()), change.leftOutFor());
            }
        });
        if (prober != null) {
            prober.detector = detector;
        }
        for (String endpoint : names) {
            GuardBuilder guard =
                    Guard.named(name + "." + endpoint).time(time).in(target).notCarriedOut(notCarriedOut);
            guards.accept(guard);
            check(guard);
            endpoints.add(new Endpoint<>(
                    endpoints,
                    endpoint,
                    Objects.requireNonNull(targets.get(endpoint)),
                    guard.ofEndpoint(name).build(),
                    detector,
                    time));
        }
        AtomicReference<EndpointGroup<T>> built = new AtomicReference<>();
        EndpointGroup<T> group = new EndpointGroup<>(
                new EndpointGroup.Shared<>(
                        name, time, endpoints, detector, selection, leader, hedgeAfter, prober, critical, () -> {
                            closed.set(true);
                            target.unregister(Objects.requireNonNull(built.get()));
                            names.forEach(endpoint -> target.remove(name + "." + endpoint));
                        }),
                false);
        built.set(group);
        target.register(group);
        return group;
    }

    private void check(GuardBuilder guard) {
        if (guard.isCritical()) {
            throw new IllegalArgumentException("the guard of a single endpoint of group '" + name
                    + "' is critical; call critical() on the builder of the group instead");
        }
        if (critical && !guard.hasBreaker()) {
            throw new IllegalArgumentException("group '" + name + "' is critical and has no circuit breakers, which"
                    + " would notice the loss of its service; keep the breakers, or do not make the group critical");
        }
    }

    private void logChange(EndpointChange change) {
        if (change.ejected()) {
            LOG.warn(
                    "{}: endpoint {} is ejected for {} ms: {}",
                    change.group(),
                    change.endpoint(),
                    change.leftOutFor().toMillis(),
                    change.reason());
        } else {
            LOG.info("{}: endpoint {} is used again: {}", change.group(), change.endpoint(), change.reason());
        }
        for (Consumer<? super EndpointChange> listener : listeners) {
            try {
                listener.accept(change);
            } catch (Throwable e) { // otherwise an Error of a listener would leave the call without an answer
                LOG.error("{}: a listener failed on {}", name, change, e);
            }
        }
    }
}
