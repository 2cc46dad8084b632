package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.archive.internal.cluster.BackupNotes;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.recover.RestoreRequest;
import dev.handover.replication.recovery.internal.EntrySkip;
import dev.handover.simulation.RestoreNight.End;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** D10: each command gives exactly the state that was asked for, or changes nothing. */
@Tag(Tier.SLOW)
@Timeout(300)
class RestoreSequencesTest {
    private static final int STEPS = 20;

    static LongStream seeds() {
        long first = Long.getLong("restore.first", Repetitions.firstSeed());
        return LongStream.range(first, first + Integer.getInteger("restore.seeds", Repetitions.of(4, 300)));
    }

    @ParameterizedTest(name = "-Drestore.first={0} -Drestore.seeds=1")
    @MethodSource("seeds")
    @Tag(Repetitions.TAG)
    void shouldGiveTheStateThatWasLiveOrChangeNothing(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        try (RestoreNight night = new RestoreNight(seed)) {
            Sequence sequence = new Sequence(night, random);
            night.write();
            night.mark();
            for (int step = 0; step < STEPS; step++) {
                sequence.step();
                night.mark();
            }
            night.start();
        }
    }

    private static final class Sequence {
        private final RestoreNight night;
        private final SplittableRandom random;
        private final RestoredShop staging;
        /** Whether the archive may lack states, so that their times may be refused. */
        private boolean hasGaps;

        private boolean isArchiveBehind;

        Sequence(RestoreNight night, SplittableRandom random) {
            this.night = night;
            this.random = random;
            staging = new RestoredShop(night.simulator);
        }

        void step() {
            switch (random.nextInt(14)) {
                case 0, 1 -> write();
                case 2 -> {
                    write();
                    night.shop.answer(night.shop.log("orders").snapshot());
                }
                case 3 -> {
                    write();
                    night.mark();
                    night.stop(true);
                    isArchiveBehind = true;
                }
                case 4 -> {
                    night.decide();
                    night.simulator.sleep(Duration.ofSeconds(3));
                }
                case 5 -> writeWithoutArchive();
                case 6 -> addGroup();
                case 7, 8, 9 -> restore();
                case 10, 11 -> undo();
                case 12 -> recover();
                default -> mistype();
            }
        }

        private void write() {
            night.write();
            isArchiveBehind = false;
        }

        private void writeWithoutArchive() {
            night.start();
            night.shop.isMounted = false;
            night.write();
            night.mark();
            night.write();
            night.stop(random.nextBoolean());
            night.shop.isMounted = true;
            isArchiveBehind = true;
        }

        private void addGroup() {
            if (!night.shop.groups.contains("returns")) {
                night.stop(false);
                night.mark();
                night.shop.groups.add("returns");
                write();
            }
        }

        private void interruptPerhaps() {
            night.statementsLeft = random.nextInt(3) == 0 ? random.nextInt(120) : Integer.MAX_VALUE;
        }

        private void restore() {
            List<Instant> times = List.copyOf(night.live.keySet());
            Instant time = times.get(random.nextInt(times.size()));
            night.stop(false);
            interruptPerhaps();
            End end = night.restore(time, random.nextInt(4) == 0 ? "stock" : null);
            assertThat(end != End.REFUSED || hasGaps)
                    .as("the restore to %s: %s", time, night.refusal)
                    .isTrue();
        }

        private void undo() {
            if (night.canUndo()) {
                night.stop(false);
                interruptPerhaps();
                assertThat(night.undo()).as("the undo: %s", night.refusal).isNotEqualTo(End.REFUSED);
            }
        }

        private void recover() {
            if (isArchiveBehind) {
                night.start();
            }
            night.stop(false);
            hasGaps |= !night.restores().isEmpty(); // the replaced states are lost with the database
            interruptPerhaps();
            night.recover();
            isArchiveBehind = false;
        }

        private void mistype() {
            night.stop(false);
            if (staging.archived.isEmpty()) {
                staging.start();
                staging.answer(staging.add("orders", 1_000_000));
                night.simulator.sleep(Duration.ofSeconds(4));
                staging.stop(false);
            }
            boolean recovers = random.nextBoolean();
            Instant time = recovers ? null : night.live.lastKey();
            RestoreRequest request = new RestoreRequest(null, recovers, false, false, List.of());
            End end =
                    switch (random.nextInt(3)) {
                        case 0 -> night.command("shop", staging::archive, time, request);
                        case 1 -> night.command("orders", night.shop::archive, time, request);
                        default ->
                            night.command(
                                    "shop",
                                    night.shop::archive,
                                    Simulator.BEGINNING.minusSeconds(1),
                                    new RestoreRequest(null, false, false, false, List.of()));
                    };
            assertThat(end).isEqualTo(End.REFUSED);
        }
    }

    @Test
    void shouldRefuseATimeAfterTheBackupHasStoppedAndOfferItsEnd() {
        try (RestoreNight night = new RestoreNight(1)) {
            night.write();
            night.simulator.sleep(Duration.ofSeconds(3));
            Instant archived = night.mark();
            night.shop.isMounted = false;
            night.write();
            Instant wanted = night.mark();
            night.stop(false);
            night.shop.isMounted = true;
            night.shop.database.dropTables();

            assertThat(night.command(
                            "shop",
                            night.shop::archive,
                            wanted,
                            new RestoreRequest(null, false, false, false, List.of())))
                    .isEqualTo(End.REFUSED);
            Instant offered =
                    Instant.parse(night.refusal.offers().get(0).options().get("--at"));
            assertThat(offered).isBefore(archived);
            assertThat(night.command(
                            "shop",
                            night.shop::archive,
                            offered,
                            new RestoreRequest(null, false, false, false, List.of())))
                    .isEqualTo(End.DONE);
            assertThat(night.shop.start().get("orders")).containsExactly(1L);
        }
    }

    @Test
    void shouldNoteThatEarlierHistoriesCanBeRestored() {
        try (RestoreNight night = new RestoreNight(1)) {
            night.write();
            Instant first = night.mark();
            night.shop.answer(night.shop.log("orders").snapshot());
            night.stop(false);
            night.write();
            assertThat(night.restore(night.mark(), null)).isEqualTo(End.DONE);
            night.start();
            night.simulator.sleep(Duration.ofSeconds(15));

            assertThat(night.shop
                            .answer(BackupNotes.read(night.shop.node.records()))
                            .since())
                    .isBefore(first);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheOldestTimeThroughACrash(boolean hasNewGroup) {
        try (RestoreNight night = new RestoreNight(1)) {
            night.write();
            Instant first = night.mark();
            night.simulator.sleep(Duration.ofSeconds(15));
            night.shop.isMounted = false; // the last entries reach only the table
            night.write();
            night.write();
            night.simulator.sleep(Duration.ofSeconds(3));
            night.stop(true);
            night.shop.isMounted = hasNewGroup; // a new group waits for the archive
            if (hasNewGroup) {
                night.shop.groups.add("returns");
            }
            night.shop.start();
            night.shop.answer(night.shop.log("orders").snapshot());
            night.shop.isMounted = true;

            for (int second = 0; second < 60; second++) {
                BackupNotes notes = night.shop.answer(BackupNotes.read(night.shop.node.records()));
                assertThat(notes.since()).as("after %d s", second).isBefore(first);
                night.simulator.sleep(Duration.ofSeconds(1));
            }
        }
    }

    @Test
    void shouldKeepACommandSkippedThroughARecoveryARestoreAndItsUndo() throws Exception {
        try (RestoreNight night = new RestoreNight(1)) {
            night.write();
            Instant before = night.mark();
            night.shop.failsOnPoison = true;
            night.shop.add("orders", RestoredShop.POISON);
            night.shop.await("the failure", () -> night.shop.failedAt.length > 0);
            night.stop(false);
            try (DatabaseStore store =
                    new DatabaseStore(night.shop.database.dataSource(night.simulator.world()), "shop")) {
                new EntrySkip(store, GroupId.of("orders"), Duration.ofSeconds(10))
                        .carryOut(night.shop.failedAt[0], night.shop.failedAt[1], "orders");
            }
            night.shop.failsOnPoison = false;
            night.write();

            night.recover();
            night.start();
            assertThat(night.restore(before, null)).isEqualTo(End.DONE);
            night.write();
            assertThat(night.undo()).isEqualTo(End.DONE);
            night.start();
        }
    }

    @Test
    void shouldCopyProductionIntoStagingAndNotMistakeOneForTheOther() {
        try (RestoreNight production = new RestoreNight(1)) {
            production.write();
            production.stop(false);
            SimulatedDatabase.Backup intact = production.shop.database.backup();
            SortedMap<String, byte[]> archive = new TreeMap<>(production.shop.archived);

            production.recover(); // the same steps as for a test environment, which has an archive of its own
            production.shop.archived.clear();
            production.shop.start();
            production.shop.answer(production.shop.add("orders", 99));
            production.simulator.sleep(Duration.ofSeconds(4));
            production.shop.stop(false);
            production.shop.database.restore(intact);
            RestoreRequest copy = new RestoreRequest(null, false, true, false, List.of());

            assertThat(production.command(
                            "shop",
                            production.shop::archive,
                            null,
                            new RestoreRequest(null, true, false, false, List.of())))
                    .isEqualTo(End.REFUSED);
            assertThat(production.refusal.offers().get(0).options()).containsKey(RestoreRequest.COPY);
            assertThat(production.command("shop", production.shop::archive, null, copy))
                    .isEqualTo(End.DONE);
            production.shop.archived.clear();
            production.shop.archived.putAll(archive);
            assertThat(production.shop.start().get("orders")).containsExactly(1L, 99L);
        }
    }
}
