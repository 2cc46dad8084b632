package dev.handover.ops;

import dev.handover.continuity.Dependency;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Shows dependencies on the operations page. */
final class OpsDependencies {
    /** Logs have cards as groups, too, and a node may have thousands. */
    private static final int MAX_LOGS = 20;

    private static final int MAX_OTHERS = 200;

    private OpsDependencies() {}

    /** Returns the cards. If there are too many, those in the best state are left out. */
    static List<OpsItem> items(List<Dependency> all) {
        return Stream.concat(worst(all, false, MAX_OTHERS), worst(all, true, MAX_LOGS))
                .map(OpsDependencies::item)
                .toList();
    }

    private static Stream<Dependency> worst(List<Dependency> all, boolean logs, int most) {
        return all.stream()
                .filter(one -> (one.kind() == Dependency.Kind.LOG) == logs)
                .sorted(Comparator.comparing(Dependency::state).reversed())
                .limit(most);
    }

    private static OpsItem item(Dependency one) {
        OpsLevel level =
                switch (one.state()) {
                    case UP, UNKNOWN -> OpsLevel.OK;
                    case DEGRADED -> OpsLevel.WARN;
                    case DOWN -> OpsLevel.BAD;
                };
        String stops = one.stops().isEmpty() ? "not named" : String.join(", ", one.stops());
        return new OpsItem(
                "dependencies",
                (one.kind() == Dependency.Kind.COORDINATION_STORE ? "configuration store" : one.kind()) + " "
                        + one.name(),
                level,
                one.state() + (one.critical() ? ", critical" : ""),
                new TreeMap<>(),
                one.detail() + "\nstops without it: " + stops);
    }
}
