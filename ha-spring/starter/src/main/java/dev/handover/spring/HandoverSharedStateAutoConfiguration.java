package dev.handover.spring;

import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.lifecycle.LazySharedStateUsers;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.lifecycle.ReplicatedLogRegistrar;
import dev.handover.spring.internal.lifecycle.SharedGroup;
import dev.handover.spring.internal.lifecycle.TemporarySharedState;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.io.IOException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Provides a {@link SharedState}, unless the application defines its own:
 *
 * <pre>{@code
 * @Bean
 * SharedMap<String, Price> prices(SharedState shared) {
 *     return shared.map("prices", JacksonCodec.of(Price.class));
 * }
 * }</pre>
 *
 * <p>Its group, {@code shared}, is joined only if a bean needs it. That does not wait for other instances; the first
 * calls do, for up to a minute. In a test without any settings of Handover, the state is temporary.
 *
 * <p>A lazy bean or an {@code ObjectProvider} counts as a need. If the application only calls {@code getBean}, an
 * instance has no copy before that call. The state works until the beans that use it are destroyed. Return the
 * {@code Registration} of {@code onChange} from a {@code @Bean} method, so that it ends with the context.
 *
 * <p>The group counts for readiness, {@code health} and {@code health/in-sync}. It counts for {@code health/leader}
 * only if there is no other group. It has no leadership events and no observations.
 */
@AutoConfiguration(after = HandoverAutoConfiguration.class)
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
public final class HandoverSharedStateAutoConfiguration {
    private static final String STATE = "handoverSharedState";

    /** Called by Spring. */
    public HandoverSharedStateAutoConfiguration() {}

    /** The shared state on the application's node. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean({HandoverProperties.class, HaNode.class})
    @ConditionalOnMissingBean(SharedState.class)
    static class OnNode {
        @Bean(SharedGroup.BEAN)
        @Lazy
        SharedGroup handoverSharedGroup(
                HaNode node,
                HandoverProperties properties,
                LogObservations observations,
                NodeElections elections,
                ConfigurableListableBeanFactory beans) {
            if (ReplicatedLogRegistrar.defines(beans, SharedGroup.NAME) || !elections.reserveForSharedState()) {
                throw new InvalidPropertyException(
                        "handover.groups",
                        "the SharedState bean needs the group '" + SharedGroup.NAME
                                + "', which is that of a state machine or of a @LeaderOnly method",
                        "Declare a SharedState bean with another group: SharedState.join(node, \"shared-state\").");
            }
            return new SharedGroup(node, properties, observations);
        }

        @Bean(STATE)
        @Lazy
        SharedState handoverSharedState(SharedGroup group) {
            return group.state();
        }

        @Bean
        LazySharedStateUsers handoverLazySharedStateUsers(ConfigurableListableBeanFactory beans) {
            return new LazySharedStateUsers(beans, STATE);
        }
    }

    /** The shared state of a test that has no settings, because the application gets them from its environment. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(name = TestContextMark.BEAN)
    @ConditionalOnMissingBean({SharedState.class, HandoverProperties.class})
    static class Temporary {
        @Bean
        @Lazy
        TemporarySharedState handoverTemporaryNode() throws IOException {
            return new TemporarySharedState();
        }

        @Bean
        @Lazy
        SharedState handoverTemporarySharedState(TemporarySharedState node) {
            return node.join();
        }
    }
}
