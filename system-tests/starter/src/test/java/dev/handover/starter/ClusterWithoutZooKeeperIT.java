package dev.handover.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.spring.HandoverCluster;
import dev.handover.spring.HandoverTest;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.util.ClassUtils;

/** The one dependency of docs/guides/develop.md gives a test its cluster, and brings no ZooKeeper. */
@SpringBootTest
@HandoverTest
@DirtiesContext
@Timeout(120)
class ClusterWithoutZooKeeperIT {
    @Test
    void shouldSurviveItsLeader(@Autowired HandoverCluster cluster, @Autowired SharedState shared) throws IOException {
        assertThat(ProjectFiles.page("guides/develop.md")).contains("`dev.handover:ha-spring-boot-starter-test:");
        assertThat(ClassUtils.isPresent("org.apache.zookeeper.ZooKeeper", null)).isFalse();
        SharedMap<String, String> prices = shared.map("prices");
        prices.put("tea", "3.20");

        cluster.transfer("shared", "peer-1");
        cluster.kill("peer-1");

        assertThat(prices.get("tea")).isEqualTo("3.20");
    }
}
