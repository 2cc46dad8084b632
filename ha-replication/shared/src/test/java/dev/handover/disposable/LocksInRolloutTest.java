package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.disposable.Pods.Pod;
import dev.handover.shared.SharedLock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A silent owner loses its lock after ten seconds, however often the configuration changes. Others keep theirs. */
class LocksInRolloutTest {
    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    @Test
    void shouldFreeALockWhileInstancesJoinAndLeave() {
        checkFreedDuring(pods.start(3), () -> pods.start(1).get(0).stop());
    }

    @Test
    void shouldFreeALockWhileTheLeadershipMoves() {
        List<Pod> all = pods.start(3);
        checkFreedDuring(all, () -> {
            Pod leader = all.get(all.get(0).status(STATE).role() == Role.LEADER ? 0 : 1);
            leader.call(() -> leader.node.log(STATE).orElseThrow().handOver().join());
        });
    }

    private void checkFreedDuring(List<Pod> all, Runnable change) {
        SharedLock kept = tryLock(all.get(1), "kept");
        long token = tryLock(all.get(2), "lost").token();
        all.get(2).cutOff(all.subList(0, 2));
        all.get(2).process.pause();
        long began = pods.simulator.nowNanos();

        SharedLock next = null;
        for (int round = 0; round < 15 && next == null; round++) {
            pods.pass(1);
            change.run();
            next = tryLock(all.get(0), "lost");
        }

        assertThat(Duration.ofNanos(pods.simulator.nowNanos() - began))
                .isBetween(Duration.ofSeconds(10), Duration.ofSeconds(14));
        assertThat(next.token()).isGreaterThan(token);
        assertThat(all.get(1).call(kept::isValid)).isTrue();
    }

    private static SharedLock tryLock(Pod pod, String name) {
        return pod.call(() -> pod.shared.tryLock(name, Duration.ZERO));
    }
}
