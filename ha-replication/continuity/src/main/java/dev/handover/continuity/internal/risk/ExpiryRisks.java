package dev.handover.continuity.internal.risk;

import dev.handover.Expiring.Expiry;
import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Finds the certificates and credentials of a node that end soon. Pure. */
public final class ExpiryRisks {
    private static final Duration WARNING = Duration.ofDays(30);
    private static final Duration CRITICAL = Duration.ofDays(7);

    /** Programs usually renew a short-lived certificate before the last quarter of its life. */
    private static final int WARNING_PART = 4;
    /** Some renew it later, but not in the last tenth. */
    private static final int CRITICAL_PART = 10;

    private ExpiryRisks() {}

    public static List<Risk> of(NodeId node, List<Expiry> expiries, Instant now) {
        return expiries.stream()
                .distinct()
                .filter(expiry -> endsWithin(expiry, now, WARNING, WARNING_PART))
                .map(expiry -> new Risk(
                        Risk.Kind.EXPIRY,
                        endsWithin(expiry, now, CRITICAL, CRITICAL_PART)
                                ? Risk.Severity.CRITICAL
                                : Risk.Severity.WARNING,
                        "node " + node + ", " + expiry.what(),
                        (now.isBefore(expiry.end()) ? "it ends at " : "it has ended at ")
                                + RiskText.minute(expiry.end())
                                + ". From then on, whatever needs it is refused, such as the new connections of a"
                                + " restart or a failover",
                        expiry.remedy()))
                .toList();
    }

    /** Returns whether it ends within the time, and is in that last part of its life if the life is known. */
    private static boolean endsWithin(Expiry expiry, Instant now, Duration time, int part) {
        Duration left = Duration.between(now, expiry.end());
        Instant issued = expiry.issued();
        return left.compareTo(time) <= 0
                && (issued == null
                        || left.compareTo(Duration.between(issued, expiry.end())
                                        .abs()
                                        .dividedBy(part))
                                <= 0);
    }
}
