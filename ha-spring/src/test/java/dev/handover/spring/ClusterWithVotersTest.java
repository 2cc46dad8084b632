package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.replication.HaNode;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;

/** The same for an application with voters. It needs no ZooKeeper. */
@SpringBootTest(
        classes = {ClusterOfATestTest.Application.class, ClusterWithVotersTest.Job.class},
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "spring.datasource.url=jdbc:h2:mem:cluster",
            "handover.cluster=from-the-application",
            "handover.voters=orders-1=10.0.0.1:7101,orders-2=10.0.0.2:7101,orders-3=10.0.0.3:7101"
        })
class ClusterWithVotersTest extends ClusterOfATestTest {
    static class Job {
        @LeaderOnly("billing")
        public void bill() {}
    }

    @Test
    void shouldHaveNoZooKeeper(@Autowired ApplicationContext context) {
        assertThat(context.getBeanNamesForType(EmbeddedZooKeeper.class)).isEmpty();
        assertThat(context.getBean(HaNode.class).voterStatus()).isPresent();
    }

    @Test
    void shouldKillTheLeaderOfAnElection() {
        cluster.transfer("billing", "peer-2");
        assertThat(cluster.killLeader("billing")).isEqualTo("peer-2");
        assertThat(cluster.leader("billing")).isIn("app", "peer-1");
    }
}
