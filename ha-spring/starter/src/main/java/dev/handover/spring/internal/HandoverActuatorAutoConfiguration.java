package dev.handover.spring.internal;

import dev.handover.metrics.HandoverMetrics;
import dev.handover.metrics.PartitionMetrics;
import dev.handover.ops.OpsModel;
import dev.handover.ops.OpsPage;
import dev.handover.replication.HaNode;
import dev.handover.spring.HandoverAutoConfiguration;
import dev.handover.spring.internal.actuator.Boot3HealthBeans;
import dev.handover.spring.internal.actuator.Boot4Health;
import dev.handover.spring.internal.actuator.GroupsHealth;
import dev.handover.spring.internal.actuator.GuardsRegistrar;
import dev.handover.spring.internal.actuator.HandoverEndpoint;
import dev.handover.spring.internal.actuator.LoadBalancerHealth;
import dev.handover.spring.internal.actuator.OperationsRegistrar;
import dev.handover.spring.internal.actuator.PageEvents;
import dev.handover.spring.internal.actuator.PartitionMeters;
import dev.handover.spring.internal.actuator.TrafficHealth;
import dev.handover.spring.internal.bluegreen.ReadinessGroup;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.observation.NodeObservations;
import dev.handover.spring.internal.observation.ObservedMeters;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.takeover.partition.Partitions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Provides metrics, health and the actuator endpoint {@code handover}, for operators and load balancers. Each part is
 * active only if its library is on the class path.
 *
 * <p>{@code health/leader} is not part of {@code health}. It counts elections only if there is no state machine.
 * {@code health/handover/voters} is UNKNOWN while most voters are missing. With {@code handover.election.path},
 * {@code health/handoverElection} is OUT_OF_SERVICE when ZooKeeper has not named a leader for 15 s.
 *
 * <p>The endpoint accepts these actions as a POST with JSON: {@code transfer}; {@code pause} (with the target
 * {@code 10m}, {@code 1h} or {@code 8h}) and {@code resume} of an election; and {@code switch}, {@code rehearse},
 * {@code abort}, {@code approve}, {@code back} and {@code keep} of a {@code BlueGreen} bean. With
 * {@code handover.operators.role}, the endpoint has a login of its own, and needs that role. Behind another login, it
 * is safe to exclude it from CSRF protection, because it accepts only JSON.
 *
 * <p>Jobs have the actions {@code run-job}, {@code pause-job} and {@code resume-job}. Circuit breakers have
 * {@code open-guard} and {@code disable-guard}, with a required target such as {@code 30m}, and {@code resume-guard}.
 * An action that only another instance can carry out is forwarded, if the endpoint is unrestricted there, too.
 *
 * <p>The steps of failovers, transfers and switches are events of their spans, and counters such as
 * {@code handover.leadership.transfer.proposed}. An observation that is open when the context closes gets the outcome
 * {@code closed}.
 */
@AutoConfiguration(
        after = HandoverAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration" // in 3.5
        })
@ConditionalOnBean({HandoverProperties.class, HaNode.class})
@ImportRuntimeHints(HandoverActuatorAutoConfiguration.Hints.class)
public final class HandoverActuatorAutoConfiguration {
    /** Adds the operations page, which is a resource, to native images. */
    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            hints.resources().registerPattern(OpsPage.RESOURCE.substring(1));
            ReadinessGroup.register(hints);
        }
    }

    /** Meters for Micrometer. The application's registries bind and close them. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        HandoverMetrics handoverMetrics(HaNode node) {
            return new HandoverMetrics(node);
        }

        @Bean
        @ConditionalOnMissingBean(PartitionMetrics.class)
        PartitionMeters handoverPartitionMeters(ObjectProvider<Partitions> partitions) {
            return new PartitionMeters(partitions);
        }

        @Bean
        ObservedMeters handoverObservedMeters(ObjectProvider<MeterRegistry> registries) {
            return new ObservedMeters(registries);
        }
    }

    /** Observations of failovers, transfers and blue-green switches. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(ObservationRegistry.class)
    static class Observations {
        @Bean
        NodeObservations handoverNodeObservations(HaNode node, ObservationRegistry registry) {
            return new NodeObservations(node, registry);
        }
    }

    /** The model whose data the health contributors and the endpoint show. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Endpoint.class)
    static class Model {
        @Bean
        @ConditionalOnMissingBean
        @Lazy(false)
        OpsModel handoverOpsModel(HaNode node, Environment environment) {
            OpsModel model = OpsModel.of(node);
            model.application(
                    environment.getProperty("spring.application.name", ""),
                    environment.getProperty("spring.application.version", ""));
            return model;
        }

        @Bean
        OperationsRegistrar handoverOperationsShown(OpsModel model, ListableBeanFactory beans) {
            return new OperationsRegistrar(model, beans);
        }

        @Bean
        GuardsRegistrar handoverGuardsShown(OpsModel model, ListableBeanFactory beans) {
            return new GuardsRegistrar(model, beans);
        }

        @Bean
        @ConditionalOnAvailableEndpoint(HandoverEndpoint.class)
        @Lazy(false) // it warns at the start
        HandoverEndpoint handoverEndpoint(
                OpsModel model,
                HandoverProperties properties,
                ObjectProvider<EndpointAccessResolver> resolver,
                ObjectProvider<PageEvents> events) {
            EndpointAccessResolver access = resolver.getIfAvailable(); // null without Spring Boot's own endpoints
            boolean acts = access != null
                    && access.accessFor(EndpointId.of("handover"), Access.READ_ONLY) == Access.UNRESTRICTED;
            return new HandoverEndpoint(model, acts, properties.operators().role(), events);
        }
    }

    /** Server-sent events for the page, if Spring MVC serves the endpoint. Otherwise the page polls. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Endpoint.class, SseEmitter.class})
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Events {
        @Bean
        PageEvents handoverPageEvents(OpsModel model) {
            return new PageEvents(model);
        }
    }

    /** Health contributors and health groups. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({HealthContributor.class, Endpoint.class})
    static class GroupHealth {
        @Bean
        @ConditionalOnEnabledHealthIndicator("handover")
        @ConditionalOnMissingBean(name = "handoverHealthContributor")
        CompositeHealthContributor handoverHealthContributor(HaNode node) {
            return Boot4Health.composite(new GroupsHealth(node));
        }

        @Bean
        @ConditionalOnEnabledHealthIndicator("handover")
        CompositeHealthContributor handoverLeaderHealthContributor(
                HaNode node, NodeElections elections, OpsModel model) {
            return Boot4Health.composite(LoadBalancerHealth.leader(node, elections, model));
        }

        @Bean
        @ConditionalOnEnabledHealthIndicator("handover")
        CompositeHealthContributor handoverInSyncHealthContributor(HaNode node, OpsModel model) {
            return Boot4Health.composite(LoadBalancerHealth.inSync(node, model));
        }

        @Bean
        @ConditionalOnEnabledHealthIndicator("handover")
        HealthIndicator handoverTrafficHealthIndicator(ListableBeanFactory beans) {
            return Boot4Health.indicator(new TrafficHealth(beans));
        }

        @Bean
        static HealthEndpointGroupsPostProcessor handoverLoadBalancerGroups() {
            return Boot4Health.loadBalancerGroups();
        }
    }

    /** The same for Spring Boot 3.5. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = Boot3HealthBeans.MARKER)
    @Import(Boot3HealthBeans.OfNode.class)
    static class Boot3GroupHealth {}
}
