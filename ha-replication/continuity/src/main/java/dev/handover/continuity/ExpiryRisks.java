package dev.handover.continuity;

import dev.handover.Expiring.Expiry;
import dev.handover.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Finds the certificates and credentials of a node that end soon. Pure. */
final class ExpiryRisks {
    private static final Duration WARNING = Duration.ofDays(30);
    private static final Duration CRITICAL = Duration.ofDays(7);

    /** What is issued for less than this is renewed by a program, usually when half or two thirds are over. */
    private static final Duration SHORT_LIVED = Duration.ofHours(26);

    private ExpiryRisks() {}

    static List<Risk> of(NodeId node, List<Expiry> expiries, Instant now) {
        return expiries.stream()
                .distinct()
                .filter(expiry -> Duration.between(now, expiry.end()).compareTo(notice(expiry)) <= 0)
                .map(expiry -> new Risk(
                        Risk.Kind.EXPIRY,
                        now.plus(CRITICAL).isBefore(expiry.end()) ? Risk.Severity.WARNING : Risk.Severity.CRITICAL,
                        "node " + node + ", " + expiry.what(),
                        (now.isBefore(expiry.end()) ? "it ends at " : "it has ended at ")
                                + RiskWords.minute(expiry.end())
                                + ". From then on, whatever needs it is refused, such as the new connections of a"
                                + " restart or a failover",
                        expiry.remedy()))
                .toList();
    }

    private static Duration notice(Expiry expiry) {
        Instant issued = expiry.issued();
        Duration life = issued == null ? WARNING : Duration.between(issued, expiry.end());
        return life.compareTo(SHORT_LIVED) < 0 ? life.dividedBy(4) : WARNING;
    }
}
