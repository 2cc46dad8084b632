package dev.handover.continuity.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Expiring.Expiry;
import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(ints = {12, 24, 72, 7 * 24, 30 * 24, 47 * 24, 90 * 24})
    void shouldReportAShortLivedCertificateOnlyWhenItsRenewalIsOverdue(int life) {
        assertThat(severity(life, life)).isEmpty();
        assertThat(severity(life, life / 4 + 1)).isEmpty();
        assertThat(severity(life, life / 4)).containsExactly(Risk.Severity.WARNING);
        assertThat(severity(life, life / 10 + 1)).containsExactly(Risk.Severity.WARNING);
        assertThat(severity(life, life / 13)).containsExactly(Risk.Severity.CRITICAL);
        assertThat(severity(life, -1)).containsExactly(Risk.Severity.CRITICAL);
    }
}
