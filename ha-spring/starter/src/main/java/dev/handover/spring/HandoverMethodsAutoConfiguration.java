package dev.handover.spring;

import dev.handover.spring.internal.actuator.Boot3HealthBeans;
import dev.handover.spring.internal.actuator.Boot4Health;
import dev.handover.spring.internal.actuator.ElectionHealth;
import dev.handover.spring.internal.consumers.Consumers;
import dev.handover.spring.internal.consumers.RegistryAdvice;
import dev.handover.spring.internal.fields.SpringField;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import dev.handover.spring.internal.lifecycle.TestDataSources;
import dev.handover.spring.internal.methods.AnnotationAdvice;
import dev.handover.spring.internal.methods.FencedInterceptor;
import dev.handover.spring.internal.methods.InterruptedTransactions;
import dev.handover.spring.internal.methods.JobMethods;
import dev.handover.spring.internal.methods.LeaderOnlyInterceptor;
import dev.handover.spring.internal.methods.LeaderOnlyMeters;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.MethodProtectionInitializer;
import dev.handover.spring.internal.methods.UnprotectedMethods;
import dev.handover.spring.internal.properties.PropertiesCheck;
import dev.handover.spring.internal.properties.ZooKeeperTypes;
import dev.handover.spring.internal.scheduling.LeaderOnlyScheduling;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Implements {@link LeaderOnly} and {@link Fenced}. From the outside to the inside, a call passes the leadership check,
 * all other advices (such as a transaction), the fence, and the method.
 *
 * <p>It is active in every application. With an election or a fence of its own, an application needs no node. In an
 * application without any leadership, the methods must not run.
 */
@AutoConfiguration(after = HandoverAutoConfiguration.class)
@Import(MethodProtectionInitializer.Registrar.class)
@ImportRuntimeHints(SpringField.Hints.class)
public final class HandoverMethodsAutoConfiguration {
    /** Called by Spring. */
    public HandoverMethodsAutoConfiguration() {}

    @Bean
    static PropertiesCheck handoverPropertiesCheck(Environment environment) {
        return new PropertiesCheck(environment);
    }

    @Bean
    static LeaderOnlyScheduling.Replacement handoverScheduling() {
        return new LeaderOnlyScheduling.Replacement();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationAdvice handoverLeaderOnlyAdvice(
            ObjectProvider<LeadershipSources> sources,
            ObjectProvider<JobMethods> methods,
            ObjectProvider<LeaderOnlyInterceptor.Counts> counts,
            ObjectProvider<InstanceColour> colour) {
        return AnnotationAdvice.outside(
                LeaderOnly.class,
                new LeaderOnlyInterceptor(once(sources), once(methods), once(counts), once(colour)),
                Ordered.LOWEST_PRECEDENCE);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationAdvice handoverFencedAdvice(ListableBeanFactory beans, Environment environment) {
        return AnnotationAdvice.inside(
                Fenced.class,
                new FencedInterceptor(beans, UnprotectedMethods.areAllowed(environment)),
                Ordered.LOWEST_PRECEDENCE);
    }

    @Bean
    @ConditionalOnBean(name = TestContextMark.BEAN)
    static TestDataSources handoverTestDataSources(ListableBeanFactory beans) {
        return new TestDataSources(beans);
    }

    /** Keeps the bean, because a closing context provides none. Takes no lock, because the context has its own. */
    private static <T> Supplier<T> once(ObjectProvider<T> provider) {
        AtomicReference<@Nullable T> known = new AtomicReference<>();
        return () -> Objects.requireNonNull(known.updateAndGet(bean -> bean == null ? provider.getObject() : bean));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static JobMethods handoverJobMethods() {
        return new JobMethods();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static InstanceColour handoverInstanceColour(ListableBeanFactory beans) {
        return new InstanceColour(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RegistryAdvice handoverRegistryAdvice(ObjectProvider<Consumers> consumers) {
        return new RegistryAdvice(once(consumers));
    }

    @Bean(Consumers.BEAN)
    Consumers handoverConsumers(ConfigurableListableBeanFactory beans, Environment environment, InstanceColour colour) {
        return new Consumers(beans, environment, colour);
    }

    @Bean
    @Lazy // created at the first call
    LeadershipSources handoverLeadershipSources(ListableBeanFactory beans, Environment environment) {
        return new LeadershipSources(beans, UnprotectedMethods.areAllowed(environment));
    }

    /** Keeps an interrupt from committing half a transaction. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.transaction.TransactionExecutionListener")
    static class Transactions {
        @Bean
        static InterruptedTransactions handoverInterruptedTransactions() {
            return new InterruptedTransactions();
        }
    }

    /** Counts in the application's registry, if it has one. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Counted {
        @Bean
        LeaderOnlyInterceptor.Counts handoverLeaderOnlyMeters(ObjectProvider<MeterRegistry> registry) {
            return new LeaderOnlyMeters(registry);
        }
    }

    /** The health of an election in ZooKeeper, which needs no node. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({HealthIndicator.class, Endpoint.class})
    @ConditionalOnBean(type = ZooKeeperTypes.ELECTION_NAME, name = NodeElections.IN_ZOOKEEPER)
    static class InZooKeeper {
        @Bean
        @ConditionalOnEnabledHealthIndicator("handover")
        HealthIndicator handoverElectionHealthIndicator(ConfigurableListableBeanFactory beans) {
            return Boot4Health.indicator(new ElectionHealth(beans));
        }
    }

    /** The same for Spring Boot 3.5. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = Boot3HealthBeans.MARKER)
    @ConditionalOnBean(type = ZooKeeperTypes.ELECTION_NAME, name = NodeElections.IN_ZOOKEEPER)
    @Import(Boot3HealthBeans.OfElection.class)
    static class Boot3InZooKeeper {}

    /** Counts nothing, because Micrometer is missing. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("io.micrometer.core.instrument.MeterRegistry")
    static class Uncounted {
        @Bean
        LeaderOnlyInterceptor.Counts handoverNoMeters() {
            return (name, method, ran) -> {};
        }
    }
}
