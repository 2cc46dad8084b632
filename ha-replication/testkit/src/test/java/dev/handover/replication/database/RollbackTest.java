package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database that loses what it has committed is noticed, once, and the store continues. */
class RollbackTest extends DatabaseScenario {
    @Test
    void shouldReportTheRollbackBeforeTheOlderValue() throws Exception {
        DatabaseStore store = open();
        List<String> seen = rollbacksOf(store);
        store.registers().watch("g/orders", value -> seen.add(text(value)));
        put(store, "g/orders", "old");
        SimulatedDatabase.Backup backup = database.backup();
        put(store, "g/orders", "new");
        seen.clear();

        database.restore(backup);
        pass(30);

        assertThat(seen).hasSize(2).endsWith("old");
        assertThat(seen.get(0)).contains("'g/orders'", "had version 1, and now has version 0", "backup");
    }

    @Test
    void shouldNoticeAnotherValueOfTheSameVersion() throws Exception {
        DatabaseStore store = open();
        List<String> seen = rollbacksOf(store);
        store.registers().watch("r/note", value -> seen.add(text(value)));
        put(store, "r/note", "old");
        SimulatedDatabase.Backup backup = database.backup();
        put(store, "r/note", "new");
        seen.clear();

        database.restore(backup);
        put(open(), "r/note", "fork");
        pass(10);

        assertThat(seen).hasSize(2).endsWith("fork");
    }

    @Test
    void shouldNoticeARestoreByItsOwnRowAfterALongOutage() throws Exception {
        DatabaseStore store = announced("a");
        List<String> seen = rollbacksOf(store);
        SimulatedDatabase.Backup backup = database.backup();
        pass(6);

        database.stop();
        pass(300);
        database.restore(backup);
        database.start();
        pass(30);

        assertThat(seen).singleElement().asString().contains("'m/a'");
    }

    @Test
    void shouldAnnounceAgainAndKeepTheOthersListedWhenTheTableIsDropped() throws Exception {
        DatabaseStore store = announced("a");
        announced("b");
        pass(5);
        List<String> seen = rollbacksOf(store);
        List<List<Member>> lists = new ArrayList<>();
        store.membership().watch(lists::add);

        database.dropTables();
        pass(6);
        assertThatThrownBy(() -> Await.get(store.records().read("note")))
                .as("a restore may be about to create it")
                .cause()
                .isInstanceOf(StoreRefusedException.class)
                .hasMessageContaining("does not exist");
        pass(60);

        assertThat(seen).singleElement().asString().contains("the table handover_store is missing");
        assertThat(rows()).containsExactly("m/a", "m/b");
        assertThat(lists).singleElement().satisfies(members -> assertThat(members)
                .hasSize(2));
    }

    @Test
    void shouldTakeNeitherARemovedGroupNorItsOwnExpiredRowForARollback() throws Exception {
        DatabaseStore store = announced("a");
        DatabaseStore other = announced("b");
        List<String> seen = rollbacksOf(store);
        GroupId group = GroupId.of("orders");
        Await.get(store.recordBoot(group, new ReplicaId(NodeId.of("a"), new UUID(1, 2)), 1));
        put(store, "r/note", "x");
        store.records().watch("note", record -> {});

        database.cut(process(store));
        Await.get(other.forget(group, ConfigurationStore.NOT_EXISTING));
        Await.get(other.records().delete("note", 0));
        pass(200);
        assertThat(rows()).containsExactly("g/orders", "m/b");
        database.mend(process(store));
        pass(10);

        assertThat(rows()).contains("m/a");
        assertThat(seen).isEmpty();
    }

    /** A node renews its row while the clock is wrong, and the other one never sees that time. */
    @ParameterizedTest
    @ValueSource(longs = {3600, -3600})
    void shouldTakeNoShortJumpOfTheDatabasesClockForARollback(long seconds) throws Exception {
        List<String> seen = rollbacksOf(announced("a"));
        announced("b");
        announced("c");

        for (int jump = 0; jump < 40; jump++) {
            pass(23);
            database.shiftClock(Duration.ofSeconds(seconds));
            pass(1);
            database.shiftClock(Duration.ofSeconds(-seconds));
        }

        assertThat(seen).isEmpty();
        assertThat(rows()).containsExactly("m/a", "m/b", "m/c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeNoJumpOfTheDatabasesClockDuringItsOwnOutageForARollback(boolean deletes) throws Exception {
        DatabaseStore store = announced("a");
        DatabaseStore other = announced("b");
        List<String> seen = rollbacksOf(store);
        store.records().watch("note", record -> {});

        for (int jump = 0; jump < 5; jump++) {
            put(other, "r/note", "x");
            pass(70);
            database.cut(process(store));
            if (deletes) {
                Await.get(other.registers().change("r/note", present -> Decision.store(null, true)));
            }
            database.shiftClock(Duration.ofHours(1));
            pass(30);
            database.mend(process(store));
            pass(10);
        }

        assertThat(seen).isEmpty();
    }

    @Test
    void shouldWriteTheNewestValueOfEachRecordBack() throws Exception {
        DatabaseStore stale = announced("a");
        DatabaseStore store = announced("b");
        put(store, "r/run", "first");
        put(store, "r/colour", "blue");
        SimulatedDatabase.Backup backup = database.backup();
        put(stale, "r/run", "second");
        put(store, "r/run", "third");
        put(store, "r/colour", "green");
        put(store, "r/added", "later");
        List<String> seen = new ArrayList<>();
        store.registers().watch("r/colour", value -> seen.add(text(value)));
        pass(3600);

        database.restore(backup);
        assertThat(Await.get(store.records().read("run")).orElseThrow().version())
                .isEqualTo(2);
        pass(10);
        assertThat(seen).containsExactly("green");
        DatabaseStore next = open();
        assertThat(Stream.of("r/run", "r/colour", "r/added")
                        .map(name -> text(next.registers().read(name).join())))
                .containsExactly("third", "green", "later");
    }

    @Test
    void shouldKeepWhatWasWrittenAfterTheRollbackWithAHigherVersion() throws Exception {
        DatabaseStore store = announced("a");
        SimulatedDatabase.Backup backup = database.backup();
        put(store, "r/note", "one");
        put(store, "r/note", "two");
        database.cut(process(store));
        pass(6);
        database.restore(backup);
        put(open(), "r/note", "later");
        database.mend(process(store));
        pass(10);

        Register found = Await.get(store.registers().read("r/note"));
        assertThat(text(found)).isEqualTo("later");
        assertThat(found.version()).isEqualTo(2);
    }
}
