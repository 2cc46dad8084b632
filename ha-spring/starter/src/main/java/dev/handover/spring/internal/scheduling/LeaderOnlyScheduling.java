package dev.handover.spring.internal.scheduling;

import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.Schedule;
import dev.handover.spring.CatchUp;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.ScheduledRun;
import dev.handover.spring.internal.methods.CatchUpRule;
import dev.handover.spring.internal.methods.JobMethod;
import dev.handover.spring.internal.methods.JobMethods;
import dev.handover.spring.internal.methods.LeadershipArguments;
import dev.handover.spring.internal.methods.ScheduledCall;
import dev.handover.spring.internal.methods.ScheduledProcessor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Spring's own processor of {@code @Scheduled}, extended for {@link LeaderOnly} methods. These may have the leadership
 * as a parameter. Each of their schedules becomes a {@link JobTask}.
 */
public final class LeaderOnlyScheduling extends ScheduledAnnotationBeanPostProcessor {
    private final JobRegistrar registrar;
    private final Map<String, JobTask> tasks = new ConcurrentHashMap<>();
    private final ThreadLocal<@Nullable String> beanName = new ThreadLocal<>();
    private volatile @Nullable JobMethods methods;
    private volatile boolean isStopping;
    private @Nullable BeanFactory beans;
    private @Nullable StringValueResolver resolver;

    LeaderOnlyScheduling() {
        this(new JobRegistrar());
    }

    private LeaderOnlyScheduling(JobRegistrar registrar) {
        super(registrar);
        this.registrar = registrar;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        super.setBeanFactory(factory);
        beans = factory;
    }

    @Override
    public void setEmbeddedValueResolver(StringValueResolver values) {
        super.setEmbeddedValueResolver(values);
        resolver = values;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        String outer = beanName.get();
        beanName.set(name);
        try {
            return super.postProcessAfterInitialization(bean, name);
        } finally {
            beanName.set(outer);
        }
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        CatchUp annotation = CatchUpRule.on(method);
        if (annotation == null) {
            CatchUpRule.checkTakesNoRun(method);
        }
        CatchUpRule rule = annotation == null ? null : rule(method, annotation);
        if (!AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)) {
            super.processScheduled(scheduled, method, bean);
        } else if (annotation == null || rule != null) {
            BeanFactory factory = Objects.requireNonNull(beans);
            String name = String.valueOf(beanName.get());
            JobMethods known = factory.getBean(JobMethods.class);
            methods = known;
            JobMethod job = known.schedule(bean, name, method);
            Scheduled parsed = rule == null ? scheduled : withoutZone(scheduled);
            registrar.process(
                    task -> add(name + "." + method.getName(), key -> {
                        Function<ZoneId, Schedule> schedule =
                                rule != null ? zone -> rule.schedule() : schedule(task, scheduled);
                        return new JobTask(
                                new JobTask.Definition(job, key, schedule, rule, scheduled.scheduler()),
                                task,
                                factory,
                                () -> isStopping);
                    }),
                    () -> super.processScheduled(parsed, method, bean));
        }
    }

    /** {@link CatchUp} accepts zones that Spring does not, such as {@code +01:00}. */
    private static Scheduled withoutZone(Scheduled schedule) {
        return AnnotationUtils.synthesizeAnnotation(Map.of("cron", schedule.cron()), Scheduled.class, null);
    }

    /** Adds a task under a free key, because a method can have several schedules. */
    private synchronized JobTask add(String name, Function<String, JobTask> factory) {
        String key = name;
        for (int i = 2; tasks.containsKey(key); i++) {
            key = name + "." + i;
        }
        JobTask task = factory.apply(key);
        tasks.put(key, task);
        task.whenComplete((nothing, cancellation) -> tasks.values().remove(task));
        return task;
    }

    private @Nullable Function<ZoneId, Schedule> schedule(Task task, Scheduled scheduled) {
        if (task instanceof CronTask cron) {
            String name = resolver == null ? scheduled.zone() : resolver.resolveStringValue(scheduled.zone());
            ZoneId named = name == null || name.isBlank()
                    ? null
                    : StringUtils.parseTimeZoneString(name).toZoneId();
            return zone -> CatchUpRule.cron(
                    cron.getExpression(),
                    Objects.requireNonNullElse(named, zone).getId());
        }
        if (task instanceof IntervalTask repeated) {
            Interval interval = new Interval(
                    repeated.getIntervalDuration(), repeated.getInitialDelayDuration(), task instanceof FixedRateTask);
            return interval.neverRepeats() ? null : zone -> interval;
        }
        return null;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        super.postProcessBeforeDestruction(bean, name);
        JobMethods known = methods;
        if (known != null) {
            known.remove(bean);
        }
    }

    /** Cancels the next checks at a stop, because a scheduler that awaits its tasks would wait for them. */
    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        boolean isOwn = (event instanceof ContextClosedEvent || event instanceof ContextRefreshedEvent)
                && event.getApplicationContext().getAutowireCapableBeanFactory() == beans;
        if (isOwn && event instanceof ContextClosedEvent) {
            isStopping = true;
            tasks.values().forEach(task -> task.cancel(false));
        }
        super.onApplicationEvent(event);
        if (isOwn
                && event instanceof ContextRefreshedEvent
                && !registrar.getScheduledTasks().isEmpty()) {
            // The registrar lists only the tasks without an annotation.
            event.getApplicationContext().getBean(JobMethods.class).warnOfConfiguredTasks();
        }
    }

    private @Nullable CatchUpRule rule(Method method, CatchUp annotation) {
        StringValueResolver values = resolver;
        return CatchUpRule.of(
                method, annotation, text -> values == null || text == null ? text : values.resolveStringValue(text));
    }

    @Override
    protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
        boolean ours = method.getParameterCount() > 0
                && LeadershipArguments.only(method)
                && AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class);
        if (!ours) {
            return super.createRunnable(target, method, qualifier);
        }
        Method invocable = AopUtils.selectInvocableMethod(method, target.getClass());
        return new ProxyCall(target, invocable, method, qualifier, registrar);
    }

    /** Calls the bean's proxy, which fills in the arguments. */
    private record ProxyCall(
            Object target,
            Method invocable,
            Method method,
            @Nullable String qualifier,
            ScheduledTaskRegistrar registrar)
            implements SchedulingAwareRunnable {
        @Override
        public @Nullable String getQualifier() {
            return qualifier;
        }

        @Override
        public void run() {
            try {
                ScheduledCall scheduled = ScheduledCall.current();
                call(scheduled == null ? null : scheduled.run());
            } catch (Throwable e) {
                ReflectionUtils.rethrowRuntimeException(e);
            }
        }

        /** Calls the method in the observation of Spring's own tasks, and throws its exceptions unchanged. */
        private void call(@Nullable ScheduledRun run) throws Throwable {
            ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(target, method);
            Observation observation = ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION.observation(
                    null,
                    new DefaultScheduledTaskObservationConvention(),
                    () -> context,
                    Objects.requireNonNullElse(registrar.getObservationRegistry(), ObservationRegistry.NOOP));
            observation.observeChecked(() -> {
                invoke(run);
                context.setComplete(true);
            });
        }

        private void invoke(@Nullable ScheduledRun run) throws Throwable {
            try {
                ReflectionUtils.makeAccessible(invocable);
                invocable.invoke(target, LeadershipArguments.placeholders(method, run));
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            } catch (IllegalAccessException e) {
                throw new UndeclaredThrowableException(e);
            }
        }

        @Override
        public String toString() {
            return method.getDeclaringClass().getName() + "." + method.getName(); // as in Spring's own
        }
    }

    /** Replaces Spring's own processor if scheduling is enabled. */
    public static final class Replacement implements BeanDefinitionRegistryPostProcessor {
        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
            String name = ScheduledProcessor.BEAN;
            if (registry.containsBeanDefinition(name)
                    && registry instanceof ConfigurableListableBeanFactory beans
                    && beans.getType(name, false) == ScheduledAnnotationBeanPostProcessor.class) {
                registry.removeBeanDefinition(name);
                RootBeanDefinition own = new RootBeanDefinition(LeaderOnlyScheduling.class);
                own.setRole(RootBeanDefinition.ROLE_INFRASTRUCTURE);
                registry.registerBeanDefinition(name, own);
            }
        }
    }
}
