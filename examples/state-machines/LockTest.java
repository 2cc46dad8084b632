import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.handover.HandoverException;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LockTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void shouldGiveEachOwnerAHigherToken() {
        AtomicLong highest = new AtomicLong();
        try (InMemoryCluster<OrderBook> cluster = InMemoryCluster.simulate(SEED, 3, OrderBook::new)) {
            cluster.runOnEachNode(node -> { // what your application does at its start, such as runWhileLeading
                SharedState shared = SharedState.join(cluster.node(node));
                while (true) {
                    try (SharedLock lock = shared.lock("bills", Duration.ZERO)) {
                        if (lock.isValid()) {
                            assertTrue(highest.getAndSet(lock.token()) < lock.token());
                        }
                    } catch (HandoverException e) {
                        // another node has the lock, or this one is cut off; try again
                    }
                    cluster.sleep(Duration.ofMillis(100));
                }
            });
            for (int i = 0; i < 50; i++) {
                cluster.failOver();
            }
        }
        assertTrue(highest.get() > 0);
    }
}
