package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.RefusalException;
import dev.handover.replication.internal.recover.RestoreRequest;
import dev.handover.replication.internal.recover.TableRestore;
import dev.handover.shared.SharedState;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.Simulator;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * An operator restores disposable groups (D10): to an earlier time and perhaps back, or after the database is lost. The
 * command is killed at any moment, and repeated.
 */
@SuppressWarnings("try") // periods only have to be closed
final class RestoreIntoDatabase implements Procedure {
    private static final long MOMENT_NANOS = Duration.ofMillis(100).toNanos();

    private enum Source {
        OUTSIDE,
        TABLE,
        REPLACED
    }

    @Override
    public void prepare(World world) {
        boolean writesThrough = world.random.nextBoolean();
        world.leadingSite().archive = new ArchiveVolume(world);
        world.platform.writing = writesThrough ? Platform.Writing.DEFAULT : Platform.Writing.FROM_MEMORY;
    }

    @Override
    public void run(World world) {
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        long wanted = world.now();
        world.sleep(5000);
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, world.machines());
                Period silence = world.disturbances.begin(Kind.SILENCE, world.machines());
                Period loss = world.disturbances.begin(Kind.LOSS, world.machines())) {
            Outages.Ending ending = Outages.anyEnding(world);
            long safe = world.now() - KilledMembers.LOST.toNanos();
            Outages.end(world, world.machines(), ending);
            long stopped = world.now();
            world.sleep(Outages.REACTION_MILLIS);
            boolean isLost = world.random.nextInt(3) == 0;
            if (isLost) {
                world.platform.database.dropTables();
            }
            restore(world, Source.OUTSIDE, isLost ? null : Simulator.BEGINNING.plusNanos(wanted), isLost);
            start(world);
            if (isLost) {
                world.ledger.checkLoss(
                        write -> write.acknowledgedNanos() > safe && write.beganNanos() < stopped, write -> false);
            } else if (world.random.nextBoolean()) {
                long margin = MOMENT_NANOS + (world.hasDriftingClocks() ? wanted / 10 : 0);
                world.ledger.checkLoss(
                        write -> write.acknowledgedNanos() > wanted - margin && write.beganNanos() < stopped,
                        write -> write.beganNanos() > wanted + margin && write.beganNanos() < stopped);
            } else {
                undo(world, ending == Outages.Ending.STOP ? stopped : safe, stopped);
            }
        }
    }

    private static void undo(World world, long safe, long stopped) {
        world.sleep(Outages.REACTION_MILLIS); // the instances delete the replaced history meanwhile
        world.machines().forEach(Machine::stop);
        long undone = world.now();
        restore(world, Source.REPLACED, null, false);
        start(world);
        world.ledger.checkLoss(
                write -> write.acknowledgedNanos() > safe && write.beganNanos() < undone,
                write -> write.beganNanos() > stopped && write.beganNanos() < undone);
    }

    /** Ends a quiet world: a restore of its archive must give exactly the numbers that the groups have. */
    static void checkAtEnd(World world) {
        List<Set<Long>> had = numbers(world);
        world.groups.forEach(
                group -> ArchiveWorkload.awaitArchived(world, group, ArchiveWorkload.commitIndex(world, group)));
        world.note("the archive is restored");
        world.workloads.clear();
        Stream.of(Kind.ALL_DOWN, Kind.SILENCE, Kind.LOSS)
                .forEach(kind -> world.disturbances.begin(kind, world.machines()));
        world.machines().forEach(Machine::stop);
        restore(world, world.leadingSite().archive == null ? Source.TABLE : Source.OUTSIDE, null, false);
        world.platform.start = null;
        start(world);
        assertThat(numbers(world)).as("the restored state").isEqualTo(had);
    }

    private static List<Set<Long>> numbers(World world) {
        return world.groups.stream()
                .map(group -> LedgerWorkload.numbers(world.running().get(0), group))
                .toList();
    }

    private static void start(World world) {
        world.machines().forEach(Machine::start);
        world.awaitInSync();
    }

    private static void restore(World world, Source source, Instant time, boolean onlyLost) {
        world.counts.add("restore into the database from " + source);
        Shell.Command<Boolean> command = session -> {
            DataSource database = world.platform.database.dataSource(session.process);
            try (DatabaseStore store = new DatabaseStore(database, Shell.CLUSTER);
                    ArchiveStore table = new DatabaseArchiveStore(database, Shell.CLUSTER)) {
                ArchiveSettings archive = source == Source.OUTSIDE
                        ? world.leadingSite().archive.settings(session.process)
                        : ArchiveSettings.of(
                                source == Source.TABLE ? table : new ReplacedStates(table, ReplacedStates.LOCATION));
                WantedState wanted = new WantedState(archive, List.of(), null, time);
                TableRestore.plan(
                                store,
                                table,
                                wanted,
                                new RestoreRequest(null, onlyLost, false, false, List.of()),
                                world::note)
                        .carryOut("operator", SharedState::restoreCleanup, group -> progress -> {});
                return true;
            } catch (RefusalException e) {
                if (onlyLost && e.getMessage().startsWith("no recovery is needed")) {
                    return true; // the killed attempt had taken effect
                }
                throw new IOException(e.getMessage(), e);
            }
        };
        Shell shell = new Shell(world, world.machines().get(0));
        int[] statementsLeft = {world.random.nextInt(50 * world.groups.size())};
        shell.attempt(session -> {
            world.platform.histories.afterStatement = () -> {
                if (statementsLeft[0]-- == 0) {
                    session.process.kill();
                }
            };
            return command.run(session);
        });
        world.platform.histories.afterStatement = () -> {};
        shell.repeat(command);
    }
}
