package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.SeedRange;
import dev.handover.Tier;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Runs.Result;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Options: {@code nodes.seeds}, {@code nodes.database.seeds}, {@code nodes.first}, {@code nodes.seed}, {@code
 * nodes.failures}, {@code nodes.log}, {@code nodes.replays}.
 */
class WholeNodesTest {
    /** Null for many seeds. Both methods run it, so that neither passes without having run a world. */
    private static final Long ONLY_SEED = Long.getLong("nodes.seed");

    @Test
    @Tag(Repetitions.SAMPLED)
    @Timeout(86_400)
    void shouldKeepThePromisesOfTheManual() {
        if (ONLY_SEED != null) {
            run(ONLY_SEED, 1);
            return;
        }
        SeedRange seeds = SeedRange.of("nodes.seeds", 3, 30, 2000);
        run(Long.getLong("nodes.first", seeds.first()), seeds.count());
    }

    @Test
    @Tag(Repetitions.SAMPLED)
    @Timeout(86_400)
    void shouldKeepThemWithTheDatabase() {
        if (ONLY_SEED != null) {
            run(ONLY_SEED, 1);
            return;
        }
        SeedRange seeds = SeedRange.of("nodes.database.seeds", 3, 30, 2000);
        run(-seeds.first() - seeds.count(), seeds.count());
    }

    /** A leader that is elected before it notices the restore freezes a configuration that all replicas know. */
    @Test
    @Tag(Tier.SLOW)
    void shouldServeOnceInSyncAfterATransferThatFollowsARestore() {
        Result result = Runs.run(-46, world -> {
            Outages.prepareLogs(world);
            SimulatedDatabase.Backup backup = world.platform.database.backup();
            world.sleep(6000);
            Disturbances.Period silence = world.disturbances.begin(Disturbances.Kind.SILENCE, world.machines());
            Disturbances.Period away = world.disturbances.begin(Disturbances.Kind.DATABASE, List.of());
            try (silence;
                    away) {
                world.platform.restore(backup, false);
                Instance leader = world.anyLeader();
                leader.spawn("operator", () -> leader.logs().forEach(log -> log.handOver()));
                world.await(Duration.ofSeconds(10), () -> "a group is frozen", () -> world.groups.stream()
                        .anyMatch(world.platform.histories::isFrozen));
                assertThat(world.isInSync()).isFalse();
                world.awaitInSync();
            }
            world.ledger.checkLoss();
        });

        assertThat(result.failure()).isNull();
    }

    /**
     * D6: with a short store lease, the bound ends before a statement that hangs has timed out. The successor has used
     * the archive when it loses it in turn, so it does not wait either.
     */
    @Test
    @Tag(Tier.SLOW)
    void shouldGiveWayAsSoonAsASilentArchiveHoldsCommands() {
        Procedure silentForTheLeader = world -> {
            world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
            for (String whose : List.of("the first leader", "its successor")) {
                Instance leader = world.anyLeader();
                world.platform.database.lock(ArchiveTable.NAME, process -> process == leader.process);
                world.sleep(16_000);
                world.awaitService(Duration.ofSeconds(2), "the bound of 15 s for " + whose);
                world.platform.database.unlock(ArchiveTable.NAME);
                world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
            }
        };
        World world = new World(-115, silentForTheLeader, Plan::withoutFaults);
        world.platform.lease = Duration.ofSeconds(8);
        world.platform.writing = Platform.Writing.FROM_MEMORY;

        assertThat(Runs.run(-115, world).failure()).isNull();
    }

    private static void run(long first, long seeds) {
        List<String> failures = new ArrayList<>();
        Counts counts = new Counts();
        long steps = 0;
        long nanos = 0;

        for (long seed = first; seed < first + seeds && failures.size() < Long.getLong("nodes.failures", 5); seed++) {
            Result result = Runs.run(seed);
            counts.addAll(result.counts());
            counts.add("seeds");
            if (counts.of("seeds") % 500 == 0) {
                System.out.println(counts.of("seeds") + " seeds so far, " + failures.size() + " failed");
            }
            steps += result.steps();
            nanos += result.nanos();
            if (result.failure() != null) {
                failures.add(result.headline() + "\n  repeat it with -Dnodes.seed=" + seed + "; see " + result.write());
                System.out.println(result.headline());
                result.failure().printStackTrace(System.out);
            } else if (seeds == 1) {
                System.out.println("transcript: " + result.write());
            }
        }

        System.out.println(steps + " steps in " + Duration.ofNanos(nanos) + " of simulated time: " + counts);
        assertThat(failures).isEmpty();
    }

    @Test
    @Tag(Repetitions.SAMPLED)
    void shouldGiveTheSameTranscriptForTheSameSeed() {
        SeedRange seeds = SeedRange.of("nodes.replays", 1, 4, 4);
        for (long seed = seeds.first(); seed < seeds.first() + seeds.count(); seed++) {
            Result one = Runs.run(seed);
            Result other = Runs.run(seed);

            assertThat(other.lines().get())
                    .hasSizeGreaterThan(20)
                    .isEqualTo(one.lines().get());
            assertThat(other.digest()).isEqualTo(one.digest());
        }
    }
}
