package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.SiteStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The exit code of {@code site status} depends on the age of the other site's copy. */
@Timeout(120)
@Simulated
@Tag(Tier.SLOW)
class SiteStatusAgeTest {
    private static final GroupId GROUP = GroupId.of("g");

    private final Path directory = SimulatedTests.directory();

    @Test
    void shouldFailWhenTheCopyIsOld() throws Exception {
        String[] nodes = TestNodes.voters("a", "b", "c", "x").split(",", -1);
        String first = String.join(",", nodes[0], nodes[1], nodes[2]);
        String second = nodes[3];
        try (HaNode b = node("b", first, second).learner(true).start();
                HaNode c = node("c", first, second).learner(true).start();
                HaNode x = node("x", second, first).secondSite(true).start()) {
            try (HaNode a = node("a", first, second).start()) {
                List.of(a, b, c, x).forEach(node -> node.join(GROUP, command -> new byte[0]));
                Await.until("the copy is current", () -> Stream.of(a, b, c).allMatch(node -> node.siteStatus(GROUP)
                        .filter(SiteStatus::isCurrent)
                        .isPresent()));
                Await.until("the command succeeds", () -> status(first).code() == Admin.OK);
            }

            // The learners still hear the other site, but no leader sends it anything.
            Await.until("the copy is old", () -> b.siteStatus(GROUP)
                    .map(SiteStatus::age)
                    .filter(age -> age.toSeconds() > 20)
                    .isPresent());
            Ran old = status(first);

            assertThat(old.out()).contains("this site leads, the copy is at most");
            assertThat(old.err()).as("other problems").isEmpty();
            assertThat(old.code()).as(old.out()).isEqualTo(Admin.PROBLEMS);
        }
    }

    private HaNode.Builder node(String name, String site, String otherSite) {
        return TestNodes.voter(name, site, directory.resolve(name)).otherSite(otherSite);
    }

    private static Ran status(String voters) {
        return Ran.command("", "site status", new String[] {"--voters", voters});
    }
}
