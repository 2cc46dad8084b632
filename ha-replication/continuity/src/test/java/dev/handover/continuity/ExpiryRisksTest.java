package dev.handover.continuity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Expiring.Expiry;
import dev.handover.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryRisksTest {
    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");

    private static List<Risk.Severity> severity(int lifeHours, int leftHours) {
        Instant end = NOW.plus(Duration.ofHours(leftHours));
        Expiry expiry = new Expiry("certificate", end.minus(Duration.ofHours(lifeHours)), end, "renew it");
        return ExpiryRisks.of(NodeId.of("a"), List.of(expiry), NOW).stream()
                .map(Risk::severity)
                .toList();
    }

    @Test
    void shouldWarnThirtyDaysAheadAndBeCriticalInTheLastWeek() {
        assertThat(severity(9000, 30 * 24 + 1)).isEmpty();
        assertThat(severity(9000, 30 * 24)).containsExactly(Risk.Severity.WARNING);
        assertThat(severity(9000, 7 * 24 + 1)).containsExactly(Risk.Severity.WARNING);
        assertThat(severity(9000, 7 * 24)).containsExactly(Risk.Severity.CRITICAL);
        assertThat(severity(9000, -1)).containsExactly(Risk.Severity.CRITICAL);
    }

    @Test
    void shouldReportACertificateForOneDayOnlyWhenItsRenewalIsOverdue() {
        assertThat(severity(24, 7)).isEmpty();
        assertThat(severity(24, 6)).containsExactly(Risk.Severity.CRITICAL);
    }
}
