package dev.handover.spring.internal.methods;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.EmbeddedValueResolverAware;
import org.springframework.util.StringValueResolver;

/** The {@code @LeaderOnly} methods of the application. Any thread. */
public final class JobMethods implements EmbeddedValueResolverAware {
    private static final Logger LOG = Loggers.of(JobMethods.class);

    static final String OWN_SCHEDULES =
            "Each instance then has a schedule of its own, so deployments can repeat, lose or starve runs. Put"
                    + " @Scheduled on the method (it takes placeholders and expressions), or schedule the work with"
                    + " Jobs.recurring(node, name)";

    /** A method of one object, or of all objects of a class. */
    private static final class Key {
        private final Object owner;
        private final Method method;

        Key(Object owner, Method method) {
            this.owner = owner;
            this.method = method;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && key.owner == owner && key.method.equals(method);
        }

        @Override
        public int hashCode() {
            return 31 * System.identityHashCode(owner) + method.hashCode();
        }
    }

    private final Map<Key, JobMethod> scheduled = new ConcurrentHashMap<>();
    private final Map<Key, JobMethod> others = new ConcurrentHashMap<>();

    private final Set<ListenerTerm> terms = new CopyOnWriteArraySet<>();

    private volatile StringValueResolver values = text -> text;
    private volatile List<String> unscheduled = List.of();

    @Override
    public void setEmbeddedValueResolver(StringValueResolver resolver) {
        values = resolver;
    }

    /** Checks the methods that the application has at its start. */
    void declare(List<Method> methods) {
        methods.forEach(method -> JobMethod.timeLimit(method, values));
        unscheduled = methods.stream()
                .filter(method -> JobMethod.schedules(method).isEmpty() && Caller.of(method) == Caller.APPLICATION)
                .map(JobMethod::label)
                .distinct()
                .toList();
    }

    /** Warns at the start, because the first call of a configured task may never come. */
    public void warnOfConfiguredTasks() {
        if (!unscheduled.isEmpty()) {
            LOG.warn(
                    "A SchedulingConfigurer has added tasks. Check that they do not call the"
                            + " @LeaderOnly methods {}. {}",
                    unscheduled,
                    OWN_SCHEDULES);
        }
    }

    /** Returns the method of a bean that the scheduler calls. Two beans of one class are two jobs. */
    public synchronized JobMethod schedule(Object bean, String beanName, Method method) {
        Object target = target(bean);
        String label = JobMethod.label(method);
        boolean isTaken =
                scheduled.values().stream().anyMatch(other -> other.label().equals(label));
        return scheduled.computeIfAbsent(
                new Key(target, method),
                key -> new JobMethod(method, target.getClass(), isTaken ? label + "@" + beanName : label, values));
    }

    /** Forgets a bean that is destroyed. */
    public void remove(Object bean) {
        Object target = target(bean);
        scheduled.keySet().removeIf(key -> key.owner == target);
    }

    JobMethod of(Object bean, Method method) {
        Object target = target(bean);
        JobMethod known = scheduled.get(new Key(target, method));
        return known != null ? known : ofClass(target.getClass(), method);
    }

    private JobMethod ofClass(Class<?> type, Method method) {
        return others.computeIfAbsent(
                new Key(type, method), key -> new JobMethod(method, type, JobMethod.label(method), values));
    }

    private static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    /** Lets the methods of a listener run in this term until the registration is closed. */
    public Registration open(ListenerTerm term) {
        terms.add(term);
        return () -> terms.remove(term);
    }

    @Nullable
    ListenerTerm termOf(Method method) {
        for (ListenerTerm term : terms) {
            if (term.methods().contains(method)) {
                return term;
            }
        }
        return null;
    }
}
