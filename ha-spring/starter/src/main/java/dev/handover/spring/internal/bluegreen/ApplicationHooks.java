package dev.handover.spring.internal.bluegreen;

import dev.handover.internal.Environment;
import dev.handover.spring.internal.consumers.Consumers;
import dev.handover.spring.internal.consumers.ListenerHealth;
import dev.handover.spring.internal.guards.OpenBreakers;
import dev.handover.takeover.bluegreen.BlueGreenHooks;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;

/** Adds Spring's readiness, listeners, circuit breakers and the load balancer to the application's own hooks. */
final class ApplicationHooks implements BlueGreenHooks {
    private static final long POLL_MILLIS = 20;

    private final ListableBeanFactory beans;
    private final Traffic traffic;
    private final ExecutorService checks = Environment.SYSTEM.newPool("handover-readiness", 1, Duration.ofMinutes(1));
    private final PolledReadiness readiness;
    private volatile List<BlueGreenHooks> own = List.of();
    private volatile @Nullable OpenBreakers breakers;
    private volatile @Nullable ApplicationAvailability availability;
    private volatile Optional<ListenerHealth> listeners = Optional.empty();
    private volatile boolean started;

    ApplicationHooks(ListableBeanFactory beans, Traffic traffic) {
        this.beans = beans;
        this.traffic = traffic;
        readiness = new PolledReadiness(new ReadinessGroup(beans)::problem, checks, System::nanoTime);
    }

    void close() {
        readiness.stop();
        checks.shutdownNow();
    }

    /** Finds the beans. That is done late, because they may need the {@code BlueGreen} themselves. */
    void start() {
        own = beans.getBeanProvider(BlueGreenHooks.class).orderedStream().toList();
        breakers = new OpenBreakers(beans);
        availability = beans.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        listeners = Optional.ofNullable(beans.getBeanProvider(Consumers.class).getIfUnique())
                .map(Consumers::health);
        started = true;
    }

    @Override
    public void warmUp(Duration time) throws Exception {
        while (!started) {
            Thread.sleep(POLL_MILLIS); // interrupted when the time is over
        }
        Objects.requireNonNull(breakers, "breakers").endElapsedWaits();
        for (BlueGreenHooks hooks : own) {
            hooks.warmUp(time);
        }
    }

    @Override
    public Optional<String> notReady() throws Exception {
        if (!isReady()) {
            return Optional.of("the application refuses traffic; see its readiness");
        }
        for (BlueGreenHooks hooks : own) {
            Optional<String> reason = hooks.notReady();
            if (reason.isPresent()) {
                return reason;
            }
        }
        return listeners.flatMap(ListenerHealth::error).or(() -> readiness
                .problem()
                .map(problem -> problem + listeners.map(ListenerHealth::hint).orElse("")));
    }

    private boolean isReady() {
        return started
                && (availability == null || availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
    }

    @Override
    public boolean acceptsTraffic() {
        return isReady() && readiness.problem().isEmpty() && own.stream().allMatch(BlueGreenHooks::acceptsTraffic);
    }

    @Override
    public Map<String, Integer> overdueRequests() {
        Map<String, Integer> all = new HashMap<>(traffic.overdue().byRoute());
        listeners.ifPresent(health -> all.putAll(health.overdue()));
        own.forEach(hooks -> all.putAll(hooks.overdueRequests()));
        return all;
    }

    @Override
    public int openBreakers() {
        return (breakers == null ? 0 : breakers.names().size())
                + own.stream().mapToInt(BlueGreenHooks::openBreakers).sum();
    }

    @Override
    public Set<String> openBreakerNames() {
        Set<String> all = new HashSet<>(breakers == null ? Set.of() : breakers.names());
        own.forEach(hooks -> all.addAll(hooks.openBreakerNames()));
        return all;
    }

    @Override
    public void drain(Duration time) throws Exception {
        while (!traffic.hasEnded()) {
            Thread.sleep(POLL_MILLIS); // interrupted when the time is over
        }
        for (BlueGreenHooks hooks : own) {
            hooks.drain(time);
        }
    }

    @Override
    public boolean servesAfterDrain() {
        return own.stream().allMatch(BlueGreenHooks::servesAfterDrain);
    }
}
