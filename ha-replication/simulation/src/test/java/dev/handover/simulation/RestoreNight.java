package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.archive.internal.cluster.RestoreEntry;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.internal.recover.RefusalException;
import dev.handover.replication.internal.recover.RestoreRequest;
import dev.handover.replication.internal.recover.TableRestore;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** An operator's commands on a {@link RestoredShop}, and a list of the states that must have been live. */
final class RestoreNight implements AutoCloseable {
    private static final Duration APART = Duration.ofMillis(600);
    private static final String DECISION = "decision";

    /** How a command has ended. */
    enum End {
        DONE,
        REFUSED,
        KILLED
    }

    final Simulator simulator;
    final RestoredShop shop;
    /** Times that are well apart from all changes, and their states. */
    final NavigableMap<Instant, Map<String, List<Long>>> live = new TreeMap<>();

    RefusalException refusal;
    /** After this number of statements, the next command is killed. */
    int statementsLeft = Integer.MAX_VALUE;

    private Map<String, List<Long>> state = new TreeMap<>();
    /** The state that an instance has served last, and since when none has. */
    private Map<String, List<Long>> served = new TreeMap<>();

    private Instant stopped = Instant.MAX;
    /** What the last restore has replaced, and those before it since which no instance has run. */
    private Map<String, List<Long>> replaced = new TreeMap<>();

    private boolean continuesRestore;
    private long lastNumber;
    private String decision = "";

    RestoreNight(long seed) {
        simulator = new Simulator(seed);
        shop = new RestoredShop(simulator);
    }

    /** Notes the present state, and returns its time. */
    Instant mark() {
        simulator.sleep(APART);
        Instant now = simulator.world().now();
        live.put(now, new TreeMap<>(state));
        simulator.sleep(APART);
        return now;
    }

    /** Starts an instance unless one runs, and checks what it serves. */
    void start() {
        if (!shop.runs()) {
            shop.groups.forEach(group -> state.putIfAbsent(group, List.of()));
            assertThat(shop.start()).as("the state that is served").isEqualTo(state);
            assertThat(shop.answer(shop.node.records().read(DECISION))
                            .map(found -> new String(found.content(), StandardCharsets.UTF_8))
                            .orElse(""))
                    .as("the last decision")
                    .isEqualTo(decision);
            continuesRestore = false;
            simulator.sleep(Duration.ofSeconds(4));
        }
    }

    /** Adds a number to each group. */
    void write() {
        start();
        for (String group : shop.groups) {
            shop.answer(shop.add(group, ++lastNumber));
            state.put(
                    group,
                    Stream.concat(state.get(group).stream(), Stream.of(lastNumber))
                            .toList());
        }
    }

    void decide() {
        start();
        RecordStore records = shop.node.records();
        int version = shop.answer(records.read(DECISION))
                .map(VersionedRecord::version)
                .orElse(RecordStore.NOT_EXISTING);
        decision = "number " + ++lastNumber;
        shop.answer(records.compareAndSet(DECISION, version, decision.getBytes(StandardCharsets.UTF_8)));
    }

    void stop(boolean kills) {
        if (shop.runs()) {
            shop.stop(kills);
            served = new TreeMap<>(state);
            stopped = simulator.world().now();
        }
    }

    /** @param only null for all groups */
    End restore(Instant time, String only) {
        RestoreRequest request =
                new RestoreRequest(only == null ? null : GroupId.of(only), false, false, false, List.of());
        Map<String, List<Long>> wanted = new TreeMap<>();
        (only == null ? state.keySet() : Set.of(only))
                .forEach(group ->
                        wanted.put(group, live.floorEntry(time).getValue().getOrDefault(group, List.of())));
        return change(wanted, true, () -> command("shop", shop::archive, time, request));
    }

    End undo() {
        return change(
                replaced,
                false,
                () -> command("shop", null, null, new RestoreRequest(null, false, false, false, List.of())));
    }

    boolean canUndo() {
        return !replaced.isEmpty();
    }

    private End change(Map<String, List<Long>> wanted, boolean isRestore, Supplier<End> command) {
        stop(false);
        int before = restores().size();
        End end = command.get();
        boolean hasEffect = restores().size() > before;
        assertThat(hasEffect).as("an entry in the history after %s", end).isIn(end != End.REFUSED, end == End.DONE);
        if (hasEffect && isRestore) {
            replaced = new TreeMap<>(continuesRestore ? replaced : Map.of());
            wanted.keySet().forEach(group -> replaced.putIfAbsent(group, state.get(group)));
        }
        if (hasEffect) {
            state.putAll(wanted);
            continuesRestore = isRestore;
        }
        return end;
    }

    /** Loses the database, and recovers it. The archive must have everything that was served. */
    void recover() {
        stop(false);
        shop.database.dropTables();
        live.tailMap(stopped, true).clear(); // only the database knew the restores since then
        state = new TreeMap<>(served);
        replaced = new TreeMap<>();
        continuesRestore = false;
        End first = command("shop", shop::archive, null, new RestoreRequest(null, true, false, false, List.of()));
        if (first == End.KILLED
                && command("shop", shop::archive, null, new RestoreRequest(null, true, false, false, List.of()))
                        == End.REFUSED) {
            assertThat(refusal).hasMessageContaining("no recovery is needed");
        }
        assertThat(first).as("the recovery: %s", refusal).isNotEqualTo(End.REFUSED);
    }

    /**
     * Runs a command, and checks that a refused one has changed nothing.
     *
     * @param archive null for the replaced states
     */
    End command(
            String cluster, Function<SimulatedProcess, ArchiveStore> archive, Instant time, RestoreRequest request) {
        SimulatedProcess tool = simulator.newProcess("ha-admin");
        List<String> rows = rows(cluster);
        shop.database.afterStatement(() -> {
            if (statementsLeft-- == 0) {
                tool.kill();
            }
        });
        End end = shop.run(tool, () -> {
            DataSource source = shop.database.dataSource(tool);
            try (DatabaseStore store = new DatabaseStore(source, cluster);
                    ArchiveStore table = new DatabaseArchiveStore(source, cluster)) {
                ArchiveStore from =
                        archive == null ? new ReplacedStates(table, ReplacedStates.LOCATION) : archive.apply(tool);
                WantedState wanted = new WantedState(ArchiveSettings.of(from), List.of(), null, time);
                TableRestore.plan(store, table, wanted, request, remark -> {})
                        .carryOut("ada", SharedState::restoreCleanup, group -> progress -> {});
                return End.DONE;
            } catch (RefusalException e) {
                refusal = e;
                return End.REFUSED;
            }
        });
        shop.database.afterStatement(() -> {});
        statementsLeft = Integer.MAX_VALUE;
        tool.kill();
        if (end == End.REFUSED) {
            assertThat(rows(cluster)).as("the rows after a refusal").isEqualTo(rows);
        }
        return end == null ? End.KILLED : end;
    }

    private List<String> rows(String cluster) {
        return Stream.of(StoreTable.NAME, ArchiveTable.NAME)
                .flatMap(table -> shop.database.rowNames(table, cluster).stream())
                .filter(name -> !name.startsWith("m/"))
                .toList();
    }

    List<RestoreEntry> restores() {
        try (DatabaseStore store = new DatabaseStore(shop.database.dataSource(simulator.world()), "shop")) {
            Optional<VersionedRecord> found = shop.answer(store.records().read(ClusterHistory.RECORD));
            return found.isEmpty()
                    ? List.of()
                    : ClusterHistory.decode(found.get().content()).restores();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        simulator.close();
    }
}
