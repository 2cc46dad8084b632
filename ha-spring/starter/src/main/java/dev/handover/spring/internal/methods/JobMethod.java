package dev.handover.spring.internal.methods;

import dev.handover.jobs.internal.Job;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringValueResolver;

/** A {@link LeaderOnly} method of one bean, with its {@link Job} under each leadership. Any thread. */
public final class JobMethod {
    private static final Logger LOG = Loggers.of(JobMethod.class);
    /** Looking at a stack is too slow for each call. */
    private static final int MAX_INSPECTED_CALLS = 32;
    /** The frames by which the schedulers of Spring and of the JDK call their tasks. */
    private static final Set<String> SCHEDULERS = Set.of(
            "org.springframework.scheduling.support.ScheduledMethodRunnable",
            "org.springframework.scheduling.support.DelegatingErrorHandlingRunnable",
            "org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler",
            "java.util.concurrent.ScheduledThreadPoolExecutor$ScheduledFutureTask");

    /** An executor may discard tasks silently, whose calls are then never taken. */
    private static final int MAX_OFFERS = 1024;

    private final Method method;
    private final String label;
    private final LeaderOnly rule;
    private final boolean isScheduled;
    private final boolean isAsync;
    private final Caller caller;
    private final @Nullable Duration timeLimit;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicInteger inspectedCalls = new AtomicInteger();
    private final Map<String, Job> jobs = new ConcurrentHashMap<>();
    /** The calls of the scheduler that are on their way to the thread of an {@code @Async} method. */
    private final Queue<ScheduledCall> offered = new LinkedBlockingQueue<>(MAX_OFFERS);

    JobMethod(Method method, Class<?> type, String label, StringValueResolver values) {
        timeLimit = timeLimit(method, values);
        this.method = method;
        this.label = label;
        caller = Caller.of(method);
        rule = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class));
        isScheduled = !schedules(method).isEmpty();
        isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    /**
     * Returns null if the method has no time limit.
     *
     * @throws UnprotectedMethodException if it is malformed, or would have no effect
     */
    static @Nullable Duration timeLimit(Method method, StringValueResolver values) {
        LeaderOnly rule = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class));
        String text = Objects.requireNonNullElse(values.resolveStringValue(rule.timeLimit()), "")
                .strip();
        if (text.isEmpty()) {
            return null;
        }
        if (schedules(method).isEmpty()) {
            throw new UnprotectedMethodException(
                    label(method) + " has a timeLimit, and no @Scheduled",
                    "Remove the limit, or limit its calls with @Guarded.");
        }
        try {
            Duration limit = DurationStyle.detectAndParse(text);
            if (limit.isNegative() || limit.isZero()) {
                throw new IllegalArgumentException("'" + text + "' is not longer than 0");
            }
            return limit;
        } catch (IllegalArgumentException e) {
            throw new UnprotectedMethodException(
                    label(method) + " has a timeLimit, and " + e.getMessage(),
                    "Write for example timeLimit = \"30m\".");
        }
    }

    /** Warns once if a scheduler makes this call by a schedule that Handover does not know. */
    void warnIfScheduledElsewhere() {
        if (!isScheduled
                && inspectedCalls.get() < MAX_INSPECTED_CALLS
                && inspectedCalls.incrementAndGet() <= MAX_INSPECTED_CALLS
                && StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(frame -> SCHEDULERS.contains(frame.getClassName())))
                && !hasWarned.getAndSet(true)) {

            LOG.warn("{} is called by a scheduler, and has no @Scheduled itself. {}", label, JobMethods.OWN_SCHEDULES);
        }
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
                leadership.name(),
                name -> new Job(label, leadership.jobs(), isScheduled && !rule.overlap(), timeLimit));
    }

    void offer(ScheduledCall call) {
        if (isAsync && call.tick() != null) {
            job(call.leadership()).queueTick();
        }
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
