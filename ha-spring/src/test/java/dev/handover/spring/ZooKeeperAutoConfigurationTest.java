package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.election.zookeeper.internal.QuietZooKeeperFactory;
import dev.handover.leadership.Leadership;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.transport.Transport;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The auto-configuration with ZooKeeper, which the starter alone does not have. */
class ZooKeeperAutoConfigurationTest {
    /** Nobody listens there, and the store of a named cluster does not wait for it. */
    private static final String CONNECT = "handover.zookeeper.connect-string=127.0.0.1:1";

    @TempDir
    Path directory;

    private final ApplicationContextRunner plain =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class));
    private final ApplicationContextRunner connected = plain.withPropertyValues(CONNECT, "handover.cluster=orders");

    private ApplicationContextRunner complete() {
        return onDisk(connected);
    }

    private ApplicationContextRunner onDisk(ApplicationContextRunner application) {
        return application.withPropertyValues(
                "handover.node-id=a",
                "handover.data-directory=" + directory,
                "handover.transport.host=127.0.0.1",
                "handover.transport.port=0");
    }

    @Test
    void shouldDoNothingWithoutConnectString() {
        plain.withPropertyValues("handover.node-id=a").run(context -> assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(HandoverProperties.class)
                .doesNotHaveBean(ConfigurationStore.class)
                .doesNotHaveBean(Transport.class)
                .doesNotHaveBean(HaNode.class));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNotStartInTheClusterOfAnotherNamespace() throws Exception {
        try (EmbeddedZooKeeper server =
                        EmbeddedZooKeeper.builder().dataDirectory(directory).start();
                CuratorFramework client = CuratorFrameworkFactory.builder()
                        .connectString(server.connectString())
                        .zookeeperFactory(new QuietZooKeeperFactory())
                        .retryPolicy(new RetryOneTime(100))
                        .build()) {
            client.start();
            assertThat(client.blockUntilConnected(30, TimeUnit.SECONDS)).isTrue();
            ApplicationContextRunner shop = plain.withPropertyValues(
                    "handover.store=zookeeper", "spring.application.name=shop", "handover.transport.host=127.0.0.1");
            ApplicationContextRunner staging = in(shop, client, "staging");

            in(shop, client, "production").run(context -> assertThat(context).hasSingleBean(HaNode.class));

            staging.run(context -> assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("handover.cluster", "'/production'", "'/staging'"));
            staging.withPropertyValues("handover.cluster=shop-staging")
                    .run(context -> assertThat(context).hasSingleBean(HaNode.class));

            ApplicationContextRunner elects = plain.withPropertyValues(
                    "handover.store=zookeeper",
                    "handover.election.path=/jobs/billing",
                    "handover.election.candidate=a");
            in(elects, client, "production").run(context -> assertThat(context).hasBean("handoverElection"));
            in(elects, client, "staging").run(context -> assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContainingAll("handover.election.path", "'/production'", "'/staging'"));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNotStartInTheClusterOfAnotherApplication(@TempDir Path files) throws Exception {
        try (EmbeddedZooKeeper server =
                EmbeddedZooKeeper.builder().dataDirectory(files).start()) {
            ApplicationContextRunner named =
                    onDisk(plain).withPropertyValues("handover.zookeeper.connect-string=" + server.connectString());
            ApplicationContextRunner payroll = named.withPropertyValues("spring.application.name=payroll");

            named.withPropertyValues("spring.application.name=shop")
                    .run(context -> assertThat(context).hasSingleBean(HaNode.class));

            payroll.run(context -> assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("handover.cluster", "'shop'", "'payroll'"));
            payroll.withPropertyValues("handover.cluster=payroll")
                    .run(context -> assertThat(context).hasSingleBean(HaNode.class));
            named.withPropertyValues(
                            "spring.application.name=shop-green",
                            "handover.blue-green.service=shop",
                            "handover.blue-green.colour=green")
                    .run(context -> assertThat(context).hasSingleBean(HaNode.class));
        }
    }

    private static ApplicationContextRunner in(
            ApplicationContextRunner application, CuratorFramework client, String namespace) {
        return application.withInitializer(
                context -> context.getBeanFactory().registerSingleton("curator", client.usingNamespace(namespace)));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldConnectAsTheApplicationsCuratorClientDoes() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("own"))
                        .start();
                CuratorFramework client = CuratorFrameworkFactory.builder()
                        .connectString(server.connectString())
                        .authorization("digest", "orders:secret".getBytes(UTF_8))
                        .zookeeperFactory(new QuietZooKeeperFactory())
                        .retryPolicy(new RetryOneTime(100))
                        .build()) {
            client.start();
            plain.withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
                    .withPropertyValues(
                            "handover.store=zookeeper",
                            "handover.zookeeper.acl=auth::cdrwa",
                            "handover.election.path=/billing",
                            "handover.node-id=a",
                            "handover.data-directory=" + directory.resolve("node"),
                            "handover.transport.host=127.0.0.1",
                            "handover.transport.port=0")
                    .withBean(CuratorFramework.class, () -> client)
                    .withBean("orderBook", StateMachinesTest.OrderBook.class)
                    .run(context -> {
                        Memory.inSync(context.getBean(ReplicatedLog.class));
                        Await.until("it leads", context.getBean(LeaderElection.class)::isLeader);
                        for (String path : List.of("/handover", "/billing")) {
                            assertThat(client.getACL()
                                            .forPath(path)
                                            .get(0)
                                            .getId()
                                            .getId())
                                    .startsWith("orders:");
                        }
                    });
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNeedNothingElseWithTheEmbeddedZooKeeper() {
        plain.withPropertyValues(
                        "handover.zookeeper.embedded=true",
                        "handover.zookeeper.data-directory=" + directory.resolve("zookeeper"),
                        "handover.data-directory=" + directory.resolve("node"))
                .withBean("orderBook", StateMachinesTest.OrderBook.class)
                .run(context -> {
                    assertThat(context).hasNotFailed().hasSingleBean(EmbeddedZooKeeper.class);
                    Memory.inSync(context.getBean(ReplicatedLog.class));
                    assertThat(context.getBean(HaNode.class).id()).isEqualTo(NodeId.of("local"));
                });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldUseTheEmbeddedZooKeeperOfTheApplication() throws Exception {
        try (EmbeddedZooKeeper own = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("own"))
                .start()) {
            plain.withPropertyValues(
                            "handover.zookeeper.embedded=true", "handover.data-directory=" + directory.resolve("node"))
                    .withBean(EmbeddedZooKeeper.class, () -> own)
                    .run(context -> assertThat(context)
                            .hasNotFailed()
                            .hasSingleBean(EmbeddedZooKeeper.class)
                            .hasSingleBean(HaNode.class));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGiveAnElectionAndNoNodeWhereOnlyThatIsAskedFor() {
        plain.withPropertyValues(
                        "handover.zookeeper.embedded=true",
                        "handover.zookeeper.data-directory=" + directory.resolve("zookeeper"),
                        "handover.election.path=/jobs/billing",
                        "handover.election.candidate=me",
                        "handover.election.record-directory=" + directory.resolve("records"))
                .run(context -> {
                    assertThat(context).hasNotFailed().doesNotHaveBean(HaNode.class);
                    LeaderElection election = context.getBean(LeaderElection.class);
                    assertThat(election.candidate()).isEqualTo("me");
                    assertThat(election.failoverRecords())
                            .hasValueSatisfying(file -> assertThat(file).hasParentRaw(directory.resolve("records")));
                    Await.until("leads", () -> election.current() instanceof Leadership.Leading);
                    context.stop();
                    context.start();
                    Await.until("leads again", () -> election.current() instanceof Leadership.Leading);
                });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldUseTheElectionOfTheApplication() throws Exception {
        LeaderElection own =
                LeaderElection.builder("127.0.0.1:1", "/own").candidate("own").start();
        complete()
                .withPropertyValues("handover.election.path=/jobs/billing")
                .withBean(LeaderElection.class, () -> own)
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(HaNode.class)
                        .getBean(LeaderElection.class)
                        .isSameAs(own));
        assertThat(own.current()).isNotInstanceOf(Leadership.Leading.class);
    }

    @Test
    void shouldGiveNoElectionWithoutAPath() {
        complete().run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LeaderElection.class));
    }

    @Test
    void shouldGiveANodeThatListens() {
        complete().run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(ConfigurationStore.class)).isInstanceOf(ZooKeeperConfigurationStore.class);
            assertThat(context.getBean(Transport.class)).isInstanceOf(NettyTransport.class);
            HaNode node = context.getBean(HaNode.class);
            assertThat(node.id()).isEqualTo(NodeId.of("a"));
            assertThat(node.address().getPort()).isPositive();
        });
    }

    @Test
    void shouldUseTheStoreOfTheApplication() {
        complete().withUserConfiguration(Doubles.OwnStore.class).run(context -> assertThat(context)
                .hasSingleBean(HaNode.class)
                .getBean(ConfigurationStore.class)
                .isNotInstanceOf(ZooKeeperConfigurationStore.class)
                .isSameAs(context.getBean("ownStore")));
    }

    @Test
    void shouldUseTheTransportOfTheApplicationAndNeedNoAddressThen() {
        connected
                .withPropertyValues("handover.node-id=a", "handover.data-directory=" + directory)
                .withUserConfiguration(Doubles.OwnTransport.class)
                .run(context -> {
                    assertThat(context).hasNotFailed().hasSingleBean(Transport.class);
                    assertThat(context.getBean(HaNode.class).address())
                            .isEqualTo(context.getBean(Transport.class).address());
                });
    }

    @Test
    void shouldUseTheNodeOfTheApplicationAndMakeNothingForIt() {
        connected
                .withUserConfiguration(OwnNode.class)
                .withPropertyValues("test.directory=" + directory)
                .run(context -> {
                    assertThat(context)
                            .hasNotFailed()
                            .hasSingleBean(HaNode.class)
                            .hasBean("ownNode");
                    // made when asked for, and nobody does
                    assertThat(context.getBeanFactory().containsSingleton("handoverConfigurationStore"))
                            .isFalse();
                    assertThat(context.getBeanFactory().containsSingleton("handoverTransport"))
                            .isFalse();
                });
    }

    @Test
    void shouldOfferStoreAndTransportToANodeOfTheApplication() {
        complete().withUserConfiguration(NodeFromOffer.class).run(context -> assertThat(context)
                .hasNotFailed()
                .getBean(HaNode.class)
                .extracting(HaNode::id)
                .isEqualTo(NodeId.of("mine")));
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Doubles.OwnMemory.class)
    static class OwnNode {
        @Bean
        HaNode ownNode(InMemoryConfigurationStore memory, @Value("${test.directory}") Path directory) {
            return HaNode.builder(NodeId.of("own"))
                    .configurationStore(memory.connect())
                    .transport(NettyTransport.listen("127.0.0.1", 0))
                    .dataDirectory(directory)
                    .start();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class NodeFromOffer {
        @Bean
        HaNode mine(ConfigurationStore store, Transport transport, HandoverProperties properties) {
            return HaNode.builder(NodeId.of("mine"))
                    .configurationStore(store)
                    .transport(transport)
                    .dataDirectory(properties.requiredDataDirectory())
                    .maxCommandBytes(1024)
                    .start();
        }
    }
}
