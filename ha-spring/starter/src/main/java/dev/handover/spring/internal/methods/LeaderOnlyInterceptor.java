package dev.handover.spring.internal.methods;

import dev.handover.NotLeaderException;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Passes each call of a {@link LeaderOnly} method through its {@link Job}. */
public final class LeaderOnlyInterceptor implements MethodInterceptor {
    private static final Logger LOG = Loggers.of(LeaderOnlyInterceptor.class);

    /** Counts the calls. */
    public interface Counts {
        void count(String name, String method, boolean ran);

        /** Adds the meters of a job, unless it has them. */
        default void measure(Job job, JobBoard board) {}
    }

    private final Supplier<LeadershipSources> sources;
    private final Supplier<JobMethods> methods;
    private final Supplier<Counts> counts;
    private final Supplier<InstanceColour> colour;

    public LeaderOnlyInterceptor(
            Supplier<LeadershipSources> sources,
            Supplier<JobMethods> methods,
            Supplier<Counts> counts,
            Supplier<InstanceColour> colour) {
        this.sources = sources;
        this.methods = methods;
        this.counts = counts;
        this.colour = colour;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Method method = Invocations.method(invocation);
        if (!AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)) {
            return invocation.proceed();
        }
        if (sources.get().runsEverywhere()) {
            return LeaderCall.proceed(invocation, method, LeadershipSources.EVERYWHERE);
        }
        ListenerTerm term = termOf(invocation, method);
        if (term != null) {
            counts.get().count(term.leadership().name(), JobMethod.label(method), true);
            return term.proceed(invocation, method);
        }
        if (ReturnKind.of(method) == ReturnKind.PUBLISHER) {
            return ReactiveMethods.leading(method, () -> call(invocation, method));
        }
        LeaderCall call = call(invocation, method);
        try {
            Job.Run run = call.admit();
            return run == null ? skipped(call) : carryOut(call, run);
        } finally {
            call.leaveThread();
        }
    }

    /** Returns the term whose message this call handles; null for any other call. */
    private @Nullable ListenerTerm termOf(MethodInvocation invocation, Method method) {
        ListenerTerm outer = ListenerTerm.current();
        ListenerTerm term = outer != null ? outer : methods.get().termOf(method);
        if (term == null) {
            return null;
        }
        JobMethod job = methods.get().of(Objects.requireNonNullElse(invocation.getThis(), this), method);
        boolean belongs = !job.isScheduled()
                && !job.rule().perPartition()
                && sources.get()
                        .get(job.rule().value())
                        .source()
                        .equals(term.leadership().source());
        return belongs ? term : null;
    }

    private LeaderCall call(MethodInvocation invocation, Method method) {
        JobMethod job = methods.get().of(Objects.requireNonNullElse(invocation.getThis(), this), method);
        if (job.rule().perPartition() && invocation.getArguments()[0] instanceof Integer number) {
            LeadershipSources.Named partition =
                    sources.get().ofPartition(job.rule().value(), number);
            return new LeaderCall(
                    invocation, job, job.arrived(partition::equals), partition, counts.get(), colour.get());
        }
        ScheduledCall scheduled = job.arrived(any -> true);
        LeadershipSources.Named leadership = scheduled != null
                ? scheduled.leadership()
                : sources.get().get(job.rule().value());
        return new LeaderCall(invocation, job, scheduled, leadership, counts.get(), colour.get());
    }

    private static @Nullable Object carryOut(LeaderCall call, Job.Run run) throws Throwable {
        Class<?> type = call.method().getReturnType();
        Object result;
        try {
            result = call.proceedInterruptibly(run.leading());
            if (result instanceof Future<?> work && type.isAssignableFrom(CompletableFuture.class)) {
                return call.whileLeading(work, run);
            }
        } catch (Throwable e) {
            call.end(run, e);
            if (run.hasTimedOut()) {
                throw call.timedOut(e);
            }
            boolean isOwn = e instanceof InterruptedException || e instanceof NotLeaderException;
            if (isOwn && call.isInterrupted() && call.isScheduled() && !call.mustFinish()) {
                return nothing(type); // the scheduler would log an error in each deployment
            }
            throw e;
        }
        call.end(run, null);
        if (run.hasTimedOut()) {
            throw call.timedOut(null);
        }
        if (call.mustFinish() && call.isInterrupted()) {
            throw call.ended(run.leading()); // it may have returned early, so the run is not finished
        }
        return result;
    }

    private static @Nullable Object skipped(LeaderCall call) {
        Class<?> type = call.method().getReturnType();
        NotLeaderException failure = call.elsewhere();
        if (!call.mustFinish() && (call.isScheduled() || (type == void.class && !call.refuses()))) {
            LOG.debug("skipped: {}", failure.getMessage());
            return nothing(type);
        }
        if (type == Optional.class && !call.mustAnswer()) {
            return Optional.empty();
        }
        if (ReturnKind.of(call.method()) == ReturnKind.STAGE) {
            return CompletableFuture.failedFuture(failure);
        }
        throw failure;
    }

    /** Returns a result for the scheduler, which ignores it. A proxy refuses null for a primitive type. */
    private static @Nullable Object nothing(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
