package dev.handover.admin;

import static dev.handover.admin.PlanReader.section;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.continuity.Risk;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The plan and the risks of two sites. */
@Timeout(300)
@Simulated
@Tag(Tier.SLOW)
class PlanSitesTest {
    private final String[] sites;

    private final Path directory = SimulatedTests.directory();

    PlanSitesTest() throws Exception {
        sites = TestNodes.voters("a", "b").split(",", -1);
    }

    private AdminCluster site(int number, String node) throws Exception {
        AdminCluster site = AdminCluster.planned(directory, List.of("--voters", sites[number]), false, "orders")
                .withOtherSite(sites[1 - number], number == 1);
        site.start(node);
        return site;
    }

    @Test
    void shouldDescribeEachSiteAndPreferTheCopyOfTheOther() throws Exception {
        try (AdminCluster first = site(0, "a");
                AdminCluster second = site(1, "b")) {
            first.count(1);
            second.awaitInSync();

            String leading = first.plan();
            assertThat(leading).contains("The other site, `" + sites[1] + "`");
            assertThat(section(leading, PlanRecoveries.DISASTER)).contains("While the other site runs, use its copy");
            assertThat(second.plan())
                    .contains("| the other site, which leads | `b` |", "this site cannot take it over")
                    .contains("ha-admin site take-over --dry-run", "HA_ADMIN_VOTERS=" + sites[1])
                    .doesNotContain("`other-site`", "no in-sync copy is left");
        }
    }

    @Test
    void shouldReportASecondSiteThatIsAwayUntilItHasCaughtUp() throws Exception {
        try (AdminCluster nodes = RiskWatch.cluster(directory)) {
            RiskWatch watch = new RiskWatch(nodes);
            Runnable startSecond = () -> nodes.run("b", () -> TestNodes.voter("b", sites[1], directory.resolve("b"))
                            .otherSite(sites[0])
                            .secondSite(true))
                    .join(RiskWatch.GROUP, command -> command.payload());
            startSecond.run();
            nodes.startInSync("a", () -> nodes.byHand(TestNodes.voter("a", sites[0], directory.resolve("a")))
                    .otherSite(sites[1]));
            nodes.stop("b");

            List<Risk> risks = Await.value(
                    "the other site is missed",
                    () -> {
                        nodes.pass(Duration.ofSeconds(30));
                        return watch.risks("a", Risk.Kind.SITE_BEHIND);
                    },
                    found -> found.toString().contains("the other site does not answer"));
            assertThat(RiskWatch.typed(risks.get(0).remedy()).code()).isEqualTo(Admin.PROBLEMS);

            startSecond.run();
            watch.awaitNone("a", Risk.Kind.SITE_BEHIND);
        }
    }
}
