package dev.handover.guard;

import dev.handover.internal.Timers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first endpoint that answers again after all have failed. Ejections and breakers keep calls away for longer
 * and longer, which is right only while other endpoints work. If a call finds no endpoint at all, an endpoint that is
 * kept away is called nevertheless, by this call or by the group's probe. Each endpoint is called in this way at most
 * twice a second.
 */
final class LastResort<T> {
    private final List<Endpoint<T>> endpoints;
    private final @Nullable Prober<T> prober;

    private final AtomicBoolean starting = new AtomicBoolean();

    LastResort(List<Endpoint<T>> endpoints, @Nullable Prober<T> prober) {
        this.endpoints = endpoints;
        this.prober = prober;
    }

    /**
     * Begins a call to the endpoint that has waited longest; null if none may be called now, or if the group's probe is
     * used instead of the call.
     */
    Endpoint<T>.@Nullable Use begin() {
        Endpoint<T> next = null;
        for (Endpoint<T> endpoint : endpoints) {
            if (!endpoint.isKeptAway()) {
                continue;
            }
            if (prober != null) {
                if (endpoint.takeLastResort()) {
                    prober.probeNow(endpoint, this::succeeded);
                }
            } else if (next == null || endpoint.lastResortInNanos() < next.lastResortInNanos()) {
                next = endpoint;
            }
        }
        return next != null && next.takeLastResort() ? next.beginLastResort() : null;
    }

    /** Starts the probes that are due, on another thread. Returns false if the group has no probe. */
    boolean probeAll() {
        if (prober != null && starting.compareAndSet(false, true)) {
            Timers.SHARED.execute(this::startProbes);
        }
        return prober != null;
    }

    private void startProbes() {
        try {
            begin();
        } finally {
            starting.set(false);
        }
    }

    /** Has the other endpoints probed soon, because one answers again and the cause may have been the same for all. */
    void succeeded() {
        for (Endpoint<T> endpoint : endpoints) {
            if (endpoint.isKeptAway()) {
                endpoint.probeSoon();
                if (prober != null) {
                    prober.schedule(endpoint.number, Duration.ZERO);
                }
            }
        }
    }

    /** Returns the time until the next endpoint may be called as a last resort; null if none is kept away. */
    @Nullable
    Duration askedIn() {
        Duration soonest = null;
        for (Endpoint<T> endpoint : endpoints) {
            if (endpoint.isKeptAway()) {
                Duration asked = Duration.ofNanos(Math.max(0, endpoint.lastResortInNanos()));
                soonest = soonest == null || asked.compareTo(soonest) < 0 ? asked : soonest;
            }
        }
        return soonest;
    }
}
