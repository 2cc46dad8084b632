package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.DuplicateCheck;
import dev.handover.coordination.internal.NodeIdInUseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The registry of nodes in the database. */
class DatabaseMembersTest extends DatabaseScenario {
    private static final DuplicateCheck RUNS = other -> CompletableFuture.completedFuture(true);

    private static List<List<String>> listsOf(DatabaseStore store) {
        List<List<String>> lists = new ArrayList<>();
        store.membership()
                .watch(members -> lists.add(
                        members.stream().map(member -> member.node().value()).toList()));
        return lists;
    }

    @Test
    void shouldFindTheOthersWithTheFirstStatement() throws Exception {
        announced("a");
        announced("b");
        pass(1);
        long before = database.statements();

        CompletableFuture<Long> statements = simulator.world().newFuture();
        open().membership().watch(members -> statements.complete(members.size() == 2 ? database.statements() : 0));

        assertThat(Await.get(statements)).isEqualTo(before + 1);
    }

    @Test
    void shouldLetOneOfTwoNodesThatStartTogetherFindTheOtherAtOnce() throws Exception {
        DatabaseStore a = open();
        DatabaseStore b = open();
        List<List<String>> ofA = listsOf(a);
        List<List<String>> ofB = listsOf(b);
        Await.until("the first polls", () -> !ofA.isEmpty() && !ofB.isEmpty());

        CompletableFuture<Void> first = a.membership().announce(member("a", 7101, "orders"), RUNS);
        Await.get(b.membership().announce(member("b", 7102, "orders"), RUNS));
        Await.get(first);
        pass(1); // less than the interval of polls

        assertThat(List.of(ofA, ofB)).anyMatch(lists -> lists.contains(List.of("a", "b")));
    }

    @Test
    void shouldDropAKilledNodeAndThenItsRowWhateverTheClocksOfTheNodes() throws Exception {
        DatabaseStore store = announced("a");
        DatabaseStore killed = announced("b");
        process(store).shiftWallClock(Duration.ofHours(1));
        process(killed).shiftWallClock(Duration.ofHours(2));
        pass(30);
        List<List<String>> lists = listsOf(store);

        process(killed).kill();
        pass(9);
        assertThat(lists).containsExactly(List.of("a", "b"));
        pass(9);
        assertThat(lists).containsExactly(List.of("a", "b"), List.of("a"));
        pass(50);
        assertThat(rows()).containsExactly("m/a");
    }

    @Test
    void shouldDropOnlyAKilledNodeWhileTheDatabaseKeepsStalling() throws Exception {
        List<DatabaseStore> stores = List.of(announced("a"), announced("b"), announced("c"));
        pass(30);
        List<List<String>> lists = listsOf(stores.get(0));

        process(stores.get(2)).kill();
        for (long seconds : List.of(5, 5, 20, 5, 20, 5, 5)) {
            database.freeze();
            pass(seconds);
            database.thaw();
            pass(6);
        }

        assertThat(lists).containsExactly(List.of("a", "b", "c"), List.of("a", "b"));
    }

    @Test
    void shouldKeepRunningNodesThroughOutagesAndJumpsOfTheDatabasesClock() throws Exception {
        List<DatabaseStore> stores = List.of(announced("a"), announced("b"), announced("c"));
        pass(30);
        List<List<List<String>>> lists =
                stores.stream().map(DatabaseMembersTest::listsOf).toList();
        List<String> rollbacks = rollbacksOf(stores.get(0));

        for (long seconds : List.of(3, 12, 20, 300)) {
            for (Runnable fault : List.<Runnable>of(database::freeze, database::stop)) {
                fault.run();
                pass(seconds);
                database.start();
                pass(40);
            }
            for (long sign : List.of(1, -1)) {
                database.shiftClock(Duration.ofSeconds(sign * seconds));
                pass(40);
            }
        }

        assertThat(lists).allSatisfy(seen -> assertThat(seen).containsExactly(List.of("a", "b", "c")));
        assertThat(rollbacks).isEmpty();
    }

    @Test
    void shouldRefuseASecondProcessWithTheSameIdAndGroup() throws Exception {
        Await.get(open().membership().announce(member("a", 7101, "orders"), RUNS));
        DatabaseStore second = open();
        CompletableFuture<Void> visible = second.membership().announce(member("a", 7102, "orders"), RUNS);
        CompletableFuture<Long> boot =
                second.recordBoot(GroupId.of("orders"), new ReplicaId(NodeId.of("a"), new UUID(1, 2)), 1);

        assertThatThrownBy(() -> Await.get(visible)).cause().isInstanceOf(NodeIdInUseException.class);
        assertThatThrownBy(() -> Await.get(boot)).cause().hasMessageContaining("host:7101");
        second.close();
        assertThat(rows()).as("no boot record, and the row of the first").containsExactly("m/a");
    }

    @Test
    void shouldReplaceAnotherProcessOnlyWhenItHasEnded() throws Exception {
        DatabaseStore first = open();
        Await.get(first.membership().announce(member("a", 7101, "orders"), RUNS));
        DatabaseStore second = open();
        CompletableFuture<Void> visible = second.membership()
                .announce(
                        member("a", 7102, "stock"),
                        other ->
                                CompletableFuture.completedFuture(process(first).isAlive()));

        assertThatThrownBy(() -> Await.get(
                        second.recordBoot(GroupId.of("stock"), new ReplicaId(NodeId.of("a"), new UUID(1, 2)), 1)))
                .cause()
                .hasMessageContaining("another process runs as node a at host:7101");
        assertThat(visible).isNotDone();
        process(first).kill();
        Await.get(visible);
    }
}
