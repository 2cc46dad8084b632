package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Disposable replicas acknowledge entries before their files have them. */
class FromMemoryTest {
    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    /** Lets each write to the pod's disk block until the result is set to false. */
    private static AtomicBoolean stall(Pod pod) {
        AtomicBoolean stalled = new AtomicBoolean(true);
        pod.disk.beforeChange(() -> {
            while (stalled.get()) {
                pod.process.park(10_000_000);
            }
        });
        return stalled;
    }

    private static int inSync(Pod pod) {
        return pod.status(STATE).configuration().inSync().size();
    }

    @Test
    void shouldNotWaitForTheDiskUntilTooMuchIsUnwritten() {
        pods.writesThrough = false; // a commit of the database would hide the wait
        List<Pod> three = pods.start(3);
        Pod leader = three.get(0);
        stall(three.get(1));

        assertThat(pods.timeOf(() -> leader.put("k", "v"))).isLessThan(Duration.ofMillis(1));
        pods.pass(3);
        assertThat(inSync(leader)).isEqualTo(3);

        for (int i = 0; i < 45; i++) {
            leader.put("k", "v".repeat(100_000));
        }
        assertThat(inSync(leader)).isEqualTo(2);
    }

    @Test
    void shouldSendAStandbyFromTheDiskWhatIsNoLongerInMemory() {
        List<Pod> four = pods.start(4);
        Pod standby = four.get(3);
        String value = "v".repeat(100_000);
        standby.process.pause();

        for (int i = 0; i < 30; i++) {
            four.get(0).put("k", i + value);
        }
        standby.process.resume();

        assertThat(standby.get("k")).isEqualTo(29 + value);
        assertThat(inSync(four.get(0))).isEqualTo(3);
    }

    @Test
    void shouldNeverOpenALogAgainThatLacksAcknowledgedEntries() {
        List<Pod> two = pods.start(2);
        Pod follower = two.get(1);
        var before = follower.status(STATE).self();
        follower.disk.failWrites(true);
        two.get(0).put("k", "acknowledged");

        follower.call(() -> {
            follower.node.log(STATE).orElseThrow().close();
            follower.disk.failWrites(false);
            follower.shared = SharedState.join(follower.node, STATE.value());
            return true;
        });

        assertThat(follower.status(STATE).self()).isNotEqualTo(before);
        assertThat(follower.get("k")).isEqualTo("acknowledged");
    }

    /** Sums up a hash of all commands. */
    private static final class Digest implements StateMachine {
        private long value;

        @Override
        public byte[] apply(Command command) {
            value = 31 * value + Arrays.hashCode(command.payload());
            return new byte[0];
        }
    }

    @Test
    void shouldWriteCommandsWhoseMemoryWasReusedMeanwhile() {
        GroupId group = GroupId.of("digest");
        List<Pod> two = pods.start(2);
        Pod leader = two.get(0);
        Digest own = new Digest();
        ReplicatedLog log = leader.call(() -> leader.node.join(group, own));
        leader.call(() -> log.awaitInSync(Duration.ofSeconds(3)).join());
        digestOn(two.get(1), group);

        AtomicBoolean stalled = stall(leader);
        for (int i = 1; i <= 600; i++) {
            ByteBuffer command = ByteBuffer.allocate(1000).putInt(0, i);
            CompletableFuture<Object> done = new CompletableFuture<>();
            leader.call(() -> {
                log.submit(command, (result, failure) -> done.complete(failure));
                return true;
            });
            assertThat(pods.simulator.world().join(done)).isNull();
            if (i % 200 == 0) {
                pods.pass(2); // a resting group keeps no entries in memory
            }
        }
        stalled.set(false);

        assertThat(digestOn(pods.start(1).get(0), group)).isEqualTo(own.value);
    }

    private static long digestOn(Pod pod, GroupId group) {
        Digest digest = new Digest();
        return pod.call(() -> {
            ReplicatedLog log = pod.node.join(group, digest);
            log.awaitInSync(Duration.ofSeconds(10)).join();
            return log.read(Consistency.LINEARIZABLE, () -> digest.value).join();
        });
    }
}
