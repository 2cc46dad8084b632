package dev.handover.takeover.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The balance and the cost of partitions on disposable instances with default settings. */
class DisposablePartitionsTest {
    private final Simulator simulator = new Simulator(Long.getLong("seed", 1));
    private final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(200_000));
    private final ArchiveStore archive = new DatabaseArchiveStore(database.dataSource(simulator.world()), "shop");
    private final List<Instance> running = new ArrayList<>();
    private int started;
    private boolean writesThrough = true;
    private boolean hasState = true;
    private Consumer<HaNode> beforePartitions = node -> {};

    private record Instance(SimulatedProcess process, HaNode node, Partitions partitions, AtomicInteger tasks) {}

    @AfterEach
    void close() {
        simulator.close();
    }

    private void start(int instances, int count) {
        for (int i = 0; i < instances; i++) {
            SimulatedProcess process = simulator.newProcess("n" + ++started);
            HaNode node = HaNode.builder()
                    .writeThrough(writesThrough)
                    .database(database.dataSource(process), "shop")
                    .transport(network.transport(process, process.toString(), 7101))
                    .temporaryDirectory(process.mount(new SimulatedDisk()))
                    .storage(new StorageOptions(64 << 10, 0))
                    .start();
            beforePartitions.accept(node);
            Partitions.Builder builder =
                    Partitions.builder(node, "p", count).stateMachines(partition -> new TestInstances.Remembered());
            Partitions partitions = (hasState ? builder : builder.withoutState()).start();
            running.add(new Instance(process, node, partitions, new AtomicInteger()));
        }
        running.forEach(one -> one.partitions.awaitInSync(Duration.ofMinutes(1)).join());
        pass(5);
    }

    private void pass(int seconds) {
        simulator.sleep(Duration.ofSeconds(seconds));
    }

    private List<BalanceStatus> balances() {
        return running.stream().map(one -> one.partitions.balance()).toList();
    }

    private long moved() {
        return balances().stream().mapToLong(BalanceStatus::moved).sum();
    }

    private void assertEachLeads(int count) {
        assertThat(balances()).allMatch(balance -> balance.led() == count && balance.settled());
    }

    private void runSleepingTasks() {
        running.forEach(one -> one.partitions.runWhileLeading(partition -> leading -> {
            one.tasks.incrementAndGet();
            try {
                one.process.sleep(Duration.ofDays(1).toNanos());
            } finally {
                one.tasks.decrementAndGet();
            }
        }));
        pass(3);
        running.forEach(
                one -> assertThat(one.tasks).hasValue(one.partitions.balance().led()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeEvenSoonAfterEachStepOfARollout(boolean kills) {
        start(2, 6);
        for (int step = 0; step < 2; step++) {
            start(1, 6);
            assertEachLeads(2);

            Instance old = running.remove(0);
            if (!kills) {
                old.node.close();
            }
            old.process.kill();
            pass(4);

            assertEachLeads(3);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 40})
    @Tag(Tier.EXTENDED)
    void shouldMoveOnlyTheSharesOfNewInstances(int count) {
        start(2, count);
        long before = moved();

        start(2, count);

        assertEachLeads(count / 4);
        assertThat(moved() - before).isEqualTo(count / 2);
    }

    @Test
    void shouldLetAnInstanceThatJoinsSlowlyWarmUp() {
        startSecondInstanceSlowly();

        pass(12);

        assertEachLeads(3);
    }

    @Test
    void shouldNotMakeADrainWaitForAWarmUp() {
        startSecondInstanceSlowly();

        running.get(0).partitions.drain(Duration.ofSeconds(3)).join();
        pass(1);

        assertThat(balances()).extracting(BalanceStatus::led).containsExactly(0, 6);
    }

    private void startSecondInstanceSlowly() {
        start(1, 6);
        beforePartitions = node -> {
            ReplicatedLog first = node.join(GroupId.of("p-0"), new TestInstances.Remembered());
            pass(6);
            first.close();
        };
        start(1, 6);
        assertThat(balances()).extracting(BalanceStatus::led).containsExactly(6, 0);
        assertThat(balances()).noneMatch(BalanceStatus::settled);
    }

    /** A step is one turn of a thread, or the delivery of a message. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAddLittleWorkForSleepingTasks(boolean withState) {
        hasState = withState;
        start(3, 16);
        long without = stepsInFourSeconds();

        runSleepingTasks();

        long with = stepsInFourSeconds();
        assertThat((with - without) / 4 / 16)
                .as("steps a second for each partition")
                .isLessThanOrEqualTo(16);
    }

    private long stepsInFourSeconds() {
        long before = simulator.steps();
        pass(4);
        return simulator.steps() - before;
    }

    @Test
    void shouldInterruptTheTasksOfAnIdleLeaderThatIsCutOff() {
        start(3, 3);
        runSleepingTasks();
        Instance first = running.get(0);

        database.cut(first.process);
        for (Instance other : running.subList(1, 3)) {
            network.cutOneWay(other.process.toString(), first.process.toString());
        }

        simulator.sleep(Duration.ofMillis(2500));
        assertThat(first.tasks).hasValue(0);
    }

    @Test
    void shouldInterruptTheTasksOfIdleLeadersWhenTheStoreLeaseEnds() {
        start(2, 2);
        runSleepingTasks();

        database.freeze();
        pass(20);
        assertThat(running).allMatch(one -> one.tasks.get() == 1);
        pass(13);
        assertThat(running).allMatch(one -> one.tasks.get() == 0);

        database.thaw();
        pass(10);
        assertThat(running).allMatch(one -> one.tasks.get() == 1);
    }

    /**
     * Write-through adds an insert and a delete, each for the command and for its record of outcomes. In ten seconds,
     * the uploader also checks the table once, and a leader that writes through checks its mark.
     */
    @ParameterizedTest
    @CsvSource({"false, 4", "true, 9"})
    void shouldListTheArchiveOnceOnEachOtherInstanceForARareWrite(boolean through, int statements) {
        writesThrough = through;
        start(3, 1);
        pass(10);
        long before = database.statements(ArchiveTable.NAME);

        running.get(0).partitions.submit("key", new byte[1]).join();
        pass(10);

        assertThat(database.statements(ArchiveTable.NAME) - before).isEqualTo(statements);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldNeedTwoStatementsForEachWriteToManyPartitionsAndReplaceAnUploader() {
        writesThrough = false;
        start(3, 160);
        writeFortyASecond(10);
        long before = database.statements();

        writeFortyASecond(15);

        assertThat((database.statements() - before) / 15).isLessThanOrEqualTo(80);

        database.lock(ArchiveTable.NAME, running.get(1).process::equals);
        writeFortyASecond(4);
        pass(14);
        Instance first = running.get(0);
        assertThat(IntStream.range(0, 160).mapToObj(first.partitions::log))
                .allSatisfy(log -> assertThat(ArchiveHistory.list(archive, log.group()))
                        .singleElement()
                        .returns(log.status().commitIndex(), ArchiveHistory::archivedTo));
    }

    private void writeFortyASecond(int seconds) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 40 * seconds; i++) {
            writes.add(running.get(0)
                    .partitions
                    .submit("key" + simulator.world().random().nextInt(), new byte[1]));
            simulator.sleep(Duration.ofMillis(25));
        }
        writes.forEach(CompletableFuture::join);
    }
}
