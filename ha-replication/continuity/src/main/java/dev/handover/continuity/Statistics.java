package dev.handover.continuity;

import dev.handover.GroupId;
import dev.handover.continuity.internal.audit.AuditRecord;
import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.audit.FailureKinds;
import dev.handover.continuity.internal.incident.VersionSwitch;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calculates figures from records. */
final class Statistics {
    private Statistics() {}

    /**
     * Returns one line for each group.
     *
     * @param joined groups that are included even without a failure
     */
    static List<GroupFigures> groups(
            AuditTrail trail,
            Collection<GroupId> joined,
            Function<GroupId, Optional<Availability>> availability,
            Instant now) {
        Map<GroupId, List<Failover>> failures = new TreeMap<>();
        joined.forEach(group -> failures.put(group, new ArrayList<>()));
        for (Failover failure : failures(trail)) {
            failures.computeIfAbsent(failure.group(), group -> new ArrayList<>())
                    .add(failure);
        }
        List<GroupFigures> figures = new ArrayList<>();
        failures.forEach(
                (group, all) -> figures.add(figures(group, all, trail.since(), availability.apply(group), now)));
        return List.copyOf(figures);
    }

    /** Returns the line of one group. */
    static GroupFigures group(AuditTrail trail, GroupId group, Optional<Availability> availability, Instant now) {
        List<Failover> failures = new ArrayList<>(failures(trail));
        failures.removeIf(failure -> !failure.group().equals(group));
        return figures(group, failures, trail.since(), availability, now);
    }

    /** Returns the unplanned losses of leaders. Hand-overs and drills are left out. */
    private static List<Failover> failures(AuditTrail trail) {
        List<Failover> failures = new ArrayList<>();
        for (AuditRecord link : trail.chain()) {
            Failover failover = link.failover();
            if (failover != null
                    && FailureKinds.changesLeader(failover.failure())
                    && failover.failure() != Failure.HAND_OVER
                    && !failover.drill()) {
                failures.add(failover);
            }
        }
        return failures;
    }

    private static GroupFigures figures(
            GroupId group, List<Failover> failures, Instant since, Optional<Availability> availability, Instant now) {
        List<Duration> times = new ArrayList<>();
        Duration sum = Duration.ZERO;
        for (Failover failure : failures) {
            Measured measured = failure.measured();
            if (measured != null) {
                Duration time = Duration.of(measured.recoveryMicros(), ChronoUnit.MICROS);
                times.add(time);
                sum = sum.plus(time);
            }
        }
        times.sort(null);
        Duration kept = Duration.between(since, now);
        return new GroupFigures(
                group,
                since,
                failures.size(),
                median(times),
                last(times),
                times.isEmpty() ? null : sum.dividedBy(times.size()),
                failures.isEmpty() || kept.isNegative() ? null : kept.dividedBy(failures.size()),
                availability.orElse(null));
    }

    /** Returns one line for each service that was switched. */
    static List<SwitchFigures> switches(List<VersionSwitch> switches) {
        Map<String, List<VersionSwitch>> services = new TreeMap<>();
        switches.forEach(each -> services.computeIfAbsent(each.service(), name -> new ArrayList<>())
                .add(each));
        List<SwitchFigures> figures = new ArrayList<>();
        services.forEach((service, all) -> {
            List<Duration> restored = new ArrayList<>();
            for (VersionSwitch each : all) {
                Duration time = each.restored();
                if (time != null) {
                    restored.add(time);
                }
            }
            restored.sort(null);
            figures.add(new SwitchFigures(service, all.size(), restored.size(), median(restored), last(restored)));
        });
        return List.copyOf(figures);
    }

    /** Returns the median of sorted times. If their number is even, it is the mean of the two in the middle. */
    private static @Nullable Duration median(List<Duration> sorted) {
        int size = sorted.size();
        return size == 0
                ? null
                : sorted.get((size - 1) / 2).plus(sorted.get(size / 2)).dividedBy(2);
    }

    private static @Nullable Duration last(List<Duration> sorted) {
        return sorted.isEmpty() ? null : sorted.get(sorted.size() - 1);
    }
}
