package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.RedundancyException;
import dev.handover.Tier;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An owner that runs keeps its lock, and one that is cut off gives up before the next one begins. In real time. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class LockLeaseTest {
    private InMemoryCluster<StateMachine> cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private SharedState on(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    @Test
    void shouldGiveUpBeforeAnotherInstanceGetsTheLock() throws Exception {
        cluster = InMemoryCluster.start(
                3, SharedState::stateMachine, builder -> builder.commandTimeout(Duration.ofSeconds(60)));
        SharedLock held = on("node-3").tryLock("poller", Duration.ZERO);
        FutureTask<SharedLock> next = new FutureTask<>(() -> on("node-2").tryLock("poller", Duration.ofSeconds(60)));
        new Thread(next).start();
        cluster.isolate("node-3");

        assertThat(held.isValid()).isFalse();

        assertThat(next).isNotDone();
        assertThat(next.get(60, TimeUnit.SECONDS).token()).isGreaterThan(held.token());
    }

    @Test
    void shouldKeepALockWhileWritesAreRefusedAndLeaveNothingOfRefusedCalls() {
        cluster = InMemoryCluster.start(3, SharedState::stateMachine, builder -> builder.minInSync(3));
        SharedState owner = on("node-2");
        SharedLock held = owner.tryLock("job", Duration.ZERO);
        SharedLock released = owner.tryLock("released meanwhile", Duration.ZERO);
        cluster.stop("node-3");
        Await.until(
                "writes are refused",
                () -> cluster.log("node-1").status().configuration().inSync().size() == 2);
        released.close();
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy(() -> owner.tryLock("other", Duration.ZERO)).isInstanceOf(RedundancyException.class);
        }
        for (long begun = System.nanoTime();
                System.nanoTime() - begun < SilenceDetector.SILENCE_NANOS * 11 / 10;
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500))) {
            assertThat(held.isValid()).isTrue();
        }
        long before = cluster.log("node-1").status().lastIndex();
        cluster.restart("node-3");
        cluster.awaitInSync();

        assertThat(on("node-1").tryLock("released meanwhile", Duration.ofSeconds(30)))
                .isNotNull();
        assertThat(on("node-1").tryLock("job", Duration.ofSeconds(2))).isNull();
        assertThat(held.isValid()).isTrue();
        assertThat(cluster.log("node-1").status().lastIndex() - before).isLessThan(50);
    }
}
