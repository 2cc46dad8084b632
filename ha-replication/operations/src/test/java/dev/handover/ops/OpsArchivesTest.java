package dev.handover.ops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** What the operations page says about an archive. */
class OpsArchivesTest {
    private static final Instant SINCE = Instant.parse("2026-12-01T10:14:58Z");

    private static OpsItem item(Long behind, Duration age, int damaged, String problem) {
        return OpsArchives.item(
                new ArchiveStatus(
                        GroupId.of("orders"),
                        true,
                        7,
                        behind,
                        SINCE,
                        Instant.now().minus(age),
                        damaged,
                        problem,
                        age,
                        "",
                        Duration.ofSeconds(1),
                        false),
                Instant.now());
    }

    @Test
    void shouldBeGreenOnlyWhenEverythingIsArchivedAndWhole() {
        OpsItem good = item(3L, Duration.ZERO, 0, "");
        assertThat(good.level()).isEqualTo(OpsLevel.OK);
        assertThat(good.state()).isEqualTo("restorable since 2026-12-01 10:14:58 UTC");
        assertThat(good.figures()).containsOnlyKeys("entries behind").containsEntry("entries behind", 3.0);
        assertThat(item(null, Duration.ZERO, 0, "").figures()).isEmpty();

        OpsItem late = item(3L, Duration.ofMinutes(2), 0, "");
        assertThat(late.level()).isEqualTo(OpsLevel.WARN);
        assertThat(late.state()).startsWith(good.state() + ", up to ");

        OpsItem damaged = item(null, Duration.ZERO, 2, "the archive is damaged: x is missing, and 1 more");
        assertThat(damaged.level()).isEqualTo(OpsLevel.WARN);
        assertThat(damaged.state()).isEqualTo(good.state() + ": the archive is damaged: x is missing, and 1 more");
        assertThat(damaged.figures()).containsOnlyKeys("objects damaged").containsEntry("objects damaged", 2.0);
    }

    @Test
    void shouldNotSayThatNothingCanBeRestoredWhenTheStoreHasNotAnswered() {
        ArchiveStatus unknown = new ArchiveStatus(
                GroupId.of("orders"),
                false,
                0,
                null,
                null,
                null,
                0,
                "connection refused",
                Duration.ofMinutes(1),
                "",
                Duration.ofSeconds(1),
                false);
        assertThat(OpsArchives.item(unknown, Instant.now()).state())
                .isEqualTo("not known whether it is restorable: connection refused");
    }
}
