package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands against a site that follows. */
@Timeout(120)
@Simulated
@Tag(Tier.SLOW)
class SiteCommandsTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private static Ran admin(String voters, String command, String... more) {
        return Ran.command("", command, new String[] {"--voters", voters}, more);
    }

    @Test
    void shouldBeginNoNewHistoryUnlessTheOtherSiteWasLost() throws Exception {
        String[] sites = TestNodes.voters("a", "b").split(",", -1);
        String second = sites[1];
        try (HaNode a = TestNodes.voter("a", sites[0], directory.resolve("a"))
                        .otherSite(second)
                        .start();
                HaNode b = TestNodes.voter("b", second, directory.resolve("b"))
                        .otherSite(sites[0])
                        .secondSite(true)
                        .start()) {
            ReplicatedLog copy = b.join(GROUP, command -> new byte[0]);
            a.join(GROUP, command -> new byte[0]);
            copy.awaitInSync(Duration.ofSeconds(60)).get(70, TimeUnit.SECONDS);

            Await.until(
                    "the copy has an age", () -> admin(second, "site status").code() == Admin.OK);
            assertThat(admin(second, "status").out()).contains("copies the other site");
            assertThat(admin(second, "site switch").err()).contains("run the switch on the site that leads");
            assertThat(admin(second, "site take-over --dry-run").err()).contains("needs 5 s of silence");

            String archive = "file:" + Files.createDirectory(directory.resolve("archive"));
            for (String command : List.of(
                    "group forget g --yes-i-lose-data=g",
                    "archive restore --group g --store " + archive + " --to " + directory.resolve("new"))) {
                Ran refused = admin(second, command);
                assertThat(refused.code()).as(refused.err()).isEqualTo(Admin.REFUSED);
                assertThat(refused.err()).contains("this site only follows group g");
                assertThat(admin(second, command, "--other-site-was-lost").err())
                        .as("gets as far as the next check")
                        .containsAnyOf("node b runs", "holds nothing");
            }
        }
    }

    @Test
    void shouldNameTheCauseIfBothSitesAreTheFirstOrTheSecondIsAway() throws Exception {
        String[] sites = TestNodes.voters("a", "b").split(",", -1);
        String first = sites[0];
        try (HaNode a = TestNodes.voter("a", first, directory.resolve("a"))
                .otherSite(sites[1])
                .start()) {
            a.join(GROUP, command -> new byte[0]);
            for (boolean isSecond : List.of(false, true)) {
                try (HaNode b = TestNodes.voter("b", sites[1], directory.resolve("b"))
                        .otherSite(first)
                        .secondSite(isSecond)
                        .start()) {
                    b.join(GROUP, command -> new byte[0]);
                    String wanted = isSecond ? "problems: []" : "secondSite is false on both sites";
                    Ran status = Await.value(wanted, () -> admin(first, "status"), ran -> ran.out()
                            .contains(wanted));
                    assertThat(status.out()).doesNotContain("wiped");
                }
            }

            Ran alone = Await.value("the second site is missed", () -> admin(first, "status"), ran -> ran.out()
                    .contains("the other site does not answer"));
            assertThat(alone.code()).isEqualTo(Admin.PROBLEMS);
        }
    }

    @Test
    void shouldNameANodeThatKnowsNoOtherSite() throws Exception {
        String[] sites = TestNodes.voters("a", "b").split(",", -1);
        try (HaNode a = TestNodes.voter("a", sites[0], directory.resolve("a"))
                        .otherSite(sites[1])
                        .start();
                HaNode b = TestNodes.voter("b", sites[1], directory.resolve("b"))
                        .otherSite(sites[0])
                        .secondSite(true)
                        .start();
                HaNode forgotten = HaNode.builder(NodeId.of("c"))
                        .voters(sites[0])
                        .transport(TestNodes.transport())
                        .dataDirectory(directory.resolve("c"))
                        .start()) {
            b.join(GROUP, command -> new byte[0]);
            a.join(GROUP, command -> new byte[0]).awaitInSync(LONG).get();
            forgotten.join(GROUP, command -> new byte[0]).awaitInSync(LONG).get();

            Ran status = Await.value(
                    "a copy is made",
                    () -> admin(sites[0], "site status"),
                    ran -> ran.out().contains("replicas follow") && ran.err().contains("g on c: otherSite is not set"));
            assertThat(status.code()).isEqualTo(Admin.PROBLEMS);
        }
    }

    @Test
    void shouldNameAGroupThatNoNodeHasJoinedYet() throws Exception {
        String[] sites = TestNodes.voters("a", "b").split(",", -1);
        String second = sites[1];
        try (HaNode b = TestNodes.voter("b", second, directory.resolve("b"))
                .otherSite(sites[0])
                .secondSite(true)
                .start()) {
            ReplicatedLog copy = b.join(GROUP, command -> new byte[0]);
            try (HaNode a = TestNodes.voter("a", sites[0], directory.resolve("a"))
                            .otherSite(second)
                            .start();
                    ReplicatedLog late = b.join(GroupId.of("late"), command -> new byte[0])) {
                a.join(GROUP, command -> new byte[0]);
                a.join(late.group(), command -> new byte[0]);
                copy.awaitInSync(LONG).get();
                late.awaitInSync(LONG).get();
            }

            Await.until(
                    "the silence is a problem",
                    () -> admin(second, "status --group g").out().contains("not all replicas copy"));
            assertThat(admin(second, "status --group g").out()).contains("missing: [b]");
            Await.until("g is taken over", () -> admin(second, "site take-over --confirm take-over")
                    .err()
                    .matches("(?s).*g: this site leads.*late: no running node.*Repeat the command.*"));
            assertThat(admin(second, "site take-over").err()).contains("late: no running node");
            assertThat(admin(second, "site status").err()).contains("late: no running node");
        }
    }
}
