package dev.handover.examples.orders;

import dev.handover.election.LeaderElection;
import java.io.IOException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/** The application's Curator client, whose settings the store uses, and an election on it. */
@Configuration(proxyBeanMethods = false)
@Profile("zookeeper")
class OnZooKeeper {
    @Bean(initMethod = "start")
    CuratorFramework curator(@Value("${orders.zookeeper}") String servers) {
        return CuratorFrameworkFactory.builder()
                .connectString(servers)
                .ensembleTracker(false)
                .sessionTimeoutMs(10_000)
                .connectionTimeoutMs(5_000)
                .retryPolicy(new RetryForever(500))
                .build();
    }

    /** Decides where {@link Report} runs. The starter lets only the live colour lead each such bean. */
    @Bean
    LeaderElection reporting(CuratorFramework curator, @Value("${handover.node-id}") String name) throws IOException {
        return LeaderElection.builder(curator, "/orders/reporting")
                .candidate(name)
                .start();
    }
}
