package dev.handover.examples.kv.system;

import dev.handover.Tier;
import dev.handover.examples.kv.KvNode;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SIGKILL. */
class KillIT extends SystemTest {
    @Test
    void shouldGoOnWithoutTheLeader() throws Exception {
        play((cluster, load) -> {
            KvNode leader = cluster.leader();
            long from = System.nanoTime();
            leader.kill();
            cluster.awaitOtherLeader(leader);
            load.awaitWrites(200);
            assertGap(load, from, TAKE_OVER);
            cluster.awaitInSync(2);
            assertNobodyHung(load);
        });
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldGoOnWithoutAFollower() throws Exception {
        play((cluster, load) -> {
            KvNode follower = others(cluster, cluster.leader()).get(0);
            long from = System.nanoTime();
            follower.kill();
            cluster.awaitInSync(2);
            load.awaitWrites(200);
            assertGap(load, from, TAKE_OVER);
            assertNobodyHung(load);
        });
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldKeepEverythingWhenAllAreKilledAtOnce() throws Exception {
        play((cluster, load) -> {
            for (KvNode node : cluster.nodes()) {
                node.process().handle().destroyForcibly();
            }
            for (KvNode node : cluster.nodes()) {
                node.kill();
            }
            allBack(cluster);
            load.awaitWrites(200);
        });
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldLetTheSurvivorOfTwoGoOnAlone() {
        play(nodes(2), (cluster, load) -> {
            KvNode leader = cluster.leader();
            KvNode other = others(cluster, leader).get(0);
            for (KvNode victim : new KvNode[] {other, leader}) {
                long from = System.nanoTime();
                victim.kill();
                cluster.awaitInSync(1);
                load.awaitWrites(200);
                assertGap(load, from, TAKE_OVER);
                victim.start();
                victim.awaitReady();
                cluster.awaitInSync(2);
            }
            assertNobodyHung(load);
        });
    }

    @Test
    @Tag(Tier.LONG)
    void shouldLoseNothingWhenLeadersDieAtRandomTimes() throws Exception {
        Random random = new Random(seed());
        play((cluster, load) -> {
            long end = System.nanoTime() + Duration.ofSeconds(10).toNanos();
            while (System.nanoTime() < end) {
                Thread.sleep(random.nextInt(1500));
                KvNode leader = cluster.leader();
                leader.kill();
                leader.start(); // at once: it may be the only one in sync, and then nobody else may lead
                cluster.leader();
            }
            load.awaitWrites(200);
            assertNobodyHung(load);
        });
    }
}
