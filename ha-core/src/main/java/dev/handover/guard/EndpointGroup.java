package dev.handover.guard;

import dev.handover.guard.ServiceStatus.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Distributes calls over several instances of the same service, each behind a {@link Guard} of its own:
 *
 * <pre>{@code
 * EndpointGroup<Client> stock = EndpointGroup.<Client>named("stock")
 *         .endpoint("a", clientA).endpoint("b", clientB).endpoint("c", clientC)
 *         .selection(Selection.ROUND_ROBIN)
 *         .build();
 * int tea = stock.idempotent().call(client -> client.stock("tea"));
 * }</pre>
 *
 * <p>A call goes to one endpoint. If that endpoint's guard refuses it, it goes to the next one. After a failure, only
 * an {@link #idempotent} call goes to the next endpoint, unless the application {@linkplain
 * EndpointGroupBuilder#notCarriedOut declares} that the failure means "not carried out". Such further attempts are
 * limited to one in ten calls, after an initial ten. Endpoints that fail or are slow are ejected for a while ({@link
 * OutlierEjection}). After that, single calls or the group's own probe find out whether they work again.
 *
 * <p>With hedging, an idempotent {@link #stage} that is not answered in time is also sent to a second endpoint. The
 * first answer wins, and the other call is cancelled (Dean and Barroso, "The Tail at Scale", 2013). This is limited to
 * one in twenty calls, after an initial ten.
 *
 * <p>May be used by any number of threads, and has none of its own. Close a group that has a probe.
 *
 * <p>When all endpoints fail, each still gets up to two calls or probes per second, despite its breaker and its
 * ejection. Once one answers, the others are probed immediately. A breaker that was forced open stays open.
 */
public final class EndpointGroup<T> implements AutoCloseable {
    /** The state that all views of a group share. */
    static final class Shared<T> {
        final String name;
        final Time time;
        final List<Endpoint<T>> endpoints;
        final OutlierDetector detector;
        final Selection selection;
        final Supplier<@Nullable String> leader;
        final Budget failOvers = new Budget(GuardBuilder.RETRY_PERCENT);
        final Budget hedges = new Budget(EndpointGroupBuilder.HEDGE_PERCENT);
        final @Nullable Deadlines hedging;
        final LastResort<T> lastResort;
        final boolean critical;
        private final AtomicInteger turn = new AtomicInteger();
        private final Runnable onClose;

        Shared(
                String name,
                Time time,
                List<Endpoint<T>> endpoints,
                OutlierDetector detector,
                Selection selection,
                Supplier<@Nullable String> leader,
                @Nullable Duration hedgeAfter,
                @Nullable Prober<T> prober,
                boolean critical,
                Runnable onClose) {
            this.critical = critical;
            this.name = name;
            this.time = time;
            this.endpoints = List.copyOf(endpoints);
            this.detector = detector;
            this.selection = selection;
            this.leader = leader;
            this.onClose = onClose;
            lastResort = new LastResort<>(this.endpoints, prober);
            hedging = hedgeAfter == null ? null : new Deadlines(time, hedgeAfter.toNanos());
        }

        /** Returns the endpoints that seem to be available, in the order in which they should be tried. */
        List<Endpoint<T>> order() {
            List<Endpoint<T>> open = new ArrayList<>(endpoints.size());
            for (Endpoint<T> endpoint : endpoints) {
                if (detector.mayBeOpen(endpoint.number)) {
                    open.add(endpoint);
                }
            }
            if (selection == Selection.FAIL_OVER || open.size() < 2) {
                return open;
            }
            int first = Math.floorMod(nextTurn(open.size()), open.size());
            List<Endpoint<T>> order = new ArrayList<>(open.size());
            order.addAll(open.subList(first, open.size()));
            order.addAll(open.subList(0, first));
            if (selection == Selection.LEAST_LOADED) {
                order.sort(Comparator.comparingInt(endpoint -> endpoint.underWay.get()));
            } else if (selection == Selection.LEADER_FIRST) {
                String leading = leader.get();
                order.sort(Comparator.comparing(endpoint -> !endpoint.name.equals(leading)));
            }
            return order;
        }

        /**
         * Returns whose turn it is. Once latencies differ, each round begins at a random endpoint. Otherwise, if every
         * third request is expensive, the same one of three endpoints could get all expensive requests.
         */
        private int nextTurn(int endpointCount) {
            int next = turn.getAndIncrement();
            return detector.latenciesDiffer()
                    ? next + new SplittableRandom(next / endpointCount).nextInt(endpointCount)
                    : next;
        }

        NoEndpointException none(@Nullable GuardRefusedException refusal) {
            Duration soonest = refusal == null ? null : refusal.retryAfter();
            for (Endpoint<T> endpoint : endpoints) {
                if (detector.isEjected(endpoint.number) && !endpoint.isForcedOpen()) {
                    Duration probed = Duration.ofNanos(detector.probedInNanos(endpoint.number));
                    soonest = soonest == null || probed.compareTo(soonest) < 0 ? probed : soonest;
                }
            }
            Duration asked = lastResort.askedIn();
            soonest = soonest == null || (asked != null && asked.compareTo(soonest) < 0) ? asked : soonest;
            Duration millisecond = Duration.ofMillis(1);
            return new NoEndpointException(
                    name,
                    soonest == null || soonest.compareTo(millisecond) < 0 ? millisecond : soonest,
                    detector.ejected() + " of " + endpoints.size() + " are ejected"
                            + (refusal == null
                                    ? ""
                                    : ", and guard '" + refusal.guard() + "' is "
                                            + (refusal instanceof GuardFullException ? "full" : "open")),
                    isSwitchedOpen());
        }

        boolean isSwitchedOpen() {
            return endpoints.stream().anyMatch(each -> each.guard.layers().isSwitchedOpen());
        }
    }

    /** A call to an endpoint on the caller's thread. */
    @FunctionalInterface
    public interface Call<T, R extends @Nullable Object> {
        /** Makes the call. */
        R with(T endpoint) throws Exception;
    }

    private final Shared<T> shared;
    private final boolean idempotent;

    EndpointGroup(Shared<T> shared, boolean idempotent) {
        this.shared = shared;
        this.idempotent = idempotent;
    }

    /** Returns a builder for a group with this name and safe defaults. */
    public static <T> EndpointGroupBuilder<T> named(String name) {
        return new EndpointGroupBuilder<>(name);
    }

    /** Returns the groups that were built {@linkplain EndpointGroupBuilder#in in} a registry and are not closed. */
    public static List<EndpointGroup<?>> allIn(GuardRegistry registry) {
        return registry.groups().stream()
                .<EndpointGroup<?>>map(group -> (EndpointGroup<?>) group)
                .toList();
    }

    /** Returns the name of this group. */
    public String name() {
        return shared.name;
    }

    /**
     * Returns the same group for calls that do no harm when they are made twice. These are repeated at another endpoint
     * after any failure, and hedged. Other calls are repeated only if {@link EndpointGroupBuilder#notCarriedOut}
     * declares that the failure means "not carried out".
     */
    public EndpointGroup<T> idempotent() {
        return idempotent ? this : new EndpointGroup<>(shared, true);
    }

    /**
     * Makes the call on this thread, at one endpoint after the other until one answers; see {@link Guard#call}.
     *
     * @throws NoEndpointException if no endpoint could be called
     * @throws Exception from the call to the last endpoint
     */
    public <R extends @Nullable Object> R call(Call<? super T, ? extends R> call) throws Exception {
        shared.failOvers.called();
        Exception last = null;
        GuardRefusedException refusal = null;
        Iterator<Endpoint<T>> order = shared.order().iterator();
        while (last == null || shared.failOvers.spend()) {
            boolean exhausted = !order.hasNext();
            Endpoint<T>.Use use =
                    exhausted ? shared.lastResort.begin() : order.next().begin();
            if (use == null) {
                giveBack(last);
                if (exhausted) {
                    break;
                }
                continue;
            }
            try {
                R result = use.guard()
                        .<R>call(
                                () -> {
                                    try {
                                        return call.with(use.target());
                                    } catch (GuardRefusedException e) {
                                        use.refusedWithin = e;
                                        throw e;
                                    }
                                },
                                use::overdue);
                use.succeeded();
                if (use.lastResort) {
                    shared.lastResort.succeeded();
                }
                return result;
            } catch (GuardRefusedException e) {
                if (e == use.refusedWithin) { // the call has begun, and may have been carried out in part
                    use.failed(e);
                    throw e;
                }
                use.refused();
                giveBack(last);
                refusal = sooner(refusal, e);
            } catch (InterruptedException e) {
                use.givenUp(true);
                throw e;
            } catch (Exception e) {
                use.failed(e);
                if (!use.mayRetry(e, idempotent)) {
                    throw e;
                }
                last = e;
            } catch (Error e) {
                use.failed(e);
                throw e;
            }
        }
        if (last != null) {
            throw last;
        }
        throw shared.none(refusal);
    }

    private void giveBack(@Nullable Exception last) {
        if (last != null) {
            shared.failOvers.giveBack();
        }
    }

    static GuardRefusedException sooner(@Nullable GuardRefusedException one, GuardRefusedException other) {
        return one == null || other.retryAfter().compareTo(one.retryAfter()) < 0 ? other : one;
    }

    /**
     * Makes an asynchronous call, at one endpoint after the other until one answers, and at two concurrently if it is
     * hedged. Never blocks. Cancelling the result cancels the calls in progress. See {@link Guard#stage}.
     */
    public <R extends @Nullable Object> CompletableFuture<R> stage(
            Function<? super T, ? extends CompletionStage<R>> call) {
        return new EndpointCall<T, R>(shared, idempotent, call).start();
    }

    /** Returns the guard of an endpoint; empty if there is no endpoint of that name. */
    public Optional<Guard> guard(String endpoint) {
        return shared.endpoints.stream()
                .filter(known -> known.name.equals(endpoint))
                .map(known -> known.guard)
                .findFirst();
    }

    /** Returns the state of each endpoint, in the order in which they were given. */
    public List<EndpointStatus> endpoints() {
        return shared.endpoints.stream()
                .map(endpoint -> new EndpointStatus(
                        endpoint.name,
                        shared.detector.isEjected(endpoint.number),
                        shared.detector.isEjected(endpoint.number)
                                ? Duration.ofNanos(shared.detector.probedInNanos(endpoint.number))
                                : Duration.ZERO,
                        endpoint.underWay.get(),
                        shared.detector.latency(endpoint.number),
                        shared.detector.ejections(endpoint.number)))
                .toList();
    }

    /** Returns whether the group was built as {@linkplain EndpointGroupBuilder#critical critical}. */
    public boolean isCritical() {
        return shared.critical;
    }

    /**
     * Returns whether the service works. Never blocks. It is down while each endpoint is ejected or has an open circuit
     * breaker, and the group's {@linkplain EndpointGroupBuilder#probe probe} is started then. Without a probe, it is
     * unknown as soon as the wait of one endpoint is over, because only calls can find out. It is also unknown
     * while an operator has opened the breaker of an endpoint.
     */
    public ServiceStatus serviceStatus() {
        boolean wasSwitchedOpen = shared.isSwitchedOpen(); // before and after, as in Layers.status
        List<String> away = shared.endpoints.stream()
                .filter(Endpoint::isLost)
                .map(endpoint -> endpoint.name)
                .toList();
        if (wasSwitchedOpen || shared.isSwitchedOpen()) {
            return BreakerProbe.SWITCHED_OPEN;
        } else if (away.size() == shared.endpoints.size()) {
            return shared.lastResort.probeAll() || shared.endpoints.stream().noneMatch(Endpoint::isDue)
                    ? new ServiceStatus(State.DOWN, "no endpoint answers")
                    : new ServiceStatus(State.UNKNOWN, "it was down; the next calls find out whether it is back");
        }
        if (!away.isEmpty()) {
            return new ServiceStatus(State.DEGRADED, "left out: " + String.join(", ", away));
        }
        List<GuardStatus> guards =
                shared.endpoints.stream().map(each -> each.guard.status()).toList();
        return guards.stream().allMatch(guard -> guard.succeeded() == 0)
                ? new ServiceStatus(State.UNKNOWN, "no call has succeeded yet")
                : new ServiceStatus(State.UP, "no endpoint is left out");
    }

    /**
     * Ends the group's probes and removes its guards from their registry. Calls still work. Closing twice has no
     * effect.
     */
    @Override
    public void close() {
        shared.onClose.run();
    }

    @Override
    public String toString() {
        return "EndpointGroup[" + shared.name + ", " + endpoints() + "]";
    }
}
