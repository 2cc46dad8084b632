package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that runs on while the others come and go keeps neither objects nor timers for what is over. */
@Tag(Tier.SYSTEM)
@Tag(Tier.LONG)
class BoundedMemoryTest {

    private static final int ROUNDS = 60;

    /** Fewer than one for each round, so that one object for each restart or failover is found. */
    private static final int TOLERATED = ROUNDS * 3 / 4;

    @Test
    void shouldKeepNoMoreAfterTwiceAsManyCallsAndFailovers() {
        try (World world = new World(3)) {
            world.workloads.clear();
            world.workloads.addAll(List.of(
                    new LockWorkload(world),
                    new LimitWorkload(world),
                    new ListenerWorkload(world),
                    new OutboxWorkload(world),
                    new JobWorkload(world)));
            world.groups.addAll(List.of(Instance.SHARED, Instance.MAILS));
            // Recorded failovers and incidents have limits of their own, which lie higher.
            world.leadingSite().settings.add(builder -> builder.recordFailovers(false)
                    .snapshotBytes(8 << 10)
                    .snapshotMarginEntries(10)
                    .snapshotMarginBytes(1 << 10));
            world.startInAnyOrder(world.machines());
            world.awaitInSync();

            SortedMap<String, Integer> before = footprintAfterRounds(world);
            SortedMap<String, Integer> after = footprintAfterRounds(world);

            SortedMap<String, Integer> grown = new TreeMap<>();
            after.forEach((field, count) -> grown.put(field, count - before.getOrDefault(field, 0)));
            grown.values().removeIf(growth -> growth <= TOLERATED);
            assertThat(after).hasSizeGreaterThan(500);
            assertThat(grown).isEmpty();
        }
    }

    /** Returns the least count of each field in several looks, because many queues are just not empty in one. */
    private static SortedMap<String, Integer> footprintAfterRounds(World world) {
        List<Machine> machines = world.machines();
        Instance survivor = machines.get(0).instance();
        SortedMap<String, Integer> least = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            Machine other = machines.get(1 + round % (machines.size() - 1));
            survivor.logs().forEach(log -> log.handOver());
            world.sleep(300);
            if (round % 2 == 0) {
                other.kill();
            } else {
                other.stop();
            }
            world.sleep(300);
            other.start();
            world.sleep(300);
            world.awaitInSync();
            if (round >= ROUNDS - 10) {
                SortedMap<String, Integer> now = Footprint.of(survivor.node, survivor.shared);
                now.put("threads and timers", survivor.process.threads());
                least.replaceAll((field, count) -> Math.min(count, now.getOrDefault(field, 0)));
                if (least.isEmpty()) {
                    least.putAll(now);
                }
            }
        }
        return least;
    }
}
