package dev.handover.spring.internal.methods;

import dev.handover.jobs.internal.CronSchedule;
import dev.handover.jobs.internal.Tick;
import dev.handover.spring.CatchUp;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.ScheduledRun;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;

/**
 * The settings of a method with {@link CatchUp}.
 *
 * @param leadership name in the {@link LeaderOnly} annotation
 * @param window how late a run may begin
 */
public record CatchUpRule(String leadership, CronSchedule schedule, Duration window) {
    /** Returns the annotation of a method whose missed runs are made up for; null for any other method. */
    public static @Nullable CatchUp on(Method method) {
        return AnnotatedElementUtils.findMergedAnnotation(method, CatchUp.class);
    }

    /**
     * Checks that all methods of a class with the annotation run only on the leader.
     *
     * @throws UnprotectedMethodException if one does not
     */
    static void checkLeaderOnly(Class<?> type) {
        MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<CatchUp>) CatchUpRule::on)
                .keySet()
                .forEach(CatchUpRule::leaderOnly);
    }

    /** Refuses a scheduled method without the annotation that expects a run. Spring's refusal names no remedy. */
    public static void checkTakesNoRun(Method method) {
        if (List.of(method.getParameterTypes()).contains(ScheduledRun.class)) {
            String name = method.getDeclaringClass().getSimpleName() + "." + method.getName();
            throw new UnprotectedMethodException(
                    name + " has a ScheduledRun parameter, which only a method with @CatchUp receives",
                    "Add for example @CatchUp(\"6h\") if a run is safe to repeat, or remove the parameter.");
        }
    }

    private static LeaderOnly leaderOnly(Method method) {
        LeaderOnly rule = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        if (rule == null) {
            throw refusal(method, "it would run on every instance", "Add @LeaderOnly to the method.");
        }
        return rule;
    }

    /**
     * Returns the only schedule of the method.
     *
     * @throws UnprotectedMethodException if missed runs of the method cannot be made up for; the message says why
     */
    static Scheduled scheduled(Method method) {
        Set<Scheduled> all =
                AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
        if (all.size() != 1 || all.iterator().next().cron().isBlank()) {
            throw refusal(
                    method, "it has no cron expression, or several", "Give it one @Scheduled(cron = ..., zone = ...).");
        }
        if (method.getReturnType() != void.class || AnnotatedElementUtils.hasAnnotation(method, Async.class)) {
            throw refusal(
                    method,
                    "its work may go on after it has returned",
                    "Make it a void method without @Async that returns when the work is done.");
        }
        return all.iterator().next();
    }

    /** Reads the annotations and replaces their placeholders. Returns null if the schedule is disabled. */
    public static @Nullable CatchUpRule of(
            Method method, CatchUp annotation, UnaryOperator<@Nullable String> resolver) {
        Scheduled scheduled = scheduled(method);
        String cron = String.valueOf(resolver.apply(scheduled.cron()));
        String zone = String.valueOf(resolver.apply(scheduled.zone()));
        String window = String.valueOf(resolver.apply(annotation.value()));
        if (List.of("", Scheduled.CRON_DISABLED).contains(cron.strip())) {
            return null;
        }
        if (zone.isBlank()) {
            throw refusal(
                    method,
                    "its schedule has no time zone, so instances with different settings would disagree on it",
                    "Write @Scheduled(cron = \"" + cron + "\", zone = \""
                            + TimeZone.getDefault().getID() + "\").");
        }
        try {
            Duration late = DurationStyle.detectAndParse(window.strip());
            if (late.isNegative() || late.isZero()) {
                throw new IllegalArgumentException("'" + window + "' is no time to catch up in");
            }
            return new CatchUpRule(leaderOnly(method).value(), cron(cron.strip(), zone.strip()), late);
        } catch (IllegalArgumentException e) {
            throw refusal(method, String.valueOf(e.getMessage()), "Write for example @CatchUp(\"6h\").");
        }
    }

    /**
     * Parses a schedule.
     *
     * @throws IllegalArgumentException if the expression or the zone is malformed; the message names it
     */
    public static CronSchedule cron(String expression, String zone) {
        CronExpression cron = CronExpression.parse(expression);
        try {
            return new CronSchedule(cron.toString(), cron::next, ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + zone + "' is no time zone (" + e.getMessage() + "); write one such as Europe/Berlin or UTC",
                    e);
        }
    }

    /** Returns a tick as the method receives it. */
    public ScheduledRun run(Tick tick) {
        Instant previous = tick.previous();
        return new ScheduledRun(
                schedule.local(tick.due()), tick.attempt(), previous == null ? null : schedule.local(previous));
    }

    private static UnprotectedMethodException refusal(Method method, String reason, String remedy) {
        return new UnprotectedMethodException(
                method.getDeclaringClass().getSimpleName() + "." + method.getName() + " is @CatchUp, and " + reason,
                remedy);
    }
}
