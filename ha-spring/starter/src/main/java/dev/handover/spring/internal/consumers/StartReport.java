package dev.handover.spring.internal.consumers;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.methods.Caller;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.Protection;
import dev.handover.spring.internal.methods.ScheduledProcessor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Logs once, at the start, which work Handover does not control. */
final class StartReport {
    private static final Logger LOG = Loggers.of(StartReport.class);
    private static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";
    private static final String QUARTZ = "org.quartz.Scheduler";
    /** Types of beans that fetch messages by themselves. */
    private static final List<String> POLLERS = List.of(
            "org.springframework.integration.endpoint.SourcePollingChannelAdapter",
            "org.springframework.kafka.config.StreamsBuilderFactoryBean");

    private final ConfigurableListableBeanFactory beans;
    private final List<ContainerGate> gates;

    StartReport(ConfigurableListableBeanFactory beans, List<ContainerGate> gates) {
        this.beans = beans;
        this.gates = gates;
    }

    void warnOfUncontrolled(List<Protection.On> leaderOnly) {
        for (Protection.On on : leaderOnly) {
            Method method = on.method();
            if (Caller.of(method) != Caller.BROKER
                    || beans.getBean(LeadershipSources.class).runsEverywhere()) {
                continue;
            }
            if (listenersOf(method).noneMatch(listener -> listener.leadership() != null)) {
                LOG.warn(
                        "{} is a @LeaderOnly listener whose container Handover cannot run on the leader alone. Calls on"
                                + " other instances throw a NotLeaderException, and the broker may drop those messages. Start and"
                                + " stop the consumer at each LeadershipEvent instead",
                        on.label());
            } else if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                    || AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)) {
                LOG.warn(
                        "{} is a @LeaderOnly listener with @Async or @Scheduled. A message that waits for its turn"
                                + " fails when the leadership ends. Remove that annotation from the listener",
                        on.label());
            }
        }
    }

    private Stream<Listener> listenersOf(Method method) {
        return gates.stream().map(ContainerGate::listener).filter(listener -> listener.methods()
                .contains(method));
    }

    void nameWorkOfBothColours(Set<String> exempt, List<Listener> exempted, Set<String> unheldBindings) {
        List<String> following = gates.stream()
                .filter(ContainerGate::followsColour)
                .map(gate -> gate.listener().name())
                .sorted()
                .toList();
        if (!following.isEmpty()) {
            LOG.info(
                    "These listeners run only while this colour is live: {}. If every instance needs one, add it to {}",
                    following,
                    Listener.EXEMPT);
        }
        Set<String> consumers = new TreeSet<>(unheldBindings);
        POLLERS.forEach(type -> consumers.addAll(beansOf(type)));
        Set<String> everywhere = new TreeSet<>(beansOf(QUARTZ));
        exempted.forEach(listener -> everywhere.add(listener.name()));
        boolean schedules = beans.containsBean(ScheduledProcessor.BEAN);
        applicationMethods()
                .filter(method -> (schedules && isUnlockedSchedule(method)) || Caller.of(method) == Caller.BROKER)
                .filter(method -> !AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class))
                .filter(method -> listenersOf(method).findAny().isEmpty())
                .filter(method -> exempted.stream()
                        .noneMatch(listener -> listener.methods().contains(method)))
                .forEach(method ->
                        (Caller.of(method) == Caller.BROKER ? consumers : everywhere).add(Listener.label(method)));
        exempt.stream().filter(consumers::remove).forEach(everywhere::add);
        List<String> unknown =
                exempt.stream().filter(name -> !everywhere.contains(name)).toList();
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "{} names {}, but there is no such listener so far. Use one of {}",
                    Listener.EXEMPT,
                    unknown,
                    following);
        }
        if (!everywhere.isEmpty()) {
            LOG.info(
                    "This work runs on both colours, also on a version that is untried or rejected: {}. To keep it on"
                            + " the live colour, use @LeaderOnly on a job, or BlueGreen.whileLive",
                    everywhere);
        }
        if (!consumers.isEmpty()) {
            LOG.warn(
                    "Handover cannot hold these consumers back, so they take messages on both colours, also on a"
                            + " version that is untried or rejected: {}. Start them in BlueGreen.whileLive, or give a"
                            + " binding a group. If every instance needs one, add it to {}",
                    consumers,
                    Listener.EXEMPT);
        }
    }

    private Stream<Method> applicationMethods() {
        return Arrays.stream(beans.getSingletonNames())
                .map(beans::getSingleton)
                .filter(Objects::nonNull)
                .map(AopProxyUtils::ultimateTargetClass)
                .distinct()
                .filter(type -> !type.getName().matches("(java|org\\.springframework)\\..*"))
                .flatMap(StartReport::methodsOf);
    }

    private static Stream<Method> methodsOf(Class<?> type) {
        try {
            return Arrays.stream(ReflectionUtils.getUniqueDeclaredMethods(
                    ClassUtils.getUserClass(type), ReflectionUtils.USER_DECLARED_METHODS));
        } catch (IllegalStateException e) {
            LOG.debug("{} refers to a missing class, so Spring finds no annotated method in it either", type, e);
            return Stream.empty();
        }
    }

    private boolean isUnlockedSchedule(Method method) {
        return !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
                        .isEmpty()
                && !(AnnotatedElementUtils.isAnnotated(method, SCHEDULER_LOCK)
                        && beans.containsBean("handoverLockProvider"));
    }

    private List<String> beansOf(String type) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(type, loader)
                ? Stream.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), false, false))
                        .map(BeanFactoryUtils::transformedBeanName)
                        .toList()
                : List.of();
    }
}
