package dev.handover.spring;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.transport.Transport;
import dev.handover.spring.internal.lifecycle.SharedGroup;
import dev.handover.spring.internal.lifecycle.TestDataSources;
import dev.handover.spring.internal.properties.StoreSetting;
import dev.handover.spring.internal.properties.VoterSetting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Adds the cluster of a {@link HandoverTest} to its context before the auto-configuration looks for existing beans. */
final class HandoverTestCustomizers implements ContextCustomizerFactory {
    /** A placeholder with an empty default, which hides the application's value. */
    private static final String NOT_SET = "${handover-test.not-set:}";

    HandoverTestCustomizers() {}

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        HandoverTest test = TestContextAnnotationUtils.findMergedAnnotation(testClass, HandoverTest.class);
        return test == null ? null : new Customizer(test.peers());
    }

    /** Passes the group of the shared state to the cluster when its lazy bean is created. */
    private record Sharing(HandoverCluster cluster) implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof SharedGroup group) {
                cluster.share(group);
            }
            return bean;
        }
    }

    /** Adds a cluster to a context. Tests with equal customizers share a context. */
    private record Customizer(int peers) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            if (!(context instanceof GenericApplicationContext beans)) {
                throw new IllegalStateException("@HandoverTest needs a GenericApplicationContext, not " + context);
            }
            HandoverCluster cluster = new HandoverCluster(peers, beans);
            Map<String, Object> properties = new HashMap<>(Map.of(
                    "handover.enabled",
                    true,
                    "handover.node-id",
                    HandoverCluster.APPLICATION,
                    "handover.data-directory",
                    cluster.directory(HandoverCluster.APPLICATION),
                    "handover.zookeeper.embedded",
                    false));
            String voters = cluster.voters();
            if (voters != null) {
                properties.put(VoterSetting.KEY, voters);
                properties.put(StoreSetting.KEY, "voters"); // in place of a database, which a test could not cut off
                properties.put("handover.store-lease", NOT_SET);
                properties.put("handover.write-through", false);
                properties.put("handover.write-through-groups", "");
                properties.put("handover.quick-restart", false);
                properties.put("handover.temporary-directory", NOT_SET);
            }
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("handover-test", properties));
            beans.registerBean(TestDataSources.CLUSTER_BEAN, HandoverCluster.class, () -> cluster);
            beans.getBeanFactory().addBeanPostProcessor(new Sharing(cluster));
            BeanDefinitionCustomizer afterCluster = definition -> definition.setDependsOn(TestDataSources.CLUSTER_BEAN);
            if (voters == null) {
                beans.registerBean(
                        "handoverTestStore",
                        ConfigurationStore.class,
                        () -> cluster.connect(HandoverCluster.APPLICATION),
                        afterCluster);
            }
            beans.registerBean(
                    "handoverTestTransport",
                    Transport.class,
                    () -> cluster.transport(HandoverCluster.APPLICATION),
                    afterCluster);
        }
    }
}
