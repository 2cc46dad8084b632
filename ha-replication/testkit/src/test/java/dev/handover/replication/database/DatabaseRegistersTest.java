package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the store promises about its registers, and what it costs. */
class DatabaseRegistersTest extends DatabaseScenario {
    private static final String NAME = "g/orders";

    private static RegisterChange<String> append(String word) {
        return present -> Decision.store((text(present) + word).getBytes(StandardCharsets.UTF_8), word);
    }

    @Test
    void shouldChangeAKnownRowWithOneStatement() throws Exception {
        DatabaseStore store = open();
        store.registers().watch(NAME, value -> {});
        put(open(), NAME, "a");
        pass(5);
        Await.get(store.registers().read(NAME));

        long before = database.statements();
        Await.get(store.registers().change(NAME, append("b")));

        assertThat(database.statements() - before).isEqualTo(1);
    }

    @Test
    void shouldNeitherKeepNorFailOnAnOutdatedValue() throws Exception {
        DatabaseStore store = open();
        DatabaseStore other = open();
        put(store, NAME, "old");
        put(other, NAME, "new");
        RegisterChange<String> keeping = present -> Decision.keep(text(present));
        assertThat(Await.get(store.registers().change(NAME, keeping))).isEqualTo("new");

        put(other, NAME, "newer");
        RegisterChange<String> refusing = present -> {
            throw new IllegalStateException(text(present));
        };
        assertThatThrownBy(() -> Await.get(store.registers().change(NAME, refusing)))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("newer");
        assertThat(text(Await.get(other.registers().read(NAME)))).isEqualTo("newer");
    }

    @Test
    void shouldNotApplyAChangeToAnotherValueOfTheSameVersion() throws Exception {
        DatabaseStore store = open();
        put(store, NAME, "a");
        SimulatedDatabase.Backup backup = database.backup();
        put(store, NAME, "lost");
        database.restore(backup);
        put(open(), NAME, "fork");

        Await.get(store.registers().change(NAME, append("+")));

        assertThat(text(Await.get(store.registers().read(NAME)))).isEqualTo("fork+");
    }

    @Test
    void shouldApplyEachChangeAtMostOnceWhateverBecomesOfItsStatements() throws Exception {
        List<DatabaseStore> stores = List.of(announced("a"), announced("b"), announced("c"));
        List<List<String>> rollbacks =
                stores.stream().map(DatabaseScenario::rollbacksOf).toList();
        database.loseAnswers(0.05);
        database.delayStatements(0.05);
        Map<String, CompletableFuture<String>> changes = new TreeMap<>();
        for (int i = 0; i < 600; i++) {
            String word = i % 4 + ":" + i + ",";
            changes.put(word, stores.get(i % 3).registers().change("g/" + i % 4, append(word)));
            simulator.sleep(Duration.ofMillis(i % 24 == 0 ? 2000 : 0));
        }
        database.heal();
        pass(20);

        List<String> stored = new ArrayList<>();
        for (int group = 0; group < 4; group++) {
            stored.addAll(List.of(
                    text(Await.get(open().registers().read("g/" + group))).split("(?<=,)")));
        }
        changes.values().removeIf(CompletableFuture::isCompletedExceptionally);
        assertThat(changes).hasSizeGreaterThan(400).allSatisfy((word, future) -> assertThat(future)
                .isCompletedWithValue(word));
        assertThat(stored).doesNotHaveDuplicates().containsAll(changes.keySet());
        assertThat(rollbacks).allMatch(List::isEmpty);
    }

    @Test
    void shouldObserveInOrderWhatWasStoredAfterTheGivenTime() throws Exception {
        DatabaseStore writer = open();
        DatabaseStore store = open();
        NavigableMap<Long, Integer> storedAt = new TreeMap<>(Map.of(0L, -1));
        List<Integer> versions = new ArrayList<>();
        List<String> outdated = new ArrayList<>();
        store.registers().observe(NAME, (register, begunNanos) -> {
            versions.add(register.version());
            if (register.version() < storedAt.floorEntry(begunNanos).getValue()) {
                outdated.add(register.version() + " at " + begunNanos);
            }
        });
        SplittableRandom random = simulator.newRandom();
        for (int version = 0; version < 200; version++) {
            database.latency(Duration.ZERO, Duration.ofMillis(1));
            put(writer, NAME, "v" + version);
            storedAt.put(store.environment().nanoTime(), version);
            database.cut(process(writer));
            database.latency(Duration.ZERO, Duration.ofSeconds(3)); // a third of the statements is given up
            store.registers().read(NAME);
            simulator.sleep(Duration.ofMillis(random.nextLong(1500)));
            database.latency(Duration.ZERO, Duration.ofMillis(1));
            database.mend(process(writer));
        }

        assertThat(versions).hasSizeGreaterThan(50).isSorted();
        assertThat(outdated).isEmpty();
    }

    @Test
    void shouldPollAThousandGroupsWithOneStatementAndWithoutTheirContent() throws Exception {
        DatabaseStore store = announced("a");
        AtomicInteger observed = new AtomicInteger();
        for (int i = 0; i < 1000; i++) {
            put(store, "g/" + i, "x");
            store.registers().observe("g/" + i, (register, begunNanos) -> observed.incrementAndGet());
        }
        Await.get(store.records().compareAndSet("large", -1, new byte[RecordStore.MAX_BYTES]));
        store.records().watch("large", record -> {});
        pass(5);
        long statements = database.statements();
        long bytes = database.contentBytes();
        observed.set(0);

        pass(24);

        assertThat(observed.get()).isBetween(9_000, 10_000);
        assertThat(database.statements() - statements)
                .as("polls, renewals, one purge")
                .isBetween(13L, 16L);
        assertThat(database.contentBytes()).isEqualTo(bytes);
    }

    @Test
    void shouldCreateAndChangeManyGroupsWithFewStatements() throws Exception {
        DatabaseStore store = announced("a");
        for (int most : List.of(24, 12)) { // 64 in a statement; new rows are read first
            long before = database.statements();
            List<CompletableFuture<String>> changes = IntStream.range(0, 640)
                    .mapToObj(i -> store.registers().change("g/" + i, append("y")))
                    .toList();
            for (CompletableFuture<String> change : changes) {
                Await.get(change);
            }
            assertThat(database.statements() - before).isLessThanOrEqualTo(most);
        }
    }

    @Test
    void shouldFailInTimeWithFewThreadsWhileTheDatabaseIsFrozen() throws Exception {
        DatabaseStore store = announced("a");
        List<Reachability> states = new ArrayList<>();
        store.watchReachability(states::add);
        database.freeze();
        for (int i = 0; i < 30; i++) {
            long begunNanos = simulator.nowNanos();
            assertThatThrownBy(() -> Await.get(store.registers().read(NAME)))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("database");
            assertThat(Duration.ofNanos(simulator.nowNanos() - begunNanos)).isLessThan(Duration.ofMillis(4100));
            assertThat(process(store).threads()).isLessThanOrEqualTo(4);
        }
        assertThat(states.get(states.size() - 1).reachable()).isFalse();

        database.thaw();
        put(store, NAME, "again");
        assertThat(states.get(states.size() - 1).reachable()).isTrue();

        database.freeze();
        store.registers().read(NAME);
        pass(1);
        store.close();
        pass(5);
        assertThat(process(store).threadNames()).isEmpty();
    }

    @Test
    void shouldRemoveTheRowsOfDeletedRecords() throws Exception {
        DatabaseStore store = announced("a");
        List<String> rollbacks = rollbacksOf(store);
        DatabaseStore other = open();
        store.records().watch("note", record -> {});
        Await.get(other.records().compareAndSet("note", -1, new byte[1]));
        Await.get(other.records().compareAndSet("note", 0, new byte[2]));
        pass(5);
        Await.get(other.records().delete("note", 1));

        pass(130);

        assertThat(rows()).containsExactly("m/a");
        assertThat(Await.get(other.records().compareAndSet("note", -1, new byte[3])))
                .isEqualTo(new RecordOutcome.Applied(0));
        pass(5);
        assertThat(rollbacks).isEmpty();
    }
}
