package dev.handover.continuity.internal.dependency;

import dev.handover.continuity.Dependency;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Dependency.State;
import dev.handover.continuity.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Dependencies in the profile of a node, and their risks. The part has one line for each, with tabs between its kind,
 * its name, {@code critical} or {@code optional}, and what stops. It has no states, so that an outage causes no writes.
 */
public final class DependencyProfile {
    public static final String PART = "handover.dependencies";

    private static final String CRITICAL = "critical";
    private static final int FIXED_FIELDS = 3;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private DependencyProfile() {}

    public static String encode(List<Dependency> all) {
        return all.stream()
                .map(one -> Stream.concat(
                                Stream.of(one.kind().name(), one.name(), one.critical() ? CRITICAL : "optional"),
                                one.stops().stream())
                        .map(field -> CONTROL.matcher(field).replaceAll(" "))
                        .collect(Collectors.joining("\t")))
                .collect(Collectors.joining("\n"));
    }

    /** Skips the lines that it does not understand, such as those of kinds that a later release has added. */
    public static List<Dependency> decode(String part) {
        List<Dependency> all = new ArrayList<>();
        for (String line : part.split("\n", -1)) {
            List<String> fields = List.of(line.split("\t", -1));
            for (Kind kind : Kind.values()) {
                if (fields.size() >= FIXED_FIELDS && kind.name().equals(fields.get(0))) {
                    all.add(new Dependency(
                            kind,
                            fields.get(1),
                            fields.get(2).equals(CRITICAL),
                            State.UNKNOWN,
                            "only the node knows its state",
                            fields.subList(FIXED_FIELDS, fields.size())));
                }
            }
        }
        return List.copyOf(all);
    }

    public static List<Risk> risks(String node, Stream<MonitoredDependency> all) {
        return all.filter(one -> one.critical() && one.unlimited())
                .map(one -> new Risk(
                        Risk.Kind.GUARD_WITHOUT_TIME_LIMIT,
                        Risk.Severity.WARNING,
                        "node " + node + ", " + one.kind() + " " + one.name(),
                        "calls that hang never fail, so their callers wait for ever and the instance stays in service",
                        remedy(one)))
                .distinct()
                .toList();
    }

    private static String remedy(MonitoredDependency one) {
        if (one.kind() == Kind.ENDPOINT_GROUP) {
            return "build the group with .guard(guard -> guard.timeLimit(Duration.ofSeconds(2)))";
        }
        String key = one.name().matches("[a-z0-9-]+") ? "." + one.name() : "[" + one.name() + "]";
        return "build the guard with .timeLimit(Duration.ofSeconds(2)), or with Spring Boot set handover.guards" + key
                + ".time-limit=2s";
    }
}
