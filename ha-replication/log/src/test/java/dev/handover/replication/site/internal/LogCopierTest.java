package dev.handover.replication.site.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Simulates sequences around snapshots that random faults rarely produce. */
class LogCopierTest {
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

    @Test
    void shouldKeepACopyThatGoesBeyondACompactedTakeOver() {
        takeOverWithAnOldCopy();
        compactWithoutBacklog();

        assertThatHomeKeepsItsCopy();
    }

    @Test
    void shouldKeepABlockedCopyWhenTheOtherSiteCompactsItsLog() {
        takeOverWithAnOldCopy();
        world.mend();
        world.pass(2000);
        assertThat(world.home.nodes).noneMatch(node -> node.link.blocked().isEmpty());
        assertThat(world.second.nodes.get(2).link.otherSite().values())
                .as("what the leading site has heard")
                .hasSize(3)
                .allMatch(Report::blocked);
        world.cutLink();
        compactWithoutBacklog();
        world.second.nodes.forEach(SimNode::crash);
        world.second.records.clear(); // as after a forced recovery, the site cannot tell where the logs part

        assertThatHomeKeepsItsCopy();
    }

    @Test
    void shouldLetTheAgeOfACopyGrowOnTheLeadingSiteWhileTheLinkIsCut() {
        world.begin();
        world.cutLink();

        world.pass(1000);

        assertThat(world.home.nodes.get(0).link.otherSite().values())
                .isNotEmpty()
                .allMatch(report -> report.copy().ageMillis() >= 1000);
    }

    /** Home gives the group away, the replicas that hold its end are lost, and one that was behind takes over. */
    private void takeOverWithAnOldCopy() {
        world.begin();
        SimNode behind = world.second.nodes.get(2);
        behind.crash();
        world.pass(2000);
        world.home.nodes.forEach(node -> node.later(0, node.link::switchOver));
        for (int i = 0; i < 2000 && world.home.leads(); i++) {
            world.pass(1);
        }
        world.cutLink();
        for (SimNode lost : world.second.nodes.subList(0, 2)) {
            lost.crash();
            lost.setDiskAside();
        }
        world.second.nodes.stream().filter(node -> !node.runs()).forEach(SimNode::start);
        world.pass(5500);
        behind.later(0, () -> behind.link.takeOver(0));
        world.pass(1000);
        assertThat(world.second.leads()).isTrue();
    }

    private void assertThatHomeKeepsItsCopy() {
        world.end();
        assertThat(world.counts).containsEntry("blocked copies", 3).containsKey("lost commands");
        assertThat(world.second.nodes)
                .allMatch(node ->
                        node.disk.firstIndex() > world.home.nodes.get(0).disk.lastIndex() + 1);
    }

    private void compactWithoutBacklog() {
        world.isCalm = false;
        world.pass(8000);
        world.isCalm = true;
    }
}
