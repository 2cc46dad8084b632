package dev.handover.continuity.internal.dependency;

import dev.handover.guard.Guard;
import dev.handover.guard.internal.BreakerState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Reports which circuit breakers have begun or ceased to refuse calls. Any thread. */
public final class BreakerMonitor {
    private final BiConsumer<String, Boolean> changed;
    private Set<String> open = Set.of();

    /** @param changed gets the name of a guard, and whether its breaker is open */
    public BreakerMonitor(BiConsumer<String, Boolean> changed) {
        this.changed = changed;
    }

    /** Looks at all guards. One that is no longer among them counts as closed. */
    public synchronized void checkGuards(List<Guard> guards) {
        Set<String> now = new HashSet<>();
        for (Guard guard : guards) {
            BreakerState state = BreakerState.of(guard.status().breaker());
            boolean stillProbes = state == BreakerState.HALF_OPEN && open.contains(guard.name());
            if (state == BreakerState.OPEN || state == BreakerState.FORCED_OPEN || stillProbes) {
                now.add(guard.name());
            }
        }
        now.stream().filter(name -> !open.contains(name)).forEach(name -> changed.accept(name, true));
        open.stream().filter(name -> !now.contains(name)).forEach(name -> changed.accept(name, false));
        open = now;
    }
}
