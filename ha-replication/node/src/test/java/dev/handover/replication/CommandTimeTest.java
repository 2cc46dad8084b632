package dev.handover.replication;

import static dev.handover.replication.InSimulation.newFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.testkit.internal.memory.TestNodes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** R19: the time of a command, after a pause in which the group rested (R21) and its protocol core was not ticked. */
@Simulated
@Timeout(60)
class CommandTimeTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);

    private final AtomicLong wallClock = new AtomicLong(1_000 * HOUR);
    private final TestCluster cluster = new TestCluster();

    /** Answers with the time of the command. */
    private static final class Times extends Journal {
        @Override
        public byte[] apply(Command command) {
            super.apply(command);
            return ByteBuffer.allocate(Long.BYTES)
                    .putLong(command.timestampMillis())
                    .array();
        }
    }

    @BeforeEach
    void prepare() {
        cluster.machines = Times::new;
        cluster.settings = builder -> TestNodes.clock(builder, wallClock::get);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static long timeOfNext(Running node) throws Exception {
        return ByteBuffer.wrap(node.log().submit(new byte[0]).get(20, TimeUnit.SECONDS))
                .getLong();
    }

    private static void awaitRest(Running node) throws InterruptedException {
        NodeRuntime runtime = node.node().internals().runtime();
        Replica replica = runtime.replica(TestCluster.GROUP);
        Await.until("node " + node.node().id() + " rests", () -> {
            CompletableFuture<Boolean> ticked = newFuture();
            runtime.loop().run(() -> ticked.complete(replica.driver().isTicked()));
            return !Await.get(ticked);
        });
    }

    @Test
    void shouldGiveTheFirstCommandAfterAPauseThePresentTime() throws Exception {
        Running alone = cluster.startInSync("a").get(0);
        for (int night = 0; night < 3; night++) {
            timeOfNext(alone);
            awaitRest(alone);
            long morning = wallClock.addAndGet(12 * HOUR);
            assertThat(timeOfNext(alone)).isEqualTo(morning);
        }
    }

    @Test
    void shouldGiveThePresentTimeToACommandThatAFollowerForwards() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        timeOfNext(both.get(1));
        for (Running node : both) {
            awaitRest(node);
        }
        long morning = wallClock.addAndGet(12 * HOUR);
        assertThat(timeOfNext(both.get(1))).isEqualTo(morning);
    }
}
