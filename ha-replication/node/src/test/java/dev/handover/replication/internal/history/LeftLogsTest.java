package dev.handover.replication.internal.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.site.internal.Report;
import dev.handover.replication.site.internal.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which logs a node gives up while its own configuration store does not answer. Each ends at entry 10. */
class LeftLogsTest {
    private static final UUID OWN = new UUID(1, 1);
    private static final UUID ANOTHER = new UUID(2, 2);

    private static long following(long turn) {
        return turn * Configuration.EPOCHS_PER_TURN;
    }

    private static long leading(long turn) {
        return following(turn) + 1_000_000;
    }

    private static RecoveredReplica log(UUID lineage, long epoch) {
        return new RecoveredReplica(lineage, epoch, 1, 10, List.of(new RecoveredReplica.EpochStart(1, 1)), 0);
    }

    private static Report leads(long turn, boolean serves, long parting) {
        return new Report(
                new Report.Site(true, leading(turn), ANOTHER, 1, null, null),
                null,
                serves,
                parting,
                false,
                FeatureLevels.SKIPPED_ENTRIES);
    }

    private static Report follows(long turn, UUID followed) {
        return new Report(
                new Report.Site(true, following(turn), new UUID(3, 3), 1, followed, null),
                null,
                false,
                -1,
                false,
                FeatureLevels.SKIPPED_ENTRIES);
    }

    @Test
    void shouldGiveUpALeadingLogOnlyForASiteThatServesInALaterTurn() {
        assertThat(LeftLogs.why(log(OWN, 7), leads(1, true, 8))).contains("The entries 9 to 10 exist only here");
        assertThat(LeftLogs.why(log(OWN, 7), leads(3, true, 80))).contains("may exist only here");

        assertThat(LeftLogs.why(log(OWN, 7), leads(1, false, 8))).isNull();
        assertThat(LeftLogs.why(log(OWN, 7), leads(0, true, -1))).isNull();
        assertThat(LeftLogs.why(log(OWN, leading(2)), leads(1, true, 8))).isNull();
    }

    @Test
    void shouldKeepACopyThatMayBeTheBetterOne() {
        assertThat(LeftLogs.why(log(OWN, following(1)), leads(0, true, -1))).isNull();
        assertThat(LeftLogs.why(log(OWN, following(1)), leads(2, true, 9))).isNull();
        assertThat(LeftLogs.why(log(OWN, following(1)), leads(2, true, -1))).isNull();

        assertThat(LeftLogs.why(log(OWN, following(1)), leads(2, true, 10))).contains("had all its entries");
    }

    @Test
    void shouldGiveUpALogWhoseSiteLeadsAgainWithAnotherLineage() {
        assertThat(LeftLogs.why(log(OWN, 7), follows(3, ANOTHER))).contains("gave way");

        assertThat(LeftLogs.why(log(OWN, 7), follows(3, OWN))).isNull();
        assertThat(LeftLogs.why(log(OWN, 7), follows(1, ANOTHER)))
                .as("a restored log, which the other site does not know")
                .isNull();
    }

    @Test
    void shouldObeyOnlyAWholeNoteAboutTheOwnLineage(@TempDir Path directory) throws IOException {
        assertThat(LeftLogs.noted(directory, log(OWN, 7))).isNull();

        LeftLogs.note(directory, OWN, Turns.first(leads(1, true, 8), ANOTHER, ANOTHER));
        assertThat(LeftLogs.noted(directory, log(OWN, 7))).contains("gave way");
        assertThat(LeftLogs.noted(directory, log(ANOTHER, 8))).isNull();

        Files.writeString(directory.resolve("gave-way"), OWN + " 1");
        assertThat(LeftLogs.noted(directory, log(OWN, 7))).isNull();
    }
}
