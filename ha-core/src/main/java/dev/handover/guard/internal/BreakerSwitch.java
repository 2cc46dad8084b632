package dev.handover.guard.internal;

import dev.handover.logging.internal.Loggers;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An operator's decision for the circuit breakers of one name, on all instances.
 *
 * @param name of a guard, a group of endpoints, or a circuit breaker of the application
 * @param open true if all calls are refused; false if the breaker is disabled, and refuses none
 * @param until null for a switch that lasts until it is resumed
 */
public record BreakerSwitch(String name, boolean open, String user, Instant since, @Nullable Instant until) {
    /** Returns the switch for a breaker or its group of endpoints. If both have one, an open one applies. */
    public static @Nullable BreakerSwitch find(Map<String, BreakerSwitch> all, String name, String group) {
        if (all.isEmpty()) {
            return null;
        }
        BreakerSwitch own = all.get(name);
        return own != null && own.open ? own : all.getOrDefault(group, own);
    }

    /** Returns {@code switched open} or {@code disabled}. */
    public String state() {
        return (open ? BreakerState.SWITCHED_OPEN : BreakerState.DISABLED).text();
    }

    /** Returns the state, the user and the end, in one line. */
    public String describe() {
        return state() + " by " + Loggers.escaped(user) + " until "
                + (until == null ? "it is resumed" : until.truncatedTo(ChronoUnit.SECONDS))
                + (open ? "" : ", so it lets calls pass");
    }
}
