package dev.handover.replication.site;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Simulates sequences around snapshots that random faults rarely produce. */
class CopyingTest {
    private final SiteWorld world = new SiteWorld(1);

    @Test
    void shouldCopyAgainIfTheReplicaDropsTheLastChunk() {
        world.begin();
        SimNode node = world.second.nodes.get(0);
        node.snapshots.dropsLastChunk = true;
        world.cutLink();
        compactWithoutBacklog();

        world.end();

        assertThat(node.snapshots.dropsLastChunk).isFalse();
        assertThat(node.snapshots.copied.index()).isPositive();
    }

    private void compactWithoutBacklog() {
        world.isCalm = false;
        world.pass(8000);
        world.isCalm = true;
    }
}
