package dev.handover.spring.internal.lifecycle;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.node.SharedResources;
import dev.handover.replication.transport.Transport;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Closes a transport or a configuration store in Spring's place, unless a node still uses it. A node needs both while
 * a job outlasts the context, and closes them itself afterwards.
 */
public final class NodeResources implements MergedBeanDefinitionPostProcessor, DestructionAwareBeanPostProcessor {
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
        String method = definition.getDestroyMethodName();
        boolean isClosed = method == null || method.equals(RootBeanDefinition.INFER_METHOD) || method.equals("close");
        if (isClosed && (Transport.class.isAssignableFrom(type) || ConfigurationStore.class.isAssignableFrom(type))) {
            definition.setDestroyMethodName("");
            names.add(name);
        }
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof Transport || bean instanceof ConfigurationStore;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (names.contains(name) && !SharedResources.of(Environment.SYSTEM).isUsed(bean)) {
            if (bean instanceof Transport transport) {
                transport.close();
            } else if (bean instanceof ConfigurationStore store) {
                store.close();
            }
        }
    }
}
