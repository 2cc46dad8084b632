package dev.handover.continuity.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import dev.handover.continuity.internal.support.ProfileHost;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SiteRisksTest {
    private static final SortedMap<GroupId, String> DOWN = new TreeMap<>(Map.of(GroupId.of("g"), "mend the link"));

    private final SiteRisks risks = new SiteRisks(
            new ProfileHost.Setup(NodeId.of("a"), Map.of(), "h:1", Path.of("data"), 0, "", false, "--voters LIST"));

    @Test
    void shouldReportAProblemThatLastsAMinuteUntilItEnds() {
        assertThat(risks.sample(0, DOWN)).isEmpty();
        assertThat(risks.sample(59_999, DOWN)).isEmpty();

        Risk risk = risks.sample(60_000, DOWN).orElseThrow();
        assertThat(risk.kind()).isEqualTo(Risk.Kind.SITE_BEHIND);
        assertThat(risk.problem()).contains("no current copy of group g");
        assertThat(risk.remedy()).startsWith("mend the link").endsWith("ha-admin site status --voters LIST");

        assertThat(risks.sample(70_000, new TreeMap<>())).isEmpty();
        assertThat(risks.sample(80_000, DOWN)).as("the minute begins again").isEmpty();
    }
}
