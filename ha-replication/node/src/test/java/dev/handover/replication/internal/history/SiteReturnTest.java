package dev.handover.replication.internal.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.SiteStatus.State;
import dev.handover.replication.TwoSites;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A site that has to give way follows after one start, although its configuration store does not answer at first. */
@Simulated
@Timeout(180)
class SiteReturnTest {
    private static final GroupId MORE = GroupId.of("more");

    private final Path directory = SimulatedTests.directory();

    private static void loseHomeAndTakeOver(TwoSites sites) throws Exception {
        sites.startBoth();
        sites.write("a1", "copied");
        sites.read("b1");
        sites.crash(sites.home);
        sites.takeOver(sites.second);
        for (GroupId group : sites.moreGroups) {
            Await.despiteExceptions(group + " is taken over", () -> sites.ask("b1", group, "take-over 0") != null);
        }
        sites.awaitReady(sites.second);
        sites.write("b1", "new");
    }

    @Test
    void shouldFollowIfTheVotersStartOneByOneAndOneNeverDoes() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 3)) {
            sites.moreGroups = List.of(MORE);
            loseHomeAndTakeOver(sites);

            sites.start(List.of("a3")); // returns when it has stopped waiting for the other voters
            sites.start(List.of("a1"));

            sites.awaitReady(List.of("a1", "a3"));
            assertThat(sites.read("a3")).containsExactly("copied", "new");
            assertThat(sites.running.get("a3").journal().leadership).isEmpty();
            assertThat(sites.directoryOf("a3").resolve("left-1/why.txt"))
                    .content()
                    .contains("gave way");
            assertThat(sites.directoryOf("a3").resolve("left-2")).doesNotExist();
        }
    }

    @Test
    void shouldFollowIfTheStoreStartsLastAndTheNodeHasRestartedBefore() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.homeStore = new InMemoryConfigurationStore(TestEnvironment.current());
            loseHomeAndTakeOver(sites);
            sites.homeStore.reachable(false);

            sites.start(sites.home);
            sites.crash(sites.home);
            sites.start(sites.home); // with an empty log, and a stored configuration that still leads
            sites.homeStore.reachable(true);

            sites.awaitReady(sites.home);
            assertThat(sites.read("a1")).containsExactly("copied", "new");
        }
    }

    @Test
    void shouldRememberThatAPersonHasGivenTheCopyUp() throws Exception {
        try (TwoSites sites = new TwoSites(directory, 1)) {
            sites.homeStore = new InMemoryConfigurationStore(TestEnvironment.current());
            sites.startBoth();
            sites.retryUntilAccepted(sites.home, true, "switch");
            sites.write("b1", "new");
            sites.ask("a1", "follow");
            sites.awaitState(sites.home, State.LEFT);
            Await.until(
                    "it is noted", () -> Files.exists(sites.directoryOf("a1").resolve("gave-way")));
            sites.crash(sites.home);
            sites.homeStore.reachable(false);

            sites.start(sites.home);
            sites.homeStore.reachable(true);

            sites.awaitReady(sites.home);
            assertThat(sites.read("a1")).containsExactly("new");
        }
    }
}
