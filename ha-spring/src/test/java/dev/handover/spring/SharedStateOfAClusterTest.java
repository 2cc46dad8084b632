package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.shared.SharedState;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

/** A {@link HandoverTest} without settings, in which only the test injects the shared state: the peers run by then. */
@SpringBootTest(classes = Instances.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@HandoverTest
@DirtiesContext
@Timeout(120)
@Tag(Tier.SYSTEM)
class SharedStateOfAClusterTest {
    @Autowired
    HandoverCluster cluster;

    @Autowired
    SharedState shared;

    @Test
    void shouldKeepEntriesAndLocksWhenPeersAreKilledAndRestarted() {
        shared.map("prices").put("tea", "3.20");
        var lock = shared.tryLock("billing", Duration.ZERO);
        for (int round = 0; round < 2; round++) {
            cluster.transfer("shared", "peer-1");
            assertThat(cluster.killLeader("shared")).isEqualTo("peer-1");
            assertThat(shared.map("prices").get("tea")).isEqualTo("3.20");
            cluster.restart("peer-1");
            cluster.awaitInSync();
        }
        assertThat(lock.isValid()).isTrue();
    }
}
