package dev.handover.spring.internal.scheduling;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordStore;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobPlan;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import dev.handover.spring.ZooKeeperConnectionDetails;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.ZooKeeperTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;

/** Finds the store for the records of jobs. */
final class JobRecords {
    private static final Logger LOG = Loggers.of(JobRecords.class);

    private JobRecords() {}

    static boolean isRehearsal(BeanFactory beans) {
        HandoverProperties properties =
                beans.getBeanProvider(HandoverProperties.class).getIfAvailable();
        return properties != null && properties.archive().rehearse();
    }

    /**
     * Returns the records of the node. An application with a node of its own and another store keeps them in that
     * store, where all releases have stored them.
     */
    private static RecordStore in(BeanFactory beans) {
        HaNode node = beans.getBeanProvider(HaNode.class).getIfUnique();
        return node != null
                        && (node.voterStatus().isPresent() || beans.containsBean("handoverNode") || !hasStore(beans))
                ? node.records()
                : beans.getBean(ConfigurationStore.class).records();
    }

    /** Returns null if the application has only a leadership of its own, or a store without records. */
    static @Nullable RecordStore of(BeanFactory beans, Job job, JobPlan plan) {
        if (plan.catchUp() != null) {
            return in(beans);
        }
        if (!plan.needsRecord() && beans.getBeanProvider(HaNode.class).getIfUnique() == null) {
            return null; // only operators would read it
        }
        try {
            return in(beans);
        } catch (NoSuchBeanDefinitionException | UnsupportedOperationException e) {
            Loggers.log(
                    LOG,
                    plan.needsRecord() ? Level.WARN : Level.DEBUG,
                    "{} has a schedule of its own on each instance, so a change of the"
                            + " leader can repeat or lose a run."
                            + " Give the application a configuration store with records (handover.store): {}",
                    job.name(),
                    e.getMessage());
            return null;
        }
    }

    /** Returns whether the application has a store as a bean, or the settings that the starter's bean needs. */
    private static boolean hasStore(BeanFactory beans) {
        HandoverProperties properties =
                beans.getBeanProvider(HandoverProperties.class).getIfAvailable();
        if (properties == null || !beans.containsBean("handoverConfigurationStore")) {
            return beans.getBeanProvider(ConfigurationStore.class).getIfAvailable() != null;
        }
        return properties.zookeeper().embedded()
                || properties.zookeeper().connectString() != null
                || beans.getBeanProvider(ZooKeeperConnectionDetails.class).getIfAvailable() != null
                || beans.getBeanProvider(ZooKeeperTypes.EMBEDDED).getIfAvailable() != null;
    }
}
