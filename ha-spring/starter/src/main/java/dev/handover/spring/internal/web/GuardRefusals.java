package dev.handover.spring.internal.web;

import dev.handover.guard.GuardRefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Selects the refusals that are logged as warnings: one a minute for each guard. Any thread. */
final class GuardRefusals {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_GUARDS = 100;
    private static final int MAX_CAUSES = 32;

    private final LongSupplier nanoTime;
    private final Map<String, Long> loggedNanos = new HashMap<>();

    GuardRefusals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the refusal in a failure and its causes; null if there is none, or its guard was logged recently. */
    @Nullable
    GuardRefusedException select(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof GuardRefusedException refusal) {
                return admit(refusal.guard()) ? refusal : null;
            }
        }
        return null;
    }

    private synchronized boolean admit(String guard) {
        long now = nanoTime.getAsLong();
        loggedNanos.values().removeIf(logged -> now - logged >= INTERVAL_NANOS);
        return loggedNanos.size() < MAX_GUARDS && loggedNanos.putIfAbsent(guard, now) == null;
    }
}
