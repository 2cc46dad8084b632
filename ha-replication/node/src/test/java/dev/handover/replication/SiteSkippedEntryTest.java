package dev.handover.replication;

import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.TestCluster.SnapshotJournal;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.EntrySkip;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.storage.StorageOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An entry that the leading site skips is skipped on the following site, too. */
@Simulated
@Timeout(120)
class SiteSkippedEntryTest {
    private final Path directory = SimulatedTests.directory();

    private TwoSites sites;
    /** The state machine of the first site waits for this before it throws, so that the entry can be copied. */
    private volatile CompletableFuture<Void> mayThrow = CompletableFuture.completedFuture(null);

    /** Without records, the second site applies a command that the first one has not decided. */
    private boolean recordsOutcomes = true;

    /** Throws on one command. */
    private final class Fragile extends SnapshotJournal {
        private final boolean waits;

        Fragile(boolean waits) {
            this.waits = waits;
        }

        @Override
        public boolean recordsOutcomes() {
            return recordsOutcomes;
        }

        @Override
        public byte[] apply(Command command) {
            if (text(command.payload()).equals("poison")) {
                if (waits) {
                    mayThrow.join();
                }
                throw new IllegalStateException("cannot apply it");
            }
            return super.apply(command);
        }
    }

    @BeforeEach
    void startBoth() throws Exception {
        sites = new TwoSites(directory, 1);
        start("b1");
        start("a1");
        sites.write("a1", "before");
        assertThat(sites.read("b1")).containsExactly("before");
    }

    @AfterEach
    void close() {
        mayThrow.complete(null);
        sites.close();
    }

    @Test
    void shouldSkipTheEntryOnBothSitesAndInBothDirections() throws Exception {
        skipUncopiedEntry("a1");
        sites.write("a1", "after");
        assertThat(sites.read("b1")).containsExactly("before", "after");
        switchToSecond("before", "after");

        skipUncopiedEntry("b1");
        sites.write("b1", "last");
        assertThat(sites.read("a1")).containsExactly("before", "after", "on b1", "last");
    }

    @Test
    void shouldSkipAnEntryWhoseRecordTheSecondSiteAwaits() throws Exception {
        mayThrow = newFuture();
        sites.running.get("a1").log().submit(bytes("poison"));
        Await.until(
                "b1 awaits the record",
                () -> replica("b1").appliedState().held().awaitedIndex() > 0);
        mayThrow.complete(null);

        skip("a1", awaitStop("a1"));
        restart("a1");
        sites.write("a1", "after");

        assertThat(sites.read("b1")).containsExactly("before", "after");
        switchToSecond("before", "after");
    }

    @Test
    void shouldFillASiteAgainThatHadStoppedAtTheEntry() throws Exception {
        recordsOutcomes = false;
        restart("b1");
        restart("a1");
        Await.until("a1 leads", () -> sites.running.get("a1").log().status().role() == Role.LEADER);
        mayThrow = newFuture();
        sites.running.get("a1").log().submit(bytes("poison"));
        SnapshotPosition poison = awaitStop("b1");
        mayThrow.complete(null);
        assertThat(awaitStop("a1")).isEqualTo(poison);
        assertThatThrownBy(() -> skip("b1", poison))
                .isInstanceOf(RecoveryRefusedException.class)
                .hasMessageContaining("run 'ha-admin site follow' afterwards");

        skip("a1", poison);
        restart("a1");
        sites.write("a1", "after");
        fillAgain();

        assertThat(sites.read("b1")).containsExactly("before", "after");
        switchToSecond("before", "after");
    }

    @Test
    void shouldFillASiteLaterFromASnapshotWithoutTheEntry() throws Exception {
        skipUncopiedEntry("a1");
        String large = "x".repeat(40_000);
        for (int i = 0; i < 4; i++) {
            sites.write("a1", large);
            sites.read("b1");
            sites.running.get("a1").log().snapshot().get(30, TimeUnit.SECONDS);
        }
        Await.until("the entry is compacted", () -> replica("a1").store().firstIndex() > 5);

        fillAgain();

        assertThat(sites.read("b1")).containsExactly("before", large, large, large, large);
        assertThat(sites.running.get("b1").log().status().snapshots().index()).isPositive();
        switchToSecond("before", large, large, large, large);
    }

    @Test
    void shouldForgetWhatOnlyTheGivenUpHistoryHasSkipped() throws Exception {
        SnapshotPosition applied = replica("a1").appliedState().position();
        skipUncopiedEntry("a1");
        sites.read("b1");
        // A site that has skipped an entry during a take-over by the other one is left with such a record.
        addSkipped("b1", applied.index(), applied.epoch());

        fillAgain();

        assertThat(sites.read("b1")).containsExactly("before");
    }

    @Test
    void shouldIgnoreASkippedEntryThatATakeOverHasLost() throws Exception {
        skipUncopiedEntry("a1");
        sites.read("b1");
        sites.crash(sites.home);
        SnapshotPosition last = replica("b1").appliedState().position();
        addSkipped("b1", last.index() + 1, last.epoch()); // the list is copied before its entries

        sites.takeOver(sites.second);
        sites.write("b1", "new");
        sites.running.get("b1").log().snapshot().get(30, TimeUnit.SECONDS);
        restart("b1");

        assertThat(sites.read("b1")).containsExactly("before", "new");
    }

    private void addSkipped(String id, long index, long epoch) throws Exception {
        RecordStore records = store(id).records();
        String name = SkippedEntries.recordName(GROUP);
        VersionedRecord record = records.read(name).get(30, TimeUnit.SECONDS).orElseThrow();
        String more = text(record.content()) + index + "@" + epoch + "\n";
        records.compareAndSet(name, record.version(), bytes(more)).get(30, TimeUnit.SECONDS);
    }

    /** Lets the leader stop at an entry that the other site does not have yet, skips it, and restarts the leader. */
    private void skipUncopiedEntry(String leader) throws Exception {
        sites.cutLink();
        sites.running.get(leader).log().submit(bytes("poison"));
        skip(leader, awaitStop(leader));
        sites.crash(List.of(leader));
        sites.network.heal();
        start(leader);
    }

    /** Gives up the log of the second site. */
    private void fillAgain() throws Exception {
        sites.retryUntilAccepted(sites.second, false, "follow");
        restart("b1");
    }

    private void switchToSecond(String... history) throws Exception {
        sites.retryUntilAccepted(sites.home, true, "switch");
        sites.write("b1", "on b1");
        assertThat(sites.read("b1")).startsWith(history).endsWith("on b1").hasSize(history.length + 1);
        assertThat(sites.read("a1")).isEqualTo(sites.read("b1"));
    }

    private SnapshotPosition awaitStop(String id) throws InterruptedException {
        Await.until(id + " stops", () -> sites.running.get(id).log().status().role() == Role.FAULTED);
        return replica(id).appliedState().failedOn();
    }

    private void skip(String id, SnapshotPosition entry) throws Exception {
        new EntrySkip(store(id), GROUP, Duration.ofSeconds(30)).carryOut(entry.index(), entry.epoch(), GROUP.value());
    }

    private ConfigurationStore store(String id) {
        return sites.running.get(id).node().internals().runtime().configurationStore();
    }

    private Replica replica(String id) {
        return sites.running.get(id).node().internals().runtime().replica(GROUP);
    }

    private void restart(String id) {
        sites.crash(List.of(id));
        start(id);
    }

    private void start(String id) {
        boolean isSecond = id.equals("b1");
        HaNode node = HaNode.builder(NodeId.of(id))
                .voters(isSecond ? "b1=memory:2" : "a1=memory:1")
                .otherSite(isSecond ? "a1=memory:1" : "b1=memory:2")
                .secondSite(isSecond)
                .transport(sites.network.transportAt(isSecond ? 2 : 1))
                .commandTimeout(Duration.ofSeconds(15))
                .snapshotMarginEntries(0)
                .snapshotMarginBytes(0)
                .storage(StorageOptions.defaults().withSegmentBytes(64 << 10))
                .dataDirectory(directory.resolve(id))
                .start();
        Fragile journal = new Fragile(!isSecond);
        sites.running.put(id, new Running(node, node.join(GROUP, journal), journal, new CopyOnWriteArrayList<>()));
    }
}
