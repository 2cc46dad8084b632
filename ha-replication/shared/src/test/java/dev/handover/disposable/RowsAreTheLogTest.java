package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static dev.handover.disposable.TableRows.BATCHES;
import static dev.handover.disposable.TableRows.CHUNKS;
import static dev.handover.disposable.TableRows.MARKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.internal.writethrough.Inheritance;
import dev.handover.replication.internal.writethrough.Inheritance.Position;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts and tools read the written-through rows as the end of the log, and notice if needed ones are lost (L8). */
class RowsAreTheLogTest {
    private final Pods pods = new Pods();
    private final TableRows table = new TableRows(pods);
    private Pod first;
    private long drawn;
    private long lastIndex;

    @BeforeEach
    void start() {
        first = pods.start(1).get(0);
        draw(3);
        pods.pass(5);
    }

    @AfterEach
    void end() {
        pods.close();
    }

    private void draw(int count) {
        for (int i = 0; i < count; i++) {
            drawn = first.call(() -> first.shared.counter("c").add(1));
        }
        lastIndex = first.status(STATE).commitIndex();
    }

    /** Kills the instance while at least five batches are in no chunk. */
    private void killWithRows() {
        draw(1);
        pods.simulator.sleep(Duration.ofMillis(300));
        draw(5);
        first.process.kill();
        assertThat(table.names(BATCHES)).hasSizeGreaterThanOrEqualTo(5);
    }

    private void assertContinues(Duration within) {
        Pod next = pods.begin();
        pods.await(within, "the next one serves", () -> next.serves(STATE));
        assertThat(next.call(() -> next.shared.counter("c").get())).isEqualTo(drawn);
        assertThat(pods.restarts).isEmpty();
    }

    private void assertStops(String named) {
        Pod next = pods.begin();
        pods.pass(70);
        assertThat(next.serves(STATE)).isFalse();
        assertThatThrownBy(() -> next.get("k")).cause().hasMessageContainingAll(named, "ha-admin archive restore");
    }

    /** Returns the index of the last entry that a restore of the newest state gets. */
    private long restored() throws IOException, RestoreRefusedException {
        return restored(() -> {});
    }

    private long restored(Runnable afterPlan) throws IOException, RestoreRefusedException {
        List<LogEntry> entries = new ArrayList<>();
        try (ArchiveStore store = table.open();
                DatabaseStore configurations =
                        new DatabaseStore(pods.database.dataSource(pods.simulator.world()), "shop")) {
            RestorePlan plan = WantedState.newest(ArchiveSettings.of(store)).plan(STATE, configurations);
            ArchivedState.Target target = new ArchivedState.Target() {
                @Override
                public void install(SnapshotInfo snapshot, InputStream content) {
                    throw new AssertionError("there is no snapshot");
                }

                @Override
                public void append(List<LogEntry> more) {
                    entries.addAll(more);
                }
            };
            afterPlan.run();
            ArchivedState.copy(plan, target, progress -> {});
        }
        return entries.size();
    }

    private List<ArchiveVerification.Problem> problems() throws IOException {
        try (ArchiveStore store = table.open()) {
            return ArchiveVerification.verify(store, ArchiveKeys.none(), STATE, progress -> {})
                    .problems();
        }
    }

    @Test
    void shouldListAndRestoreTheLastAcknowledgedWrite() throws Exception {
        killWithRows();

        assertThat(restored()).isGreaterThanOrEqualTo(lastIndex);
        assertThat(problems()).isEmpty();
        try (ArchiveStore store = table.open()) {
            assertThat(RestoreHistory.list(store, STATE).get(0).states())
                    .singleElement()
                    .matches(states -> states.to() >= lastIndex);
        }
    }

    @Test
    void shouldListAGroupThatHasOnlyRows() throws Exception {
        GroupId fresh = GroupId.of("fresh");
        pods.database.refuseObjects(true);
        first.call(() -> {
            StateMachine machine = SharedState.stateMachine();
            ReplicatedLog log = first.node.join(fresh, machine);
            log.awaitReady(Duration.ofMinutes(1)).join();
            return SharedState.of(log, machine).counter("c").add(1);
        });
        first.process.kill();
        assertThat(table.names("fresh/.*")).isEmpty();

        try (ArchiveStore store = table.open()) {
            assertThat(RestoreHistory.groups(store)).containsExactly(fresh, STATE);
            assertThat(RestoreHistory.list(store, fresh).get(0).states()).hasSize(1);
        }
    }

    /** The first leader that wrote through had entries that were never committed. Its successor did not have them. */
    @Test
    void shouldNotTakeForDamageWhatWasNeverWrittenThrough() throws Exception {
        ReplicaId self = new ReplicaId(NodeId.of("a"), WriteThroughIds.logId(new UUID(1, 1), false));
        UUID lineage = new UUID(2, 2);
        Configuration marked = new Configuration(lineage, 7, self, List.of(self), 1, 2, lineage, "", 0, List.of(), 0);
        UUID nonce = WriteThroughIds.nonceAfter(marked, 8, lineage);
        Configuration stored = new Configuration(lineage, 8, self, List.of(self), 1, 2, nonce, "", 0, List.of(), 0);
        Effect.WriteThrough barrier = new Effect.WriteThrough(8, 6, List.of(LogEntry.barrier(11, 8, 1, new byte[1])));
        try (ArchiveStore store = table.open()) {
            WriteThroughRows rows = new WriteThroughRows(ArchiveSettings.of(store), GroupId.of("other"));
            var mark = rows.mark(marked, new WriteThroughRows.Mark(true, 20, 6)).get();
            var batch = rows.entries(stored, barrier).get();
            pods.pass(1);
            assertThat(List.of(mark, batch)).allMatch(CompletableFuture::isDone);
            Inheritance inherited = Inheritance.read(rows, stored, null);

            assertThat(inherited.giveTo(new HeirWithAGap(new Position(5, 6)))).isFalse();
            assertThat(inherited.damage()).isEmpty();
        }
    }

    /** A replica whose log no batch continues. */
    private record HeirWithAGap(Position committed) implements Inheritance.Heir {
        @Override
        public Position end() {
            return committed;
        }

        @Override
        public void append(List<LogEntry> entries) {
            throw new AssertionError("no entry is known to be committed");
        }

        @Override
        public void inherit(Effect.WriteThrough batch) {
            assertThat(batch.entries().get(0).index()).isGreaterThan(committed.index() + 1);
        }
    }

    @Test
    void shouldRestoreRowsThatAreCompactedAfterThePlan() throws Exception {
        pods.database.refuseObjects(true);
        draw(5);

        assertThat(restored(() -> {
                    pods.database.refuseObjects(false);
                    pods.await(Duration.ofMinutes(1), "the rows are gone", () -> table.names(BATCHES)
                            .isEmpty());
                }))
                .isEqualTo(lastIndex);
    }

    @ParameterizedTest
    @CsvSource({"1,true", "1,false", "3,true", "3,false"})
    void shouldStopAtANeededRowThatIsDamagedAndNameIt(int fromEnd, boolean inHeader) throws Exception {
        killWithRows();
        String row = table.names(BATCHES).get(table.names(BATCHES).size() - fromEnd);
        table.damage(row, inHeader);

        assertThatThrownBy(this::restored).hasMessageContaining(row);
        assertThat(problems()).map(ArchiveVerification.Problem::name).contains(row);
        assertStops(row);
    }

    @Test
    void shouldStopAtARowThatIsMissing() throws Exception {
        killWithRows();
        table.all().remove(table.names(BATCHES).get(table.names(BATCHES).size() - 3));

        assertThatThrownBy(this::restored).hasMessageContaining("cannot be found");
        assertThat(problems()).isNotEmpty();
        assertStops("is in no row");
    }

    @Test
    void shouldStopIfTheLastChunkIsMissing() {
        draw(3);
        pods.pass(5);
        first.process.kill();
        assertThat(table.names(BATCHES)).isEmpty();
        table.all().remove(table.last(CHUNKS));

        assertStops("is in no row");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldIgnoreDamagedRowsThatAChunkCovers(boolean inHeader) throws Exception {
        draw(3);
        Map<String, Row> covered = new TreeMap<>();
        table.names(BATCHES).forEach(name -> covered.put(name, table.all().get(name)));
        pods.pass(5);
        killWithRows();
        table.all().putAll(covered);
        covered.keySet().forEach(name -> table.damage(name, inHeader));

        assertThat(restored()).isGreaterThanOrEqualTo(lastIndex);
        assertThat(problems()).isEmpty();
        assertContinues(Duration.ofSeconds(5));
    }

    @Test
    void shouldTakeTheRowsIfTheirMarkIsDamaged() {
        killWithRows();
        table.names(MARKS).forEach(name -> table.damage(name, true));

        assertContinues(Duration.ofSeconds(50));
    }
}
