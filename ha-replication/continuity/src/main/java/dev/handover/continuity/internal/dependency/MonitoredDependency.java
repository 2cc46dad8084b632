package dev.handover.continuity.internal.dependency;

import dev.handover.continuity.Dependency;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Dependency.State;
import dev.handover.fencing.JdbcFence;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.ServiceStatus;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A dependency that the application has added.
 *
 * @param guards through which it is called
 */
public record MonitoredDependency(
        Kind kind,
        String name,
        boolean critical,
        Supplier<List<Guard>> guards,
        Supplier<ServiceStatus> status,
        List<String> stops) {

    public static MonitoredDependency of(Guard guard, List<String> stops) {
        return new MonitoredDependency(
                Kind.GUARD, guard.name(), guard.isCritical(), () -> List.of(guard), guard::serviceStatus, stops);
    }

    public static MonitoredDependency of(EndpointGroup<?> group, List<String> stops) {
        return new MonitoredDependency(
                Kind.ENDPOINT_GROUP,
                group.name(),
                group.isCritical(),
                () -> guardsOf(group),
                group::serviceStatus,
                stops);
    }

    public static MonitoredDependency of(JdbcFence fence, List<String> stops) {
        return new MonitoredDependency(
                Kind.DATABASE, fence.resource(), fence.isCritical(), List::of, fence::serviceStatus, stops);
    }

    public static MonitoredDependency of(String name, LeadershipSource election, List<String> stops) {
        return new MonitoredDependency(Kind.ELECTION, name, false, List::of, () -> status(election), stops);
    }

    /** Returns the groups of a registry, and those of its guards that belong to no endpoint. */
    public static List<MonitoredDependency> in(GuardRegistry registry) {
        List<MonitoredDependency> all = new ArrayList<>();
        Set<Guard> ofEndpoints = new HashSet<>();
        for (EndpointGroup<?> group : EndpointGroup.allIn(registry)) {
            all.add(of(group, List.of()));
            ofEndpoints.addAll(guardsOf(group));
        }
        registry.guards().stream()
                .filter(guard -> !ofEndpoints.contains(guard))
                .forEach(guard -> all.add(of(guard, List.of())));
        return all;
    }

    private static List<Guard> guardsOf(EndpointGroup<?> group) {
        return group.endpoints().stream()
                .flatMap(endpoint -> group.guard(endpoint.name()).stream())
                .toList();
    }

    /** Returns whether it has a guard without a time limit. */
    boolean unlimited() {
        return guards.get().stream().anyMatch(guard -> guard.timeLimiter().isEmpty());
    }

    /** Does not call {@code isValid}, which may ask other nodes. */
    private static ServiceStatus status(LeadershipSource election) {
        Leadership known;
        try {
            known = election.current();
        } catch (RuntimeException e) { // from a source of the application
            return new ServiceStatus(
                    ServiceStatus.State.UNKNOWN,
                    "its source has thrown " + e.getClass().getName());
        }
        if (known instanceof Leadership.Unsure unsure) {
            return new ServiceStatus(ServiceStatus.State.DOWN, "no leader is known: " + unsure.reason());
        }
        String leader = known instanceof Leadership.Following following
                ? Objects.requireNonNullElse(following.leader(), "another instance")
                : "this instance";
        return new ServiceStatus(ServiceStatus.State.UP, leader + " leads");
    }

    public Dependency now() {
        ServiceStatus found = status.get();
        State state =
                switch (found.state()) {
                    case UP -> State.UP;
                    case UNKNOWN -> State.UNKNOWN;
                    case DEGRADED -> State.DEGRADED;
                    case DOWN -> State.DOWN;
                };
        return new Dependency(kind, name, critical, state, found.detail(), stops);
    }

    public Dependency declared() {
        return new Dependency(kind, name, critical, State.UNKNOWN, "", stops);
    }
}
