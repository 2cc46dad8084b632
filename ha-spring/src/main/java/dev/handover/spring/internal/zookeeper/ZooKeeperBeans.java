package dev.handover.spring.internal.zookeeper;

import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.spring.ZooKeeperConnectionDetails;
import dev.handover.spring.internal.connection.NamedBundle;
import dev.handover.spring.internal.connection.TransportTls;
import dev.handover.spring.internal.connection.ZooKeeperConnector;
import dev.handover.spring.internal.lifecycle.EmbeddedSettings;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.lifecycle.RunningJobs;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.PropertyNames;
import dev.handover.spring.internal.properties.StoreSetting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** The beans that need ZooKeeper. {@code HandoverAutoConfiguration} imports them, so they have its conditions. */
@Configuration(value = "handoverZooKeeperBeans", proxyBeanMethods = false)
final class ZooKeeperBeans {
    private static final Duration EMBEDDED_START = Duration.ofSeconds(30);

    @Bean
    @ConditionalOnMissingBean({EmbeddedZooKeeper.class, ZooKeeperConnectionDetails.class})
    @ConditionalOnSetting(value = "handover.zookeeper.embedded", whenUnresolved = false)
    LocalZooKeeper handoverLocalZooKeeper(HandoverProperties properties, EmbeddedSettings settings)
            throws IOException, InterruptedException, TimeoutException {
        return LocalZooKeeper.open(
                settings.zooKeeperDirectory(), settings.zooKeeperPort(), properties.requiredNodeId(), EMBEDDED_START);
    }

    /** Returns the embedded ZooKeeper; null if another instance on this host runs it. */
    @Bean
    @ConditionalOnMissingBean({EmbeddedZooKeeper.class, ZooKeeperConnectionDetails.class})
    @ConditionalOnSetting(value = "handover.zookeeper.embedded", whenUnresolved = false)
    @Nullable
    EmbeddedZooKeeper handoverZooKeeper(LocalZooKeeper local) {
        return local.server();
    }

    @Bean
    @Lazy // created for the beans that connect to ZooKeeper, if a bundle is named
    ZooKeeperBundle handoverZooKeeperBundle(HandoverProperties properties, ObjectProvider<SslBundles> bundles)
            throws IOException {
        String name = String.valueOf(properties.zookeeper().ssl().bundle());
        return new ZooKeeperBundle(
                NamedBundle.of(HandoverProperties.ZookeeperSsl.KEY, name, bundles.getIfAvailable()),
                Duration.ofHours(1));
    }

    @Bean
    ZooKeeperConnector handoverZooKeeperConnector(
            HandoverProperties properties,
            ObjectProvider<ZooKeeperConnectionDetails> details,
            ObjectProvider<EmbeddedZooKeeper> embedded,
            ObjectProvider<LocalZooKeeper> local,
            ObjectProvider<CuratorFramework> clients,
            ObjectProvider<ZooKeeperBundle> bundle,
            ListableBeanFactory beans,
            Environment environment) {
        return () -> {
            ZooKeeperSource source =
                    new ZooKeeperSource(properties.zookeeper(), connectString(details, embedded, local), clients);
            ZooKeeperConfigurationStore.Builder builder = source.newStore();
            HandoverProperties.Zookeeper zookeeper = properties.zookeeper();
            // An application that builds its own node has had the default cluster.
            String ofApplication = beans.containsBean("handoverNode")
                    ? StoreSetting.applicationCluster(properties, environment)
                    : null;
            if (ofApplication != null) {
                builder.cluster(ofApplication).internals().isNamedByApplication = true;
            }
            Optional.ofNullable(properties.cluster()).ifPresent(builder::cluster);
            // Blue and green may have different names, and then name their service.
            builder.internals().application = Stream.of(
                            properties.blueGreen().service(), environment.getProperty("spring.application.name", ""))
                    .filter(Objects::nonNull)
                    .map(String::strip)
                    .toList();
            Optional.ofNullable(zookeeper.sessionTimeout()).ifPresent(builder::sessionTimeout);
            builder.access(source.access("/"
                    + Objects.requireNonNullElse(
                            properties.cluster(), Objects.requireNonNullElse(ofApplication, "handover"))));
            if (zookeeper.ssl().bundle() != null) {
                builder.tls(bundle.getObject().tls());
            }
            ZooKeeperConfigurationStore store = checked("handover.zookeeper.connect-string", builder::build);
            return properties.archive().rehearse() ? store : ZooKeeperSource.claimed(store); // it runs no node there
        };
    }

    @Bean
    static ElectionColours handoverElectionColours(
            ObjectProvider<InstanceColour> colour, ObjectProvider<RunningJobs> jobs) {
        return new ElectionColours(colour, jobs);
    }

    @Bean
    @Lazy // created when the application is ready
    @ConditionalOnSetting("handover.election.path")
    @ConditionalOnMissingBean
    LeaderElection handoverElection(
            HandoverProperties properties,
            EmbeddedSettings embeddedSettings,
            NodeElections elections,
            ObjectProvider<InstanceColour> colour,
            ObjectProvider<ZooKeeperConnectionDetails> details,
            ObjectProvider<EmbeddedZooKeeper> embedded,
            ObjectProvider<LocalZooKeeper> local,
            ObjectProvider<CuratorFramework> clients,
            ObjectProvider<ZooKeeperBundle> zooKeeperBundle,
            ObjectProvider<SslBundles> bundles)
            throws IOException {
        HandoverProperties.Election settings = properties.election();
        ZooKeeperSource source =
                new ZooKeeperSource(properties.zookeeper(), connectString(details, embedded, local), clients);
        LeaderElection.Builder builder =
                checked("handover.election.path", () -> source.newElection(String.valueOf(settings.path())));
        boolean observes = properties.archive().rehearse() || elections.declinesInZooKeeper(); // would run no job
        builder.observer(observes).eligible(colour.stream().noneMatch(InstanceColour::isUsed));
        InetSocketAddress address = observes ? null : embeddedSettings.fastTakeOverAddress();
        if (address != null) {
            String bundle = properties.ssl().bundle();
            checked(
                    "handover.election.fast-take-over",
                    () -> bundle == null
                            ? builder.fastTakeOver(address)
                            : builder.fastTakeOver(
                                    address, new TransportTls(bundle, bundles.getIfAvailable()).contexts()));
        }
        HandoverProperties.Zookeeper zookeeper = properties.zookeeper();
        Optional.ofNullable(zookeeper.sessionTimeout())
                .ifPresent(timeout ->
                        checked("handover.zookeeper.session-timeout", () -> builder.sessionTimeout(timeout)));
        if (zookeeper.ssl().bundle() != null) {
            builder.tls(zooKeeperBundle.getObject().tls());
        }
        builder.access(source.access(String.valueOf(settings.path())));
        Optional.ofNullable(observes ? null : settings.records()).ifPresent(builder::recordFailovers);
        Optional.ofNullable(properties.continuity().evidenceKey()).ifPresent(builder::evidenceKey);
        String candidate = settings.candidate();
        checked(
                "handover.election.candidate",
                () -> builder.candidate(
                        candidate != null
                                ? candidate
                                : properties.requiredNodeId().value()));
        return builder.priority(settings.priority()).zone(settings.zone()).start();
    }

    private static @Nullable String connectString(
            ObjectProvider<ZooKeeperConnectionDetails> details,
            ObjectProvider<EmbeddedZooKeeper> embedded,
            ObjectProvider<LocalZooKeeper> local) {
        ZooKeeperConnectionDetails given = details.getIfAvailable();
        if (given != null) {
            return given.connectString();
        }
        EmbeddedZooKeeper own = embedded.getIfAvailable();
        if (own != null) {
            return own.connectString();
        }
        LocalZooKeeper ofOther = local.getIfAvailable();
        return ofOther != null ? ofOther.connectString() : null;
    }

    private static <T> T checked(String key, Supplier<T> build) {
        return PropertyNames.checked(key, PropertyNames.NODE, build);
    }
}
