package dev.handover.admin;

import static dev.handover.admin.PlanReader.section;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each recovery is done with nothing but the commands of a plan that was written before the loss. */
@Timeout(600)
@Tag(Tier.SYSTEM)
class PlanRecoveriesTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    private final String[] sites = TestNodes.voters("a", "b").split(",", -1);

    @TempDir
    Path directory;

    private AdminCluster started(List<String> store, List<String> nodes, String... groups) throws Exception {
        AdminCluster cluster = AdminCluster.planned(directory, store, true, groups);
        for (String node : nodes) {
            cluster.start(node);
        }
        return cluster;
    }

    private AdminCluster withVoters(List<String> nodes, String... groups) throws Exception {
        return started(List.of("--voters", TestNodes.voters(nodes.toArray(String[]::new))), nodes, groups);
    }

    private void restoreWholeCluster(List<String> nodes, String... groups) throws Exception {
        try (AdminCluster cluster = withVoters(nodes, groups);
                PlanReader stranger = new PlanReader(cluster, directory.resolve("work"))) {
            cluster.count(1);
            cluster.count(2);
            cluster.awaitArchive();
            String plan = cluster.plan(PlanReader.OPTIONS);
            stranger.prepare(plan);
            for (String node : nodes) {
                cluster.loseDisk(node);
            }

            stranger.follow(section(plan, PlanRecoveries.DISASTER), node -> true);

            cluster.count(3);
        }
    }

    @Test
    void shouldRestoreALostClusterOfOneNode() throws Exception {
        restoreWholeCluster(List.of("a"), "orders");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRestoreALostClusterOfThreeVoters() throws Exception {
        restoreWholeCluster(ALL, "orders", "stock");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRestoreALostPairAndItsWitness() throws Exception {
        String voters = TestNodes.voters("a", "b", "w");
        HaNode witness = TestNodes.witness("w", voters, directory.resolve("w"));
        try (AdminCluster cluster = started(List.of("--voters", voters), List.of("a", "b"), "orders");
                PlanReader stranger = new PlanReader(cluster, directory.resolve("work"))) {
            cluster.count(1);
            String plan = cluster.plan(PlanReader.OPTIONS);
            stranger.prepare(plan);
            cluster.loseDisk("a");
            cluster.loseDisk("b");
            witness.close();

            assertThat(section(plan, "What this plan lacks")).contains("is a witness", "`DIRECTORY_w`");
            stranger.type(
                    "DIRECTORY_w=" + PlanShell.quoted(directory.resolve("w").toString()));
            String untilTheStart = section(plan, PlanRecoveries.DISASTER).split("\\*\\*Step 4", -1)[0];
            stranger.follow(untilTheStart, node -> true);

            cluster.count(2);
        } finally {
            witness.close();
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverFromALostNodeALostDiskAndLostVoters() throws Exception {
        try (AdminCluster cluster = withVoters(ALL, "orders");
                PlanReader stranger = new PlanReader(cluster, directory.resolve("work"))) {
            cluster.count(1);
            String plan = cluster.plan(PlanReader.OPTIONS);
            stranger.prepare(plan);
            String[] lostNode = section(plan, PlanRecoveries.NODE).split("If the node will never come back", -1);

            cluster.stop("c");
            stranger.follow(lostNode[0].substring(lostNode[0].indexOf("**Step 2")), "c"::equals);
            cluster.count(2);

            stranger.type("DIRECTORY=" + PlanShell.quoted(cluster.data("c").toString()));
            stranger.follow(lostNode[0], "c"::equals);
            assertThat(cluster.data("c")).isDirectoryContaining("glob:**/_old-*");
            cluster.count(3);

            cluster.loseDisk("b");
            cluster.loseDisk("c");
            stranger.follow(section(plan, PlanRecoveries.DISASTER), node -> true);
            cluster.count(4);

            cluster.stop("c");
            assertThat(stranger.type("NODE=c\n" + lostNode[1].split("```(sh)?", -1)[1]))
                    .contains("removed: [c]");
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverFromLostVotersWithTheCommandOfThePage() throws Exception {
        try (AdminCluster cluster = withVoters(ALL, "orders");
                PlanReader stranger = new PlanReader(cluster, directory.resolve("work"))) {
            cluster.count(1);
            stranger.prepare(cluster.plan());
            cluster.loseDisk("b");
            cluster.loseDisk("c");
            String command = Await.value(
                    "both are missing",
                    () -> cluster.model("a")
                            .snapshot()
                            .verdict()
                            .problems()
                            .get(0)
                            .command(),
                    shown -> shown.contains("--lost b,c"));

            cluster.stop("a");
            stranger.type("echo yes | "
                    + command.replace("KEY_FILE", PlanShell.KEYS_FILE)
                            .replace(
                                    "DATA_DIRECTORY",
                                    PlanShell.quoted(cluster.data("a").toString())));
            for (String node : ALL) {
                cluster.start(node);
            }

            cluster.count(2);
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverFromALostZooKeeperAndALostCluster() throws Exception {
        EmbeddedZooKeeper zooKeeper = TestNodes.startZooKeeper(directory.resolve("zookeeper"));
        String servers = zooKeeper.connectString();
        try (AdminCluster cluster = started(List.of("--zookeeper", servers), List.of("a", "b"), "orders", "stock");
                PlanReader stranger = new PlanReader(cluster, directory.resolve("work"))) {
            cluster.count(1);
            String plan = cluster.plan(PlanReader.OPTIONS);
            stranger.prepare(plan);

            cluster.stop("b");
            cluster.stop("a");
            zooKeeper = emptied(zooKeeper, "second");
            stranger.follow(section(plan, PlanRecoveries.DISASTER), node -> true);
            cluster.count(2);

            cluster.loseDisk("a");
            cluster.loseDisk("b");
            zooKeeper = emptied(zooKeeper, "third");
            stranger.follow(section(plan, PlanRecoveries.DISASTER), node -> true);
            cluster.count(3);
        } finally {
            zooKeeper.close();
        }
    }

    private EmbeddedZooKeeper emptied(EmbeddedZooKeeper lost, String name) throws Exception {
        int port = lost.clientPort();
        lost.close();
        EmbeddedZooKeeper empty = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve(name))
                .clientAddress("127.0.0.1", port)
                .start();
        empty.awaitServing(Duration.ofSeconds(60));
        return empty;
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldTakeOverAndSwitchBackByThePlan() throws Exception {
        try (AdminCluster first = site(0, "a");
                AdminCluster second = site(1, "b");
                PlanReader stranger = new PlanReader(second, directory.resolve("work"))) {
            first.count(1);
            second.awaitInSync();
            String[] parts = section(second.plan(), PlanRecoveries.OTHER_SITE).split("When the other site is back", -1);
            stranger.prepare(second.plan());
            first.loseDisk("a");
            awaitDone(second, "site take-over --dry-run");

            stranger.follow(parts[0], node -> true);
            second.count(2);

            first.start("a");
            awaitDone(second, "site status");
            stranger.type(parts[1].replaceFirst("(?s).*```sh\n(.*?)\n```.*", "$1"));
            first.awaitInSync();
            awaitDone(first, "site status");
            first.count(3);
        }
    }

    private static void awaitDone(AdminCluster site, String command) throws Exception {
        Await.until(command, () -> site.admin(command).code() == Admin.OK);
    }

    private AdminCluster site(int number, String node) throws Exception {
        AdminCluster site = AdminCluster.planned(directory, List.of("--voters", sites[number]), false, "orders")
                .withOtherSite(sites[1 - number], number == 1);
        site.start(node);
        return site;
    }
}
