package dev.handover.election;

import static dev.handover.election.LeaderElectionTest.awaitFollowing;
import static dev.handover.election.LeaderElectionTest.awaitLeading;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.leadership.Leadership;
import java.nio.file.Path;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deployments whose Curator clients have different namespaces never share an election by accident. */
@Tag(Tier.SYSTEM)
class ElectionNamespaceTest {
    private static final String PATH = "/jobs/feed";

    private Ensemble ensemble;
    private CuratorFramework client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        ensemble = new Ensemble(directory);
        client = ensemble.client();
        client.blockUntilConnected();
    }

    @AfterEach
    void stop() throws Exception {
        ensemble.close();
    }

    private LeaderElection candidate(String namespace, String path, String name) throws Exception {
        return ensemble.start(
                LeaderElection.builder(client.usingNamespace(namespace.isEmpty() ? null : namespace), path)
                        .candidate(name));
    }

    @Test
    void shouldRefuseASecondNamespaceUntilTheClaimIsDeleted() throws Exception {
        LeaderElection first = candidate("staging", PATH, "a");
        awaitLeading(first);
        awaitFollowing(candidate("staging", PATH, "b"), "a");

        for (String other : List.of("production", "", "feed")) {
            assertThatThrownBy(() -> candidate(other, PATH, "c"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("'/staging'", "'/" + other + "'", "delete " + PATH + "/namespace");
        }
        assertThat(client.getChildren().forPath(PATH + "/candidates")).hasSize(2);
        awaitLeading(candidate("production", "/production" + PATH, "c"));

        assertThat(ProjectFiles.page("operations/zookeeper.md")).contains("delete " + PATH + "/namespace");
        client.delete().forPath(PATH + "/namespace");
        awaitFollowing(candidate("test", PATH, "d"), "a");
    }

    @Test
    void shouldJoinTheLeaderOfAnElectionWithoutAClaim() throws Exception {
        LeaderElection.Builder ownClient = LeaderElection.builder(ensemble.connectString(), PATH);
        awaitLeading(ensemble.start(ownClient.candidate("a"))); // leaves no claim, as the last release

        awaitFollowing(candidate("staging", PATH, "b"), "a");
        awaitFollowing(ensemble.start(ownClient.candidate("c")), "a");
        awaitFollowing(
                ensemble.start(
                        LeaderElection.builder(client, PATH).candidate("d").observer(true)),
                "a");
    }

    @Test
    void shouldAdmitAClientWithoutANamespaceIfThePathBeginsWithThatOfTheOthers() throws Exception {
        awaitLeading(candidate("staging", "/staging" + PATH, "a"));

        awaitFollowing(candidate("", "/staging" + PATH, "b"), "a");
        assertThatThrownBy(() -> candidate("production", "/staging" + PATH, "c"))
                .hasMessageContaining("namespace");
    }

    @Test
    void shouldStayOutIfZooKeeperAnswersAfterTheStart() throws Exception {
        LeaderElection owner = candidate("staging", PATH, "a");
        awaitLeading(owner);
        owner.close();
        var proxy = ensemble.proxy();
        proxy.refuse(true);

        LeaderElection late =
                ensemble.start(LeaderElection.builder(ensemble.client(proxy.connectString(), Ensemble.SESSION), PATH)
                        .candidate("b"));
        proxy.refuse(false);

        Await.until("it is refused", () -> late.vacancy().orElse("").contains("namespace '/staging'"));
        assertThat(late.current()).isInstanceOf(Leadership.Unsure.class);
        assertThat(client.getChildren().forPath(PATH + "/candidates")).isEmpty();

        client.delete().forPath(PATH + "/namespace");
        awaitLeading(late);
    }
}
