package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.EntrySkip;
import dev.handover.replication.storage.StorageOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator has a group skip the entry on which every replica stops. */
@Simulated
@Timeout(120)
class SkippedEntryTest {
    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();

    /** Throws on one command. */
    private static class Fragile extends TestCluster.SnapshotJournal {
        @Override
        public byte[] apply(Command command) {
            if (text(command.payload()).equals("poison")) {
                throw new IllegalStateException("cannot apply it");
            }
            return super.apply(command);
        }
    }

    /** Applies it, as a corrected release would. */
    private static final class Sturdy extends Fragile {
        @Override
        public byte[] apply(Command command) {
            commands.add(text(command.payload()));
            return bytes(String.valueOf(commands.size()));
        }
    }

    @BeforeEach
    void onDisk() {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(
                StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0));
        cluster.machines = Fragile::new;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void restart(String... ids) throws Exception {
        for (String id : ids) {
            cluster.running.remove(id).node().close();
        }
        for (String id : ids) {
            cluster.start(id);
        }
    }

    private SnapshotPosition stopAllAtTheSameEntry() throws Exception {
        cluster.startInSync("a", "b", "c");
        cluster.running.get("b").log().submit(bytes("before")).get(20, TimeUnit.SECONDS);
        assertThatThrownBy(() ->
                        cluster.running.get("b").log().submit(bytes("poison")).get(20, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class);
        awaitStopped();
        Await.until(
                "the leader has stopped",
                () -> cluster.running.get("a").log().status().role() == Role.FAULTED);
        assertThat(cluster.running.values())
                .map(node -> node.log().status())
                .filteredOn(status -> status.role() == Role.FAULTED)
                .allMatch(status -> status.fault().contains("ha-admin log skip --group g --index"));
        return cluster.running
                .get("a")
                .node()
                .internals()
                .runtime()
                .replica(GROUP)
                .appliedState()
                .failedOn();
    }

    /**
     * Those that are out of sync by now wait for a leader, and so does the last one of three, which cannot lead alone.
     */
    private void awaitStopped() throws InterruptedException {
        Await.until("those in sync stop again", () -> {
            Configuration configuration = cluster.store.configuration(GROUP).orElseThrow();
            long stopped = configuration.inSync().stream()
                    .map(replica ->
                            cluster.running.get(replica.node().value()).log().status())
                    .filter(status -> status.role() == Role.FAULTED)
                    .count();
            return stopped >= configuration.commitQuorum();
        });
    }

    /** Repeats the command if its refusal says so: a replica that has not stopped yet can take over meanwhile. */
    private Configuration skip(long index, long epoch, String confirmation) throws Exception {
        try (ConfigurationStore store = cluster.store.connect()) {
            for (int takeOvers = 0; ; takeOvers++) {
                try {
                    return new EntrySkip(store, GROUP, Duration.ofSeconds(Long.MAX_VALUE))
                            .carryOut(index, epoch, confirmation);
                } catch (RecoveryRefusedException e) {
                    if (!e.getMessage().contains("has changed meanwhile") || takeOvers == cluster.running.size()) {
                        throw e;
                    }
                }
            }
        }
    }

    private List<String> journalOf(String id) throws Exception {
        Running node = cluster.running.get(id);
        node.log().query(bytes("")).get(20, TimeUnit.SECONDS); // has applied everything
        return List.copyOf(node.journal().commands);
    }

    private static List<HaEvent> skipped(Running node) {
        return node.events().stream()
                .filter(HaEvent.EntrySkipped.class::isInstance)
                .toList();
    }

    @Test
    void shouldServeAgainWithoutTheEntryOnEveryReplicaAlsoOnThoseThatComeLater() throws Exception {
        SnapshotPosition poison = stopAllAtTheSameEntry();
        restart("a", "b", "c"); // the same again
        awaitStopped();

        assertThatThrownBy(() -> skip(poison.index(), poison.epoch(), "other"))
                .isInstanceOf(RecoveryRefusedException.class)
                .hasMessageContaining("nothing was changed");
        Configuration announced = skip(poison.index(), poison.epoch(), "g");
        assertThat(announced.featureLevel()).isEqualTo(FeatureLevels.SKIPPED_ENTRIES);
        restart("a", "b", "c");

        for (Running node : cluster.running.values()) {
            node.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        }
        cluster.running.get("c").log().submit(bytes("after")).get(20, TimeUnit.SECONDS);
        cluster.start("d").log().awaitInSync(LONG).get(30, TimeUnit.SECONDS); // has the log from its beginning
        for (String id : List.of("a", "b", "c", "d")) {
            assertThat(journalOf(id)).as(id).containsExactly("before", "after");
            Await.until("it is told", () -> !skipped(cluster.running.get(id)).isEmpty());
            assertThat(skipped(cluster.running.get(id)))
                    .first()
                    .extracting(event -> ((HaEvent.EntrySkipped) event).index())
                    .isEqualTo(poison.index());
        }

        for (Running node : cluster.running.values()) {
            node.log().snapshot().get(20, TimeUnit.SECONDS);
        }
        restart("a", "b", "c", "d"); // from snapshots that lack the entry
        for (String id : List.of("a", "b", "c", "d")) {
            cluster.running.get(id).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
            assertThat(journalOf(id)).as(id).containsExactly("before", "after");
        }
    }

    @Test
    void shouldNotHitAnotherEntryAtTheSameIndex() throws Exception {
        SnapshotPosition poison = stopAllAtTheSameEntry();
        skip(poison.index(), poison.epoch() + 7, "g");
        restart("a", "b", "c");
        awaitStopped();
        for (Running node : cluster.running.values()) {
            assertThat(skipped(node)).isEmpty();
        }
        skip(poison.index(), poison.epoch(), "g"); // the right one takes its place
        restart("a", "b", "c");
        for (String id : List.of("a", "b", "c")) {
            assertThat(journalOf(id)).containsExactly("before");
        }
    }

    @Test
    void shouldStopAReplicaThatHasAppliedWhatTheOthersSkip() throws Exception {
        cluster.machines = Sturdy::new;
        cluster.startInSync("a", "b");
        Running b = cluster.running.get("b");
        b.log().submit(bytes("poison")).get(20, TimeUnit.SECONDS);
        SnapshotPosition applied =
                b.node().internals().runtime().replica(GROUP).appliedState().position();
        b.log().submit(bytes("after")).get(20, TimeUnit.SECONDS);

        skip(applied.index(), applied.epoch(), "g"); // while it runs
        for (Running node : List.copyOf(cluster.running.values())) {
            Await.until("it learns of it", () -> node.log().status().role() == Role.FAULTED);
            assertThat(node.log().status().fault())
                    .contains("has applied the entry at index " + applied.index())
                    .contains("When another node leads the group")
                    .as("both stop, so that an empty directory on both would lose everything")
                    .contains("if all have applied the entry, keep all data directories");
        }
    }

    @Test
    void shouldRefuseReleasesThatDoNotKnowOfSkippedEntries() throws Exception {
        SnapshotPosition poison = stopAllAtTheSameEntry();
        skip(poison.index(), poison.epoch(), "g");
        cluster.settings = builder -> builder.maxFeatureLevel(FeatureLevels.FIRST)
                .storage(StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0));
        restart("a");
        Await.until("it refuses", () -> cluster.running.get("a").log().status().role() == Role.FAULTED);
        assertThat(cluster.running.get("a").log().status().fault())
                .contains("feature level " + FeatureLevels.SKIPPED_ENTRIES);
    }
}
