package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.site.internal.Turns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** New histories of a group that has two sites. */
@Timeout(240)
@Simulated
@Tag(Tier.SLOW)
class SiteRecoveryTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final String YES = "--yes-i-lose-data=orders";
    private static final String LOST = SiteCommands.OTHER_SITE_WAS_LOST;

    private final String[] sites = TestNodes.voters("a", "b").split(",", -1);

    private final Path directory = SimulatedTests.directory();

    private AdminCluster site(int number, String node, boolean archived) throws Exception {
        AdminCluster site = AdminCluster.planned(directory, List.of("--voters", sites[number]), archived, "orders")
                .withOtherSite(sites[1 - number], number == 1);
        site.start(node);
        return site;
    }

    private HaNode witness(AdminCluster first) throws Exception {
        return TestNodes.witness("a", sites[0], first.data("a"));
    }

    private static long epoch(AdminCluster site, String node) {
        return site.node(node).status(GROUP).orElseThrow().epoch();
    }

    @Test
    @SuppressWarnings("try") // the witness only has to run
    void shouldNameTheSecondSiteAndAskBeforeARestore() throws Exception {
        try (AdminCluster first = site(0, "a", true);
                AdminCluster second = site(1, "b", false)) {
            first.count(1);
            second.awaitInSync();
            String archive = "file:" + directory.resolve("it's the backup");
            Await.until("a manifest is archived", () -> {
                try (var store = TestNodes.host().archive(archive)) {
                    return store.list("orders/", "").items().stream()
                            .anyMatch(item -> item.name().contains("/manifest/"));
                }
            });
            first.loseDisk("a");
            String[] options = {
                "--store=" + archive,
                "--archive-keys=" + Files.writeString(directory.resolve("keys"), AdminCluster.KEY),
                "--to=" + first.data("a")
            };
            try (HaNode witness = witness(first)) {
                Ran asked = first.admin("archive restore --group orders", options);
                assertThat(asked.code()).as(asked.err()).isEqualTo(Admin.REFUSED);
                assertThat(asked.err()).contains("has a second site (b)", "site take-over", "Type the group's name");
                assertThat(first.data("a").resolve("orders")).doesNotExist();

                Ran restored = first.admin("archive restore --group orders " + YES, options);
                assertThat(restored.code()).as(restored.err()).isEqualTo(Admin.OK);
            }
            first.start("a");
            first.count(2);
            assertThat(Turns.of(epoch(first, "a")))
                    .as("a take-over of the second site would still win")
                    .isZero();
        }
    }

    /**
     * The recipe of docs/operations/second-site.md for a leading site that is lost while the other one is filled again.
     */
    @Test
    @SuppressWarnings("try") // the witness only has to run
    void shouldContinueAboveTheLostSiteFromALogThatWasSetAside() throws Exception {
        try (AdminCluster first = site(0, "a", false);
                AdminCluster second = site(1, "b", false)) {
            first.count(1);
            second.awaitInSync();
            first.stop("a");
            Await.until(
                    "the second site has taken over",
                    () -> second.admin("site take-over --confirm take-over").code() == Admin.OK);
            second.count(2);
            long lost = epoch(second, "b");
            Path group = first.data("a").resolve("orders");
            first.start("a");
            Await.until("the first site has given way", () -> Files.exists(group.resolve("left-1/log")));
            first.stop("a");
            second.loseDisk("b");

            if (Files.exists(group.resolve("log"))) {
                Files.move(group.resolve("log"), directory.resolve("partial"));
            }
            Files.move(group.resolve("left-1/log"), group.resolve("log"));
            try (HaNode witness = witness(first)) {
                Ran removed = first.admin("group forget orders " + YES, LOST);
                assertThat(removed.code()).as(removed.err()).isEqualTo(Admin.OK);
                String recover = "force-recover --store-was-lost " + YES;
                assertThat(first.admin(recover, group.toString()).err()).contains("would give way", LOST);
                Ran recovered = first.admin(recover, group.toString(), LOST);
                assertThat(recovered.code()).as(recovered.err()).isEqualTo(Admin.OK);
            }
            first.start("a");
            first.count(2);
            assertThat(Turns.firstToken(epoch(first, "a"))).isGreaterThan(Turns.firstToken(lost + 1000));

            second.start("b");
            second.awaitInSync();
            Await.until(
                    "the group is switched", () -> first.admin("site switch").code() == Admin.OK);
            Await.until("the second site leads", () -> !Turns.isFollowing(epoch(second, "b")));
            second.count(3);
        }
    }

    @Test
    void shouldCopyTheOtherSiteAgainOnlyAfterAConfirmation() throws Exception {
        try (AdminCluster first = site(0, "a", false);
                AdminCluster second = site(1, "b", false)) {
            first.count(1);
            second.awaitInSync();
            Path group = second.data("b").resolve("orders");
            assertThat(second.admin("site follow --group orders").code()).isEqualTo(Admin.REFUSED);

            Ran follows = second.admin("site follow --group orders --confirm follow");

            assertThat(follows.code()).as(follows.err()).isEqualTo(Admin.OK);
            Await.until("the copy is given up", () -> Files.exists(group.resolve("gave-way")));
            second.start("b");
            second.awaitInSync();
            assertThat(group.resolve("left-1/log")).exists();
        }
    }
}
