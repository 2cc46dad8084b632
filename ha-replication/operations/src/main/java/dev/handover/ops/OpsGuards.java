package dev.handover.ops;

import dev.handover.guard.EndpointGroup;
import dev.handover.guard.EndpointStatus;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.GuardStatus;
import dev.handover.guard.internal.BreakerState;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Shows guards and endpoints on the operations page:
 *
 * <pre>{@code
 * model.items(OpsGuards.guards(registry));
 * model.items(OpsGuards.endpoints(stock));
 * }</pre>
 */
public final class OpsGuards {

    private OpsGuards() {}

    /** Returns a supplier of all guards of a registry, including those that are registered later. */
    public static Supplier<List<OpsItem>> guards(GuardRegistry registry) {
        return () ->
                registry.guards().stream().map(guard -> item(guard.status())).toList();
    }

    /** Returns a supplier of the endpoints of a group. */
    public static Supplier<List<OpsItem>> endpoints(EndpointGroup<?> group) {
        return () -> group.endpoints().stream()
                .map(endpoint -> item(group.name(), endpoint))
                .toList();
    }

    /**
     * Returns a guard as an item: {@code BAD} while its breaker rejects calls, {@code WARN} while it probes or has no
     * permit left. An operator's switch leaves it {@code OK}, because that has a warning of its own.
     */
    public static OpsItem item(GuardStatus guard) {
        TreeMap<String, Double> figures = new TreeMap<>();
        if (guard.limit() > 0) {
            figures.put("permits in use", (double) guard.inUse());
            figures.put("permits", (double) guard.limit());
        }
        if (guard.givenUp() > 0) {
            figures.put("given up, still running", (double) guard.givenUp());
        }
        if (!Double.isNaN(guard.good())) {
            figures.put("good calls %", 100 * guard.good());
        }
        if (guard.fallbacks() > 0) {
            figures.put("fallbacks", (double) guard.fallbacks());
        }
        figures.put("refused: open", (double) guard.refusedOpen());
        figures.put("refused: full", (double) guard.refusedFull());
        figures.put("retries left", guard.retriesLeft());
        figures.put("retries refused", (double) guard.retriesRefused());
        boolean full = guard.limit() > 0 && guard.inUse() >= guard.limit();
        BreakerState breaker = BreakerState.of(guard.breaker());
        OpsLevel level =
                switch (breaker) {
                    case OPEN, FORCED_OPEN -> OpsLevel.BAD;
                    case HALF_OPEN -> OpsLevel.WARN;
                    default -> full ? OpsLevel.WARN : OpsLevel.OK;
                };
        String state = breaker == BreakerState.NONE ? "no breaker" : guard.breaker();
        if (breaker == BreakerState.OPEN) {
            state += " for " + seconds(guard.openFor());
        }
        return new OpsItem("guards", guard.name(), level, full ? state + ", full" : state, figures);
    }

    /** Returns an endpoint of a group as an item: {@code WARN} while it is ejected. */
    public static OpsItem item(String group, EndpointStatus endpoint) {
        TreeMap<String, Double> figures = new TreeMap<>();
        figures.put("latency ms", endpoint.latency().toNanos() / 1e6);
        figures.put("under way", (double) endpoint.underWay());
        figures.put("times left out", (double) endpoint.ejections());
        String state = !endpoint.ejected()
                ? "healthy"
                : endpoint.probedIn().isZero() ? "left out, probed" : "left out for " + seconds(endpoint.probedIn());
        return new OpsItem(
                "endpoints",
                group + "/" + endpoint.name(),
                endpoint.ejected() ? OpsLevel.WARN : OpsLevel.OK,
                state,
                figures);
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
    }
}
