package dev.handover.archive;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.internal.Environment;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.DatabaseException.Kind;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes that fail on the spare connection, while the archive's main connection works. */
class SpareConnectionTest {
    private static final Duration STATEMENT = ofMillis(20);

    private final Simulator simulator = new Simulator(1);
    private final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final SimulatedProcess process = simulator.newProcess("a");
    private final ReplicaId self = new ReplicaId(NodeId.of("a"), UUID.randomUUID());
    private final Configuration led =
            new Configuration(UUID.randomUUID(), 7, self, List.of(self), 1, 2, UUID.randomUUID(), "", 0, List.of(), 0);
    private WriteThroughRows rows;
    private int connections;
    private Duration poolWait = Duration.ZERO;
    private Kind failureOfSpare;

    @BeforeEach
    void openBothConnections() {
        DataSource source = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class, ArchiveTable.Source.class, Environment.Holder.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "environment" -> process;
                    case "isWrapperFor" -> false;
                    default -> connect((String) arguments[0]);
                });
        rows = new WriteThroughRows(ArchiveSettings.of(new DatabaseArchiveStore(source, "shop")), GroupId.of("shared"));
        assertThat(write()).isCompletedWithValue(true);
        database.latency(STATEMENT, STATEMENT);
        poolWait = STATEMENT.multipliedBy(5); // so the spare connection arrives too late for these two writes
        beginWrite();
        simulator.sleep(STATEMENT.dividedBy(4));
        assertThat(write()).as("a write that meets another statement").isCompletedWithValue(true);
        assertThat(rows.hasTwoConnections()).isTrue();
    }

    private ArchiveTable connect(String cluster) throws DatabaseException, InterruptedException {
        process.sleep(poolWait.toNanos());
        ArchiveTable table = database.dataSource(process).openArchive(cluster);
        return connections++ == 0 ? table : failing(table);
    }

    private ArchiveTable failing(ArchiveTable table) {
        return (ArchiveTable) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ArchiveTable.class}, (self, method, arguments) -> {
                    if (failureOfSpare != null && method.getName().equals("store")) {
                        throw new DatabaseException(failureOfSpare, "a failure of the spare connection");
                    }
                    return method.invoke(table, arguments);
                });
    }

    @AfterEach
    void end() {
        simulator.close();
    }

    private CompletableFuture<Boolean> beginWrite() {
        return rows.mark(led, new WriteThroughRows.Mark(true, 0, 0)).get();
    }

    /** Returns the result of a write after the time of a few statements. */
    private CompletableFuture<Boolean> write() {
        CompletableFuture<Boolean> result = beginWrite();
        simulator.sleep(STATEMENT.multipliedBy(10));
        return result;
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, false", "REFUSED, true", "NO_TABLE, false", "NO_TABLE, true"})
    void shouldRepeatARefusedWriteOnTheMainConnectionWithoutWaitingForThePool(Kind refusal, boolean hasSpareWorked) {
        if (hasSpareWorked) {
            assertThat(write()).isCompletedWithValue(true);
        }
        failureOfSpare = refusal;
        poolWait = ofSeconds(5);

        assertThat(write()).isCompletedExceptionally();

        assertThat(write()).as("the repetition").isCompletedWithValue(true);
    }

    @ParameterizedTest
    @CsvSource({"CONFLICT, true", "REFUSED, true", "NO_TABLE, true", "UNAVAILABLE, false", "READ_ONLY, false"})
    void shouldStayAbleToReplaceALeaderUnlessTheFailureSuggestsAnOutage(Kind failure, boolean isAble) {
        failureOfSpare = failure;
        assertThat(write()).isCompletedExceptionally();

        rows.canStore(); // begins the probe
        simulator.sleep(ofSeconds(1));

        assertThat(rows.canStore()).isEqualTo(isAble);
    }
}
