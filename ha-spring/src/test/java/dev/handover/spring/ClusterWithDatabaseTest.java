package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

/** {@link HandoverTest} for an application with disposable instances, whose settings do not apply to its nodes. */
@SpringBootTest(
        classes = {Instances.Application.class, ClusterWithVotersTest.Job.class},
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "handover.store=database",
            "handover.store-lease=20s",
            "handover.write-through=true",
            "handover.write-through-groups=shared",
            "handover.quick-restart=true",
            "handover.temporary-directory=unused",
            "handover.archive.interval=2s"
        })
@HandoverTest
@DirtiesContext
@Tag(Tier.SYSTEM)
class ClusterWithDatabaseTest {
    @Test
    void shouldKillAndRestartALeaderWithoutADatabase(@Autowired HandoverCluster cluster) {
        cluster.transfer("billing", "peer-2");
        assertThat(cluster.killLeader("billing")).isEqualTo("peer-2");
        assertThat(cluster.leader("billing")).isIn("app", "peer-1");
        cluster.restart("peer-2");
        cluster.awaitInSync();
    }
}
