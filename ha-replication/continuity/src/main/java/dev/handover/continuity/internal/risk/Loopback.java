package dev.handover.continuity.internal.risk;

import dev.handover.continuity.Risk;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes a cluster that is meant to be on one machine, as in development: its nodes can be reached only on
 * loopback, or they share one address with their database.
 */
final class Loopback {
    private static final Pattern HOST = Pattern.compile("127(\\.\\d+){3}|localhost|\\[?(::1|(0:){7}1)]?");

    private Loopback() {}

    private static boolean isBesideDatabase(ClusterFacts facts) {
        List<String> hosts = facts.members().values().stream()
                .map(member -> member.host())
                .distinct()
                .toList();
        return facts.hasDatabase()
                && hosts.size() == 1
                && facts.stored().servers().values().stream()
                        .allMatch(host -> HOST.matcher(host).matches() || hosts.contains(host));
    }

    /** Returns the severity of having too few copies or servers, or of having them on one host. */
    static Risk.Severity severity(ClusterFacts facts) {
        boolean isLocal = !facts.members().isEmpty()
                && facts.members().values().stream()
                        .allMatch(member -> HOST.matcher(member.host()).matches());
        return isLocal || isBesideDatabase(facts) ? Risk.Severity.WARNING : Risk.Severity.CRITICAL;
    }
}
