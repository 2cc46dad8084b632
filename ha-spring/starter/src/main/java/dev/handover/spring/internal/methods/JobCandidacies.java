package dev.handover.spring.internal.methods;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.lifecycle.NodeElections;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Keeps this instance from leading jobs that it does not schedule, as a web instance from the workers' jar. */
final class JobCandidacies {
    private static final Logger LOG = Loggers.of(JobCandidacies.class);

    private JobCandidacies() {}

    /** @param byName the {@code @LeaderOnly} methods by the name of their leadership */
    static void apply(ConfigurableListableBeanFactory beans, Map<String, List<Method>> byName) {
        NodeElections elections = byName.isEmpty() ? null : NodeElections.in(beans);
        boolean hasScheduler =
                beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false).length > 0;
        EmbeddedValueResolver values = new EmbeddedValueResolver(beans);
        beans.getBeanProvider(JobMethods.class)
                .ifAvailable(known -> known.declare(
                        byName.values().stream().flatMap(List::stream).toList()));
        if (!hasScheduler && elections != null) {
            byName.forEach((name, methods) -> methods.stream()
                    .filter(method -> !name.isEmpty() && !PartitionMethods.isPerPartition(method))
                    .filter(method -> !JobMethod.schedules(method).isEmpty())
                    .forEach(method -> elections.expectJob(name, JobMethod.label(method))));
        }
        List<String> declined = new ArrayList<>();
        byName.forEach((name, methods) -> {
            List<Scheduled> schedules = methods.stream()
                    .flatMap(method -> JobMethod.schedules(method).stream())
                    .toList();
            if (!schedules.isEmpty() && (!hasScheduler || schedules.stream().allMatch(one -> isOff(one, values)))) {
                declined.add(name);
                if (elections != null) {
                    elections.decline(name, hasUnscheduled(methods));
                }
            }
        });
        if (elections != null && !declined.isEmpty() && NodeElections.areInZooKeeper(beans)) {
            if (hasScheduler
                    || beans.containsSingleton(NodeElections.IN_ZOOKEEPER)
                    || byName.values().stream().anyMatch(JobCandidacies::hasUnscheduled)) {
                LOG.warn(
                        "This instance does not schedule the jobs of {}, and may lead handover.election.path for other"
                                + " work. They run nowhere meanwhile. If others schedule them, give those another path",
                        declined);
                return;
            }
            elections.declineInZooKeeper();
        }
        if (!declined.isEmpty()) {
            LOG.info(
                    "This instance leaves the jobs of {} to others, because {}. They run only if another instance"
                            + " schedules them",
                    declined,
                    hasScheduler ? "their schedules are switched off" : "it has no @EnableScheduling");
        }
    }

    private static boolean hasUnscheduled(List<Method> methods) {
        return methods.stream().anyMatch(method -> JobMethod.schedules(method).isEmpty());
    }

    private static boolean isOff(Scheduled schedule, EmbeddedValueResolver values) {
        return Scheduled.CRON_DISABLED.equals(values.resolveStringValue(schedule.cron()));
    }
}
