package dev.handover.spring.internal;

import dev.handover.continuity.Continuity;
import dev.handover.continuity.Dependencies;
import dev.handover.replication.HaNode;
import dev.handover.spring.HandoverAutoConfiguration;
import dev.handover.spring.HandoverMethodsAutoConfiguration;
import dev.handover.spring.internal.actuator.DependencyDiscovery;
import dev.handover.spring.internal.actuator.SwitchesRegistrar;
import dev.handover.spring.internal.lifecycle.ReadinessGate;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides the {@link Dependencies} of the application, and lets its readiness follow them. Needs no node. */
@AutoConfiguration(
        after = {
            HandoverAutoConfiguration.class,
            HandoverMethodsAutoConfiguration.class,
            ApplicationAvailabilityAutoConfiguration.class
        })
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
public final class HandoverDependenciesAutoConfiguration {
    @Bean
    Dependencies handoverDependencies(ObjectProvider<HaNode> nodes) {
        HaNode node = nodes.getIfUnique();
        Continuity continuity = node == null ? null : node.continuity(); // null from a mock
        return continuity == null ? Dependencies.withoutNode("application") : continuity.dependencies();
    }

    @Bean
    DependencyDiscovery handoverDependenciesFound(Dependencies dependencies, ConfigurableListableBeanFactory beans) {
        return new DependencyDiscovery(dependencies, beans);
    }

    @Bean
    SwitchesRegistrar handoverBreakerSwitches(ObjectProvider<HaNode> nodes, ConfigurableListableBeanFactory beans) {
        return new SwitchesRegistrar(nodes.getIfUnique(), beans);
    }

    /** The readiness of an application that has only guards and fences. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(ApplicationAvailability.class)
    @ConditionalOnMissingBean(ReadinessGate.class)
    @ConditionalOnSetting(value = "handover.readiness", whenNotSet = true)
    static class WithoutGroups {
        @Bean
        ReadinessGate handoverReadinessGate(ApplicationContext context, ApplicationAvailability availability) {
            return new ReadinessGate(context, availability, List::of, List::of, false);
        }
    }
}
