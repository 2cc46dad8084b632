package dev.handover.spring;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions.PeerCheck;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.replication.transport.Transport;
import dev.handover.spring.internal.connection.LiveVoters;
import dev.handover.spring.internal.connection.NodeDatabase;
import dev.handover.spring.internal.connection.TransportTls;
import dev.handover.spring.internal.connection.ZooKeeperConnector;
import dev.handover.spring.internal.lifecycle.ArchiveRehearsal;
import dev.handover.spring.internal.lifecycle.DestructionOrder;
import dev.handover.spring.internal.lifecycle.DisposableLiveness;
import dev.handover.spring.internal.lifecycle.EmbeddedSettings;
import dev.handover.spring.internal.lifecycle.GatedAvailability;
import dev.handover.spring.internal.lifecycle.HandoverLifecycle;
import dev.handover.spring.internal.lifecycle.ManagedLog;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.lifecycle.NodeResources;
import dev.handover.spring.internal.lifecycle.PartitionGroups;
import dev.handover.spring.internal.lifecycle.ReadinessGate;
import dev.handover.spring.internal.lifecycle.ReplicatedLogRegistrar;
import dev.handover.spring.internal.lifecycle.RunningJobs;
import dev.handover.spring.internal.lifecycle.ServletContextRelease;
import dev.handover.spring.internal.lifecycle.SharedGroup;
import dev.handover.spring.internal.lifecycle.SiteLiveness;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.ArchiveBeans;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.FixedSettings;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.LenientBindHandler;
import dev.handover.spring.internal.properties.NodePropertyMapper;
import dev.handover.spring.internal.properties.PropertyNames;
import dev.handover.spring.internal.properties.StoreSetting;
import dev.handover.spring.internal.properties.VoterSetting;
import dev.handover.spring.internal.properties.ZooKeeperSupport;
import dev.handover.spring.internal.properties.ZooKeeperTypes;
import io.micrometer.observation.ObservationRegistry;
import java.io.UncheckedIOException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Provides the application with a {@link HaNode}, and with a {@link dev.handover.replication.ReplicatedLog} for every
 * {@link StateMachine} bean:
 *
 * <pre>{@code
 * spring.application.name=orders
 * handover.store=database
 * }</pre>
 *
 * <pre>{@code
 * @Component
 * @HandoverGroup("orders")
 * class OrderBook implements StateMachine { ... }
 * }</pre>
 *
 * <p>This configuration is active if at least one of the following holds:
 *
 * <ul>
 * <li>{@code handover.store} is set; {@code database} uses the application's {@code DataSource}, see {@link
 *     HandoverDataSource};
 * <li>{@code handover.voters} is set; {@code self} is for development, and needs no other property;
 * <li>{@code handover.zookeeper.connect-string} is set;
 * <li>{@code handover.zookeeper.embedded=true} is set, which is for development;
 * <li>the application has a bean of type {@link ZooKeeperConnectionDetails}, {@link ConfigurationStore} or
 * {@code HaNode}.
 * </ul>
 *
 * <p>A ZooKeeper needs the dependency {@code dev.handover:ha-spring}.
 *
 * <p>Each bean backs off if the application defines its own. The node listens, and announces itself, when its bean is
 * created. Groups are joined when the application is ready, and their leadership is transferred before anything else
 * stops. The node is closed with the context, after the application's beans and executors, and before the beans that it
 * needs. It closes its store and transport, even if they are beans of the application.
 */
@AutoConfiguration(after = {ApplicationAvailabilityAutoConfiguration.class, SslAutoConfiguration.class})
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
@Conditional(HandoverAutoConfiguration.OnCoordination.class)
@EnableConfigurationProperties(HandoverProperties.class)
@Import(HandoverAutoConfiguration.WithZooKeeper.class)
@RegisterReflection( // a placeholder in a group's name defers the bean's definition until the application starts
        classes = ManagedLog.class,
        memberCategories = {MemberCategory.INVOKE_DECLARED_CONSTRUCTORS, MemberCategory.INVOKE_DECLARED_METHODS})
public final class HandoverAutoConfiguration {
    /** Called by Spring. */
    public HandoverAutoConfiguration() {}

    @Bean
    static ReplicatedLogRegistrar handoverReplicatedLogRegistrar(Environment environment) {
        return new ReplicatedLogRegistrar(environment);
    }

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor handoverSpellings(Environment environment) {
        return handler -> new LenientBindHandler(handler, environment);
    }

    @Bean
    EmbeddedSettings handoverEmbeddedSettings(
            HandoverProperties properties, ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans) {
        return new EmbeddedSettings(properties, environment, beans);
    }

    @Bean
    @Lazy // an application with its own HaNode may need no store, and then none must connect
    @ConditionalOnMissingBean
    ConfigurationStore handoverConfigurationStore(
            HandoverProperties properties, ObjectProvider<ZooKeeperConnector> zooKeeper) {
        if (properties.voters() != null) {
            throw new InvalidPropertyException(
                    VoterSetting.KEY,
                    "is set, so the nodes keep the configuration, and there is no ConfigurationStore for a bean",
                    "For records of the application, use HaNode.records(). Programs that run no node connect with"
                            + " VoterClient.");
        }
        if (properties.hasDatabase()) {
            throw new InvalidPropertyException(
                    StoreSetting.KEY,
                    "is database, so there is no ConfigurationStore for a bean",
                    "For records of the application, use HaNode.records().");
        }
        ZooKeeperConnector connector = zooKeeper.getIfAvailable();
        if (connector == null) {
            throw ZooKeeperSupport.missing(StoreSetting.KEY, "is zookeeper by default");
        }
        return connector.connect();
    }

    @Bean(NodeDatabase.BEAN)
    @Lazy // created for handover.store=database, which may be a placeholder during a build
    @DependsOnDatabaseInitialization // migrations may create the tables, and Flyway refuses a schema that is not empty
    NodeDatabase handoverDatabase(
            @HandoverDataSource ObjectProvider<DataSource> marked,
            ObjectProvider<DataSource> usual,
            ConfigurableListableBeanFactory beans) {
        beans.registerDependentBean(NodeDatabase.BEAN, "handoverNode"); // the node stops first
        return new NodeDatabase(marked, usual, beans);
    }

    @Bean
    @Lazy // for the same reason as the store
    @ConditionalOnMissingBean
    Transport handoverTransport(
            HandoverProperties properties, EmbeddedSettings settings, ObjectProvider<SslBundles> bundles) {
        HandoverProperties.Transport transport = properties.transport();
        NettyTransport.Builder builder =
                NodePropertyMapper.transport(transport, settings.transportHost(), settings.transportPort());
        String bundle = properties.ssl().bundle();
        if (bundle == null) {
            return checked("handover.transport.host", builder::build);
        }
        TransportTls tls = new TransportTls(bundle, bundles.getIfAvailable());
        PeerCheck check =
                properties.isDisposable() ? PeerCheck.SHARED : PeerCheck.NODE; // no certificate has a generated id
        builder.tls(tls.options(check));
        NettyTransport made = checked("handover.transport.host", builder::build);
        tls.renew(made, check);
        return made;
    }

    @Bean
    @Conditional(OnNodeWanted.class)
    @ConditionalOnMissingBean
    HaNode handoverNode(
            HandoverProperties properties,
            EmbeddedSettings settings,
            ObjectProvider<ConfigurationStore> store, // only with ZooKeeper, or a store of the application
            ObjectProvider<NodeDatabase> database,
            Environment environment,
            Transport transport,
            ObjectProvider<ArchiveStore> archiveStore) {
        if (properties.archive().rehearse()) {
            return Rehearsal.lonelyNode(properties.requiredNodeId());
        }
        HaNode.Builder builder = settings.isDisposable()
                ? NodePropertyMapper.disposable(properties)
                : HaNode.builder(properties.requiredNodeId()).dataDirectory(settings.nodeDirectory());
        builder.transport(transport);
        String voters = settings.voters();
        if (voters != null) {
            builder.voters(voters);
        } else if (settings.usesDatabase()) {
            builder.database(database.getObject().dataSource(), StoreSetting.cluster(properties, environment));
        } else {
            builder.configurationStore(store.getObject());
            Optional.ofNullable(StoreSetting.applicationCluster(properties, environment))
                    .ifPresent(builder::cluster);
        }
        NodePropertyMapper.apply(properties, builder);
        boolean isDefault = !ArchiveBeans.isAdjusted(properties.archive()) || settings.isTestWithoutDatabase();
        if (!isDefault || ArchiveBeans.isNamed(properties.archive(), archiveStore)) {
            archive(properties, archiveStore, database, environment).ifPresent(builder::archive);
        }
        try {
            HaNode node = checked("handover", builder::start);
            if (voters == null && settings.usesDatabase()) {
                database.getObject().keepUntil(node.internals().ended());
            }
            return node;
        } catch (UncheckedIOException e) {
            throw cannotStart(properties, e);
        }
    }

    /** Returns the archive that the application names, or else that of disposable instances. */
    private static Optional<ArchiveSettings> archive(
            HandoverProperties properties,
            ObjectProvider<ArchiveStore> stores,
            ObjectProvider<NodeDatabase> database,
            Environment environment) {
        if (!properties.isDisposable()
                || !properties.hasDatabase()
                || ArchiveBeans.isNamed(properties.archive(), stores)) {
            return ArchiveBeans.settings(properties.archive(), stores);
        }
        String cluster = StoreSetting.cluster(properties, environment);
        return Optional.of(ArchiveBeans.inDatabase(
                properties.archive(), () -> database.getObject().archive(cluster)));
    }

    private static InvalidPropertyException cannotStart(HandoverProperties properties, UncheckedIOException failure) {
        if (NestedExceptionUtils.getMostSpecificCause(failure) instanceof UnresolvedAddressException) {
            return new InvalidPropertyException(
                    "handover.transport.host",
                    "'" + properties.address().host() + "' is no address, and no name that can be resolved",
                    "Name an address of this host, for example 10.0.0.1.");
        }
        if (String.valueOf(failure.getMessage()).contains("temporary directory")) {
            return ManagedLog.unusableDirectory(true, failure);
        }
        if (String.valueOf(failure.getMessage()).contains("advertised-host")) {
            return new InvalidPropertyException(
                    "handover.transport.advertised-host", failure, "In Kubernetes, set it to the pod's status.podIP.");
        }
        if (String.valueOf(failure.getMessage()).contains(" cannot listen")) {
            return new InvalidPropertyException(
                    "handover.transport.port",
                    failure,
                    "Choose a free port, and in handover.transport.host an address of this host; or stop who has the port.");
        }
        return ManagedLog.unusableDirectory(properties.isDisposable(), failure);
    }

    /** The elections of {@link LeaderOnly} methods that need no group and no bean. */
    @Bean
    NodeElections handoverNodeElections(
            ObjectProvider<HaNode> node, HandoverProperties properties, LogObservations observations) {
        return new NodeElections(node, properties, observations);
    }

    @Bean
    static PartitionGroups handoverPartitionGroups(ListableBeanFactory beans) {
        return new PartitionGroups(beans);
    }

    @Bean
    LogObservations handoverLogObservations(
            ObjectProvider<ObservationRegistry> registry, HandoverProperties properties) {
        return new LogObservations(registry, properties.tracing().propagate());
    }

    @Bean
    HandoverLifecycle handoverLifecycle(
            ApplicationContext context,
            HandoverProperties properties,
            ObjectProvider<ManagedLog> logs,
            NodeElections elections,
            RunningJobs jobs,
            ObjectProvider<ArchiveRehearsal> rehearsal,
            PartitionGroups partitions,
            ConfigurableListableBeanFactory beans) {
        return new HandoverLifecycle(
                context,
                properties,
                () -> SharedGroup.after(partitions.and(elections.and(logs)), beans),
                beans.getBeanProvider(ZooKeeperTypes.ELECTION),
                jobs,
                rehearsal);
    }

    @Bean
    RunningJobs handoverRunningJobs() {
        return new RunningJobs();
    }

    @Bean
    static NodeResources handoverNodeResources() {
        return new NodeResources();
    }

    @Bean
    DestructionOrder handoverDestructionOrder(ConfigurableApplicationContext context) {
        return new DestructionOrder(context);
    }

    @Bean
    @Lazy // created for handover.archive.rehearse only
    ArchiveRehearsal handoverArchiveRehearsal(
            ApplicationContext context,
            HandoverProperties properties,
            ObjectProvider<ManagedLog> logs,
            ObjectProvider<ArchiveStore> stores,
            ObjectProvider<ConfigurationStore> store,
            ObjectProvider<LiveVoters> voters,
            PartitionGroups partitions,
            ObjectProvider<NodeDatabase> database,
            ConfigurableListableBeanFactory beans) {
        Environment environment = context.getEnvironment();
        return new ArchiveRehearsal(
                context,
                () -> SharedGroup.after(
                        partitions.withStateAnd(logs.orderedStream().toList()), beans),
                () -> archive(properties, stores, database, environment),
                () -> {
                    if (properties.hasDatabase()) {
                        return database.getObject().liveStore(StoreSetting.cluster(properties, environment));
                    }
                    return properties.voters() == null
                            ? store.getObject()
                            : voters.getObject().store();
                });
    }

    @Bean
    @Lazy // created for a rehearsal with handover.voters only
    LiveVoters handoverLiveVoters(HandoverProperties properties, ObjectProvider<SslBundles> bundles) {
        return new LiveVoters(properties, Objects.requireNonNull(properties.voterSetting()), bundles);
    }

    @Bean
    SiteLiveness handoverSiteLiveness(
            ApplicationContext context, ObjectProvider<HaNode> node, HandoverProperties properties) {
        return new SiteLiveness(context, node, properties);
    }

    @Bean
    DisposableLiveness handoverDisposableLiveness(ApplicationContext context, ObjectProvider<HaNode> node) {
        return new DisposableLiveness(context, node);
    }

    @Bean
    LeadershipPublisher handoverLeadershipPublisher(
            ApplicationContext context, ObjectProvider<ManagedLog> logs, NodeElections elections) {
        return new LeadershipPublisher(context, () -> elections.and(logs));
    }

    @Bean
    @Lazy(false)
    ServletContextRelease handoverServletContextRelease(ConfigurableEnvironment environment) {
        return new ServletContextRelease(environment);
    }

    @Bean
    @ConditionalOnBean(ApplicationAvailability.class)
    @ConditionalOnSetting(value = "handover.readiness", whenNotSet = true)
    ReadinessGate handoverReadinessGate(
            ApplicationContext context,
            ApplicationAvailability availability,
            PartitionGroups partitions,
            ObjectProvider<ManagedLog> logs,
            NodeElections elections,
            HandoverProperties properties,
            ConfigurableListableBeanFactory beans) {
        return new ReadinessGate(
                context,
                availability,
                () -> SharedGroup.after(partitions.withStateAnd(logs.stream().toList()), beans),
                () -> partitions.withoutStateAnd(elections.logs()),
                Boolean.TRUE.equals(properties.learner()));
    }

    @Bean
    @ConditionalOnBean(ApplicationAvailability.class)
    @ConditionalOnSetting(value = "handover.readiness", whenNotSet = true)
    static GatedAvailability.Replacement handoverGatedAvailability(ObjectProvider<ReadinessGate> gate) {
        return new GatedAvailability.Replacement(gate);
    }

    /** Calls a builder and reports a value that it rejects under the name of the property that set the value. */
    private static <T> T checked(String key, Supplier<T> build) {
        return PropertyNames.checked(key, PropertyNames.NODE, build);
    }

    /** Imports the beans that need ZooKeeper, if ha-spring is on the class path. */
    static final class WithZooKeeper implements ImportSelector {
        @Override
        public String[] selectImports(AnnotationMetadata importing) {
            ZooKeeperSupport support = ZooKeeperSupport.FOUND;
            return support == null
                    ? new String[0]
                    : new String[] {support.configuration().getName()};
        }
    }

    /** Matches if one of its nested conditions does. Which one that is may differ between the build and the start. */
    abstract static class OnAny extends AnyNestedCondition {
        OnAny() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return FixedSettings.anyOf(context, () -> super.getMatchOutcome(context, metadata));
        }
    }

    /** Matches if there is a place that stores the groups' configurations. */
    static final class OnCoordination extends OnAny {
        @ConditionalOnSetting(StoreSetting.KEY)
        static final class Store {}

        @Conditional(OnVoters.class)
        static final class Voters {}

        @Conditional(OnConnectString.class)
        static final class Connected {}

        @ConditionalOnSetting(value = "handover.zookeeper.embedded", whenUnresolved = false)
        static final class Embedded {}

        @ConditionalOnBean(ZooKeeperConnectionDetails.class)
        static final class Details {}

        @ConditionalOnBean(ConfigurationStore.class)
        static final class OwnStore {}

        @ConditionalOnBean(HaNode.class)
        static final class OwnNode {}
    }

    /** Matches if a property is set, as one text or as a list. An empty value is reported later. */
    abstract static class OnText extends SpringBootCondition {
        private final String key;

        OnText(String key) {
            this.key = key;
        }

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean set = FixedSettings.read(context, key, FixedSettings.Question.PRESENT, true);
            return new ConditionOutcome(set, key + (set ? " is set" : " is not set"));
        }
    }

    static final class OnVoters extends OnText {
        OnVoters() {
            super(VoterSetting.KEY);
        }
    }

    static final class OnConnectString extends OnText {
        OnConnectString() {
            super("handover.zookeeper.connect-string");
        }
    }

    /**
     * Matches unless the application uses only an election in ZooKeeper. Such an application has no state machine and
     * no directory for logs, so it needs no node.
     */
    static final class OnNodeWanted extends OnAny {
        @ConditionalOnBean(StateMachine.class)
        static final class StateMachines {}

        @ConditionalOnSetting("handover.data-directory")
        static final class Directory {}

        @ConditionalOnSetting(value = "handover.election.path", on = false)
        static final class NoElection {}
    }
}
