package dev.handover.spring.internal.methods;

import dev.handover.jobs.internal.Job;
import dev.handover.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;

/** A {@link LeaderOnly} method of one bean, with its {@link Job} under each leadership. Any thread. */
public final class JobMethod {
    /** An executor may discard tasks silently, whose calls are then never taken. */
    private static final int MOST_OFFERS = 1024;

    private final Method method;
    private final String label;
    private final LeaderOnly rule;
    private final boolean isScheduled;
    private final boolean isAsync;
    private final Caller caller;
    private final Map<String, Job> jobs = new ConcurrentHashMap<>();
    /** The calls of the scheduler that are on their way to the thread of an {@code @Async} method. */
    private final Queue<ScheduledCall> offered = new LinkedBlockingQueue<>(MOST_OFFERS);

    JobMethod(Method method, Class<?> type, String label) {
        this.method = method;
        this.label = label;
        caller = Caller.of(method);
        rule = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class));
        isScheduled = !schedules(method).isEmpty();
        isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    static Set<Scheduled> schedules(Method method) {
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
    }

    static String label(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    public Method method() {
        return method;
    }

    /** Returns class and method, and the bean if another one has the same method. */
    public String label() {
        return label;
    }

    public LeaderOnly rule() {
        return rule;
    }

    Caller caller() {
        return caller;
    }

    boolean isScheduled() {
        return isScheduled;
    }

    public Job job(LeadershipSources.Named leadership) {
        return jobs.computeIfAbsent(
                leadership.name(), name -> new Job(label, leadership.jobs(), isScheduled && !rule.overlap()));
    }

    void offer(ScheduledCall call) {
        while (isAsync && !offered.offer(call)) {
            offered.poll();
        }
    }

    void withdraw(ScheduledCall call) {
        offered.remove(call);
    }

    /**
     * Returns the scheduler's call that has reached the interceptor; null for a call of the application. If both are on
     * their way to an {@code @Async} method, the first to arrive counts as the scheduler's.
     */
    @Nullable
    ScheduledCall arrived(Predicate<LeadershipSources.Named> leadership) {
        ScheduledCall own = ScheduledCall.current();
        if (own == null || own.method() != this) {
            for (ScheduledCall call : offered) {
                if (leadership.test(call.leadership()) && offered.remove(call)) {
                    return call;
                }
            }
            return null;
        }
        withdraw(own);
        return own;
    }
}
