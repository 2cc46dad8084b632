package dev.handover.simulation;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.event.HaEvent;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.recovery.internal.Succession;
import dev.handover.replication.register.internal.Ballot;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Watches the configurations in the database. A group may begin a new history only when its members are gone, and must
 * then announce the loss.
 */
final class Histories {

    /** A new history. */
    private static final class Restart {
        final GroupId group;
        final Configuration first;
        final long nanos;
        /** Null until it is announced. */
        HaEvent.HistoryRestarted event;

        Restart(GroupId group, Configuration first, long nanos) {
            this.group = group;
            this.first = first;
            this.nanos = nanos;
        }
    }

    private final World world;
    private final SimulatedDatabase database;
    private final Map<GroupId, Row> rows = new TreeMap<>();
    private final Map<GroupId, Configuration> stored = new TreeMap<>();
    private final Map<GroupId, Long> continuedNanos = new TreeMap<>();
    private final List<Restart> restarts = new ArrayList<>();

    /** Runs before the statement that has replaced all members is answered. */
    Consumer<GroupId> whenRestarted = group -> {};

    /** Whether instances have started from a restored database, and could not ask their archive yet (D9). */
    boolean isRestoreUnnoticed;

    Runnable afterStatement = () -> {};

    Histories(World world, SimulatedDatabase database) {
        this.world = world;
        this.database = database;
        database.afterStatement(() -> {
            look(true);
            afterStatement.run();
        });
    }

    /** Notes that the database has gone back. */
    void restored() {
        look(false);
    }

    private void look(boolean checks) {
        for (GroupId group : world.groups) {
            Row row = rowOf(database, Shell.CLUSTER, group);
            if (row != null && rows.put(group, row) != row) {
                VersionedConfiguration now = GroupRecord.configuration(register(row));
                Configuration before = now == null ? stored.remove(group) : stored.put(group, now.configuration());
                if (checks && now != null && before != null) {
                    changed(group, before, now.configuration());
                }
            }
        }
    }

    private static Register register(Row row) {
        return new Register(Ballot.NONE, Ballot.NONE.process(), row.stamp(), row.version(), row.content());
    }

    static Configuration stored(SimulatedDatabase database, String cluster, GroupId group) {
        return GroupRecord.configuration(register(rowOf(database, cluster, group)))
                .configuration();
    }

    private static Row rowOf(SimulatedDatabase database, String cluster, GroupId group) {
        try {
            return database.table(StoreTable.NAME, cluster).get(GroupRecord.name(group));
        } catch (DatabaseException e) {
            return null; // no node has created the table yet
        }
    }

    private void changed(GroupId group, Configuration before, Configuration now) {
        if (before.lineage().equals(now.lineage()) && now.reason().equals(DisposableGroup.TAKEN_OVER)) {
            world.counts.add("a group continues from the database");
            continuedNanos.put(group, world.now());
            whenRestarted.accept(group);
        }
        if (before.lineage().equals(now.lineage()) || Succession.replaces(now.lineage(), before.lineage())) {
            return; // the latter is an operator's recovery
        }
        world.note("new history of " + group + ": " + now);
        world.counts.add("new history");
        if (world.platform.losesNothing()) {
            world.simulator.fail(group + " begins a new history, although all its leaders have written through", null);
        }
        Restart restart = new Restart(group, now, world.now());
        restarts.add(restart);
        whenRestarted.accept(group);
        world.disturbances.begin(Kind.LOSS, world.machines()).close();
        long since = world.now() - world.platform.lease.toNanos();
        for (Instance instance : world.running()) {
            boolean isMember = before.isInSync(self(instance, group));
            if (isMember
                    && couldUseDatabase(instance, group, since)
                    && !world.platform.wasRestoredSince(instance.startedNanos)
                    && !isRestoreUnnoticed) {
                world.simulator.fail(group + " begins a new history, although its member " + instance + " lives", null);
            }
        }
        world.simulator.world().timers().after(3, TimeUnit.SECONDS, () -> checkAnnounced(restart));
    }

    private static ReplicaId self(Instance instance, GroupId group) {
        return instance.node.status(group).orElseThrow().self();
    }

    private boolean couldUseDatabase(Instance instance, GroupId group, long sinceNanos) {
        return instance.node.status(group).orElseThrow().fault() == null
                && !instance.wasPausedSince(sinceNanos)
                && !world.disturbances.any(Kind.DATABASE, instance.machine, sinceNanos - 3_000_000_000L, world.now());
    }

    private void checkAnnounced(Restart restart) {
        for (Instance instance : world.running()) {
            if (self(instance, restart.group).equals(restart.first.leader())
                    && couldUseDatabase(instance, restart.group, restart.nanos)) {
                world.check(restart.event != null, () -> instance + " has not announced the loss of " + restart.group);
            }
        }
    }

    void checkLastIsAnnounced(GroupId group) {
        Restart last = restarts.stream()
                .filter(restart -> restart.group.equals(group))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        world.check(last.event != null, () -> "the loss of " + group + " was not announced");
    }

    /** Takes an event of any node. */
    void happened(HaEvent event) {
        if (event instanceof HaEvent.HistoryRestarted announced) {
            restarts.stream()
                    .filter(restart -> restart.group.equals(announced.group()))
                    .filter(restart -> restart.first.leader().node().equals(announced.node()))
                    .filter(restart -> restart.first.epoch() == announced.epoch())
                    .forEach(restart -> restart.event = announced);
        }
    }

    boolean isPresent(GroupId group, Configuration configuration) {
        return stored.containsKey(group) && stored.get(group).nonce().equals(configuration.nonce());
    }

    /** Returns whether a stored group waits for a new history after a rollback. Its replicas keep their roles. */
    boolean isFrozen(GroupId group) {
        DisposableGroup disposable = DisposableGroup.of(register(rows.get(group)));
        return disposable != null && disposable.isFrozen();
    }

    boolean isMember(GroupId group, ReplicaId replica) {
        return stored.containsKey(group) && stored.get(group).isInSync(replica);
    }

    boolean hasRestartedSince(GroupId group, long nanos) {
        return restarts.stream().anyMatch(restart -> restart.group.equals(group) && restart.nanos >= nanos);
    }

    /** Returns whether all members were replaced, with or without a new history. */
    boolean hasContinuedSince(GroupId group, long nanos) {
        return hasRestartedSince(group, nanos) || continuedNanos.getOrDefault(group, -1L) >= nanos;
    }

    /** Checks that no group has begun a new history since this time. */
    void checkNoneSince(long nanos, String cause) {
        world.groups.forEach(group ->
                world.check(!hasRestartedSince(group, nanos), () -> group + " has begun a new history after " + cause));
    }

    /** Returns whether a write is within a loss that was announced, or whose announcer had no time for that. */
    boolean excusesLoss(LedgerWorkload.Entry write) {
        return restarts.stream()
                .filter(restart -> restart.group.equals(write.group()) && write.beganNanos() < restart.nanos)
                .anyMatch(restart -> restart.event == null
                        || world.disturbances.any(Kind.WALL_CLOCK, 0, restart.nanos)
                        || write.acknowledgedNanos()
                                >= Duration.between(Simulator.BEGINNING, restart.event.restoredTo())
                                        .toNanos());
    }
}
