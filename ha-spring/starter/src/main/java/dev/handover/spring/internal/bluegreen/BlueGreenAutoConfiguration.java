package dev.handover.spring.internal.bluegreen;

import dev.handover.replication.HaNode;
import dev.handover.spring.internal.lifecycle.HandoverLifecycle;
import dev.handover.spring.internal.properties.BlueGreenProperties;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchAnalysis;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Provides a {@link BlueGreen} if {@code handover.blue-green.colour} is set. It uses the application's beans of the
 * types {@code BlueGreenHooks}, {@link SwitchAnalysis} and {@code Function<String, SwitchPlan>}.
 */
@AutoConfiguration(afterName = "dev.handover.spring.HandoverAutoConfiguration")
@ConditionalOnSetting("handover.blue-green.colour")
@ConditionalOnBean({HandoverProperties.class, HaNode.class})
public final class BlueGreenAutoConfiguration {
    /** Starts the hooks, which are no bean, so that those of the application stay unambiguous. */
    record Start(ApplicationHooks hooks) implements ApplicationListener<HandoverLifecycle.Joined>, AutoCloseable {
        @Override
        public void close() {
            hooks.close();
        }

        @Override
        public void onApplicationEvent(HandoverLifecycle.Joined event) {
            hooks.start();
        }
    }

    @Bean
    @ConditionalOnMissingBean
    TrafficMonitor handoverTrafficMonitor() {
        return new TrafficMonitor();
    }

    @Bean
    Traffic handoverTraffic(TrafficMonitor monitor, HandoverProperties properties) {
        return new Traffic(monitor, properties.blueGreen().balancerDelay(), System::nanoTime);
    }

    @Bean
    Start handoverBlueGreenStart(ListableBeanFactory beans, Traffic traffic) {
        return new Start(new ApplicationHooks(beans, traffic));
    }

    @Bean
    @ConditionalOnSetting(value = "handover.archive.rehearse", on = false, whenUnresolved = false)
    @Lazy(false) // jobs must not begin before the colour is known
    BlueGreen handoverBlueGreen(
            HaNode node,
            HandoverProperties properties,
            Environment environment,
            TrafficMonitor monitor,
            Traffic traffic,
            Start start,
            ObjectProvider<SwitchAnalysis> analysis,
            ObjectProvider<Function<String, SwitchPlan>> plans) {
        BlueGreenProperties settings = properties.blueGreen();
        String application = properties.cluster() != null
                ? properties.cluster()
                : environment.getProperty("spring.application.name");
        String release = environment.getProperty("spring.application.version", "unknown");
        BlueGreen.Builder builder = BlueGreen.builder(node, required("service", settings.service(), application))
                .colour(required("colour", settings.colour(), null))
                .version(required("version", settings.version(), release))
                .traffic(monitor)
                .balancerDelay(settings.balancerDelay())
                .hooks(start.hooks())
                .latencySlack(settings.latencySlack())
                .plans(plans.getIfAvailable(() -> settings::plan));
        Optional.ofNullable(settings.takeOver()).ifPresent(builder::takeOver);
        analysis.ifAvailable(builder::analysis);
        Optional.ofNullable(settings.minRequests()).ifPresent(builder::minRequests);
        Optional.ofNullable(settings.buildId()).ifPresent(builder::buildId);
        Optional.ofNullable(settings.ignoredSignals())
                .ifPresent(names -> builder.ignoreSignals(names.toArray(String[]::new)));
        Optional.ofNullable(settings.initiallyLive()).ifPresent(builder::initiallyLive);
        Optional.ofNullable(settings.autoSwitchInstances()).ifPresent(builder::autoSwitch);
        BlueGreen service = builder.start();
        service.onStatus(status -> traffic.live(service.isLive()));
        return service;
    }

    private static String required(String key, @Nullable String value, @Nullable String usual) {
        String name = value != null ? value : BlueGreenProperties.name(key, usual);
        if (name == null) {
            throw new InvalidPropertyException(
                    BlueGreenProperties.PREFIX + key,
                    "is not set, and the application has no default for it",
                    "Set it to the " + key + " of this instance.");
        }
        return name;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlet {
        @Bean
        ServletTraffic handoverServletTraffic(Traffic traffic, Environment environment) {
            return new ServletTraffic(traffic, new ProbePaths(environment));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {
        @Bean
        ReactiveTraffic handoverReactiveTraffic(Traffic traffic, Environment environment) {
            return new ReactiveTraffic(
                    traffic,
                    new ProbePaths(environment),
                    environment.getProperty("server.http2.enabled", Boolean.class, false));
        }
    }
}
