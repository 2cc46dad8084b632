package dev.handover.admin;

import static dev.handover.admin.PlanReader.section;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.continuity.Profiles;
import dev.handover.continuity.Trouble;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Simulated
@Tag(Tier.SYSTEM)
class PlanCommandTest {
    private static final int LINES_OF_A_PAGE = 55;

    private static List<String> typed;

    private final Path directory = SimulatedTests.directory();

    /** The shell runs in real time, before the simulation. */
    @BeforeAll
    static void readTheManual(@TempDir Path work) throws Exception {
        String text = ProjectFiles.section("operations/prevention.md", "Recovery plan");
        String manual = text.split("```(sh)?\n", -1)[1];
        typed = PlanTextTest.words(
                work, manual.replace("> recovery-plan.md", "").replaceFirst("a=\\S+", "VOTERS"));
    }

    private static String timeless(String plan) {
        return plan.replaceFirst("(?m)^Written at .*$", "");
    }

    @Test
    void shouldDescribeTheClusterAndChangeOnlyWithIt() throws Exception {
        String voters = TestNodes.voters("a", "b", "c");
        String[] options = typed.subList(3, typed.size()).toArray(String[]::new);
        assertThat(typed).startsWith("plan", "--voters", "VOTERS");
        try (AdminCluster cluster = AdminCluster.planned(directory, List.of("--voters", voters), true, "orders")) {
            for (String node : List.of("a", "b", "c")) {
                cluster.start(node);
            }
            cluster.count(1);

            String plan = cluster.plan(options);
            Files.writeString(ProjectFiles.ROOT.resolve("ha-admin/target/recovery-plan.md"), plan);
            assertThat(plan).matches("[ -~\n]*").doesNotContain(AdminCluster.SECRET, "What this plan lacks");
            assertThat(section(plan, "What runs where"))
                    .contains(
                            "it's \\$HOME \\| \\`data\\` \\*/b |",
                            "it's the backup`, encrypted",
                            "| `a`, `b`, `c` | - |",
                            "| node `a` or `b` or `c` | Each group goes on with 2 copies",
                            "**stops: no in-sync copy is left**");
            assertThat(section(plan, "What was tested")).contains("leader process killed; ", "restored from");
            assertThat(section(plan, "Dependencies"))
                    .contains(
                            "| guard `pay\\|<b>` | yes | check\\*out\\* | `a`, `b`, `c` |",
                            "configuration store `voters`");
            assertThat(section(plan, PlanRecoveries.DISASTER)).contains("(`systemctl start orders`)");
            assertThat(plan).containsOnlyOnce("recover a=").contains("Replicas on one host");
            assertThat(printedLines(plan)).as("lines on paper").isLessThanOrEqualTo(3 * LINES_OF_A_PAGE);

            cluster.count(2);
            assertThat(timeless(cluster.plan(options))).isEqualTo(timeless(plan));
            assertThat(cluster.admin("plan", "--json").json().get("plan"))
                    .asString()
                    .contains("`--start`");

            assertThat(section(plan, "Who is told")).contains("tells no one");
            Profiles profiles = cluster.node("a").continuity().profiles();
            profiles.part("budgets", () -> "99.9 good calls");
            profiles.part(
                    "actions",
                    () -> "tell " + Trouble.Kind.LEADER_LOST.id() + " the #ops pager\non new-kind shed load");
            Await.until("they are published", () -> cluster.admin("plan").out().contains("pager"));
            assertThat(section(cluster.plan(), "Who is told"))
                    .contains(
                            "| leader lost | the \\#ops pager | `a` |",
                            "| new-kind | shed load |",
                            "| good calls | 99.9 % |")
                    .doesNotContain("tells no one");

            cluster.stop("c");
            Await.until("c is missing", () -> cluster.admin("plan").out().contains("did not run"));
            assertSameVerdict(cluster, "Node c is missing");
            String reduced = cluster.plan(options);
            assertThat(section(reduced, "What runs where")).contains("| `orders` | `a`, `b` | `c` |", "/c |");
            assertThat(section(reduced, "What runs where"))
                    .contains("| node `a` or `b` | Most voters are missing. Each group **stops** |");
        }
    }

    /** Counts lines of 100 characters, and half a line between paragraphs. */
    private static double printedLines(String plan) {
        return plan.lines()
                .filter(line -> !line.startsWith("|---"))
                .mapToDouble(line -> line.isEmpty() || line.startsWith("```") ? 0.5 : Math.ceil(line.length() / 100.0))
                .sum();
    }

    /** Compares the pages of two nodes, the status and the plan, with a problem that only one node sees. */
    private static void assertSameVerdict(AdminCluster cluster, String title) throws Exception {
        cluster.model("b").items(() -> List.of(new OpsItem("queues", "mail", OpsLevel.WARN, "long", new TreeMap<>())));
        Await.until(
                AdminCluster.LONG,
                () -> "the pages agree: " + verdict(cluster, "a") + verdict(cluster, "b"),
                () -> verdict(cluster, "a").equals(verdict(cluster, "b")));
        OpsVerdict shown = verdict(cluster, "a");
        assertThat(shown.problems()).extracting(Problem::title).contains(title, "mail (queues) needs attention");

        String page = cluster.model("a").snapshot().toJson();
        assertThat(cluster.admin("status", "--json").json().get("verdict"))
                .isEqualTo(StrictJson.object(page.substring(0, page.indexOf(",\"groups\":")) + "}")
                        .get("verdict"));
        String status = cluster.admin("status").out();
        String plan = cluster.admin("plan").out();
        assertThat(status).contains(shown.headline());
        assertThat(plan).contains(shown.headline());
        for (Problem problem : VerdictText.urgent(shown)) {
            assertThat(status).contains(problem.title(), problem.detail(), problem.remedy(), problem.command());
            assertThat(plan).contains(Markdown.text(problem.title()), Markdown.text(problem.remedy()));
        }
    }

    private static OpsVerdict verdict(AdminCluster cluster, String node) {
        return cluster.model(node).snapshot().verdict();
    }

    @Test
    void shouldSayPlainlyThatThereIsNoArchive() throws Exception {
        List<String> store = List.of("--voters", TestNodes.voters("a"));
        try (AdminCluster cluster = AdminCluster.planned(directory, store, false, "orders")) {
            cluster.start("a");
            cluster.count(1);

            String plan = cluster.plan();

            assertThat(section(plan, PlanRecoveries.DISASTER)).contains("**There is no archive.", "lost for good");
            assertThat(plan).doesNotContain(" --archive ");
            assertThat(cluster.admin("plan").err()).contains("The plan is not complete", "--start");
        }
    }
}
