package dev.handover.guard.internal;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The states that {@code GuardStatus.breaker()} shows as text: those of Resilience4j, and two more. */
public enum BreakerState {
    CLOSED,
    OPEN,
    HALF_OPEN,
    FORCED_OPEN,
    METRICS_ONLY,
    DISABLED,
    /** An operator has opened it for all instances. */
    SWITCHED_OPEN,
    /** The guard has no circuit breaker. */
    NONE;

    private static final Map<String, BreakerState> BY_TEXT =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(BreakerState::text, state -> state));

    /** Returns the state with this {@link #text}; {@link #NONE} for an unknown one. */
    public static BreakerState of(String text) {
        return BY_TEXT.getOrDefault(text, NONE);
    }

    /** Returns the name for users, such as {@code half open}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns whether all calls are refused. */
    public boolean isOpen() {
        return this == OPEN || this == FORCED_OPEN || this == SWITCHED_OPEN;
    }
}
