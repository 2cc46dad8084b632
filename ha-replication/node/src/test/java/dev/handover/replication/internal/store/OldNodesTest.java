package dev.handover.replication.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.internal.reader.RestoreDirectory;
import dev.handover.coordination.Member;
import dev.handover.replication.storage.internal.StoppedVoter;
import dev.handover.testkit.internal.Simulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When nodes of preview 12 are admitted. */
class OldNodesTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId FAR = NodeId.of("far");

    @TempDir
    Path directory;

    private final Simulator simulator = new Simulator(1);
    private final Set<NodeId> present = new HashSet<>(Set.of(B));

    @AfterEach
    void close() {
        simulator.close();
    }

    private OldNodes start(boolean hasVoters, boolean keepsWayBack) throws IOException {
        return start(
                new OldNodes.Layout(hasVoters, hasVoters ? Set.of(B) : Set.of(), Set.of(FAR), false, keepsWayBack));
    }

    private OldNodes start(OldNodes.Layout layout) throws IOException {
        OldNodes nodes = new OldNodes(A, layout, null, directory);
        nodes.openList(true);
        nodes.start(simulator.newProcess("a"), present::contains);
        nodes.hasMembers();
        return nodes;
    }

    /** A log that cannot be read counts as one with a history. */
    private void storeData() throws IOException {
        Files.createDirectories(directory.resolve("orders/damaged-1"));
    }

    @Test
    void shouldNeverAdmitOneToANewCluster() throws IOException {
        OldNodes first = start(true, false);
        storeData();
        OldNodes restarted = start(true, false);

        assertThat(first.accepts(B) || first.accepts(FAR)).isFalse();
        assertThat(restarted.accepts(B) || restarted.accepts(FAR)).isFalse();
        assertThat(startOnlyVoter().accepts(B)).isFalse();
    }

    @Test
    void shouldAdmitEachSiteUntilItsNodesHaveProvedTheSecret() throws IOException {
        storeData();
        OldNodes nodes = start(true, false);
        simulator.sleep(Duration.ofHours(1));
        assertThat(nodes.accepts(B) && nodes.accepts(FAR)).isTrue();

        nodes.authenticated(B);

        assertThat(nodes.accepts(B)).isFalse();
        assertThat(nodes.accepts(FAR)).isTrue();
        Await.until("a restart remembers it", () -> !start(true, false).accepts(B));
        assertThat(start(true, false).accepts(FAR)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdmitOneAfterARecoveryOnlyIfTheDirectoryWasOfPreview12(boolean wasOld) throws IOException {
        if (wasOld) {
            storeData();
        }
        try (StoppedVoter voter = StoppedVoter.tryLock(directory, A)) {
            voter.retire();
        }
        storeData();

        assertThat(start(true, false).accepts(B)).isEqualTo(wasOld);
    }

    @Test
    void shouldNotAdmitOneAfterARestoreIntoAnEmptyDirectory() throws Exception {
        try (RestoreDirectory restore = RestoreDirectory.create(directory, GroupId.of("orders"))) {
            Files.createDirectories(restore.group().resolve("damaged-1"));
            restore.complete();
        }

        assertThat(start(true, false).accepts(B)).isFalse();
    }

    private OldNodes startOnlyVoter() throws IOException {
        return start(new OldNodes.Layout(true, Set.of(), Set.of(), false, false));
    }

    @Test
    void shouldLetOldNodesAnnounceThemselvesToTheOnlyVoterAfterItsUpgrade() throws IOException {
        storeData();
        OldNodes first = startOnlyVoter();
        first.authenticated(A);
        assertThat(first.accepts(B)).isTrue();
        first.learn(new Member(B, "h", 1, 2, 1, Map.of(), Map.of()));
        simulator.sleep(Duration.ofHours(1));
        first.close();
        OldNodes restarted = startOnlyVoter();
        assertThat(restarted.accepts(B)).isTrue();

        simulator.sleep(Duration.ofSeconds(20));

        assertThat(restarted.accepts(B)).isFalse();
        Await.until("a restart remembers it", () -> !startOnlyVoter().accepts(B));
    }

    @Test
    void shouldAllowASecondUpgradeAfterTheWayBack() throws IOException {
        start(true, false);
        storeData();

        assertThat(start(true, true).accepts(B)).isTrue();
        assertThat(start(true, false).accepts(B)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdmitALaterAnnouncedOneOnlyIfTheWayBackIsKept(boolean keepsWayBack) throws IOException {
        Member old = new Member(B, "h", 1, 2, 1, Map.of(), Map.of());
        OldNodes nodes = start(false, keepsWayBack);
        simulator.sleep(Duration.ofSeconds(12)); // as after an outage of the store
        assertThat(nodes.accepts(B)).isFalse();
        nodes.learn(old);
        simulator.sleep(Duration.ofHours(1));
        assertThat(nodes.accepts(B)).isTrue();

        present.clear();
        simulator.sleep(Duration.ofSeconds(3));
        assertThat(nodes.accepts(B)).isFalse();
        simulator.sleep(Duration.ofSeconds(16));
        nodes.learn(old);

        assertThat(nodes.accepts(B)).isEqualTo(keepsWayBack);
    }
}
