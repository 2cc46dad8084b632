package dev.handover.spring;

import dev.handover.guard.GuardMetrics;
import dev.handover.guard.GuardRegistry;
import dev.handover.spring.internal.guards.ApplicationResilience;
import dev.handover.spring.internal.guards.EndpointGroupRegistrar;
import dev.handover.spring.internal.guards.GuardBeanMeters;
import dev.handover.spring.internal.methods.AnnotationAdvice;
import dev.handover.spring.internal.methods.AsyncCallers;
import dev.handover.spring.internal.methods.GuardBeans;
import dev.handover.spring.internal.methods.GuardedInterceptor;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.GuardProperties;
import dev.handover.spring.internal.properties.LenientBindHandler;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/** Implements {@link Guarded}. Needs no node. */
@AutoConfiguration(before = HandoverMethodsAutoConfiguration.class)
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
@ImportRuntimeHints(HandoverGuardsAutoConfiguration.Hints.class)
public final class HandoverGuardsAutoConfiguration {
    /** Called by Spring. */
    public HandoverGuardsAutoConfiguration() {}

    /** The advice for guards. It runs inside that of {@link LeaderOnly}, which is applied later. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationAdvice handoverGuardedAdvice(ObjectProvider<GuardBeans> guards) {
        return AnnotationAdvice.behindCaches(
                Guarded.class, new GuardedInterceptor(guards::getObject), Ordered.LOWEST_PRECEDENCE - 1);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AsyncCallers handoverAsyncCallers() {
        return new AsyncCallers();
    }

    @Bean
    @ConditionalOnMissingBean
    GuardRegistry handoverGuardRegistry(ApplicationResilience application) {
        return application.newRegistry();
    }

    @Bean
    ApplicationResilience handoverApplicationResilience(ListableBeanFactory beans) {
        return new ApplicationResilience(beans);
    }

    @Bean
    static EndpointGroupRegistrar handoverEndpointGroups(Environment environment, BeanFactory beans) {
        return new EndpointGroupRegistrar(environment, beans);
    }

    @Bean
    GuardBeans handoverGuardBeans(ListableBeanFactory beans, GuardRegistry registry, Environment environment) {
        Map<String, GuardProperties> configured = Binder.get(environment)
                .bind(
                        GuardProperties.PREFIX,
                        Bindable.mapOf(String.class, GuardProperties.class),
                        new LenientBindHandler(
                                new NoUnboundElementsBindHandler(
                                        BindHandler.DEFAULT, new UnboundElementsSourceFilter()),
                                environment))
                .orElse(Map.of());
        return new GuardBeans(beans, registry, configured);
    }

    /**
     * Registers the guards' properties for native images. They are bound without a properties bean, because guards need
     * no node.
     */
    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            BindableRuntimeHintsRegistrar.forTypes(GuardProperties.class, EndpointGroupRegistrar.Listed.class)
                    .registerHints(hints);
        }
    }

    /** Resilience4j's meters, if the application has Micrometer. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {
                "io.micrometer.core.instrument.binder.MeterBinder",
                "io.github.resilience4j.core.functions.Either", // Resilience4j 1 lacks it, and has no guards
                "io.github.resilience4j.micrometer.tagged.TaggedCircuitBreakerMetrics"
            })
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        GuardMetrics handoverGuardMetrics(GuardRegistry registry) {
            return new GuardMetrics(registry);
        }

        @Bean
        GuardBeanMeters handoverGuardBeanMeters(ListableBeanFactory beans) {
            return new GuardBeanMeters(beans);
        }
    }
}
