package dev.handover.spring.internal.methods;

import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.RefusedEpoch;
import dev.handover.jobs.internal.Interruption;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.RunResult;
import dev.handover.jobs.internal.Tick;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupLeadership;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.util.ClassUtils;

/** One call of a {@link LeaderOnly} method. Of a reactive method, each subscription is one. */
final class LeaderCall {
    private static final Logger LOG = Loggers.of(LeaderOnlyInterceptor.class);
    private static final boolean TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionExecutionListener", LeaderCall.class.getClassLoader());
    private static final ThreadLocal<@Nullable LeaderCall> CURRENT = new ThreadLocal<>();
    private static final Duration ASK_AGAIN = Duration.ofMillis(100);
    private static final ThreadLocal<Leadership.@Nullable Leading> SCOPE = new ThreadLocal<>();

    private final MethodInvocation invocation;
    private final JobMethod target;
    private final Method method;
    private final @Nullable ScheduledCall scheduled;
    private final LeadershipSources.Named leadership;
    private final Job job;
    private final LeaderOnlyInterceptor.Counts counts;
    private final InstanceColour colour;
    private final boolean handlesMessage = MessageScope.isOpen();
    private final @Nullable LeaderCall outer = CURRENT.get();
    private final Interruption interruption = new Interruption(Environment.SYSTEM);
    private volatile boolean wasAskedToEnd;
    private volatile Job.@Nullable Run admitted;

    /** @param scheduled null for a call of the application */
    LeaderCall(
            MethodInvocation invocation,
            JobMethod target,
            @Nullable ScheduledCall scheduled,
            LeadershipSources.Named leadership,
            LeaderOnlyInterceptor.Counts counts,
            InstanceColour colour) {
        this.invocation = invocation;
        this.target = target;
        this.scheduled = scheduled;
        this.leadership = leadership;
        this.counts = counts;
        this.colour = colour;
        method = target.method();
        job = target.job(leadership);
    }

    /** Returns the leadership in which the current method on this thread runs; null if there is none. */
    static Leadership.@Nullable Leading scope() {
        return SCOPE.get();
    }

    /** Returns the innermost call that can interrupt this thread; null if there is none. */
    static @Nullable LeaderCall current() {
        return CURRENT.get();
    }

    @Nullable
    LeaderCall outer() {
        return outer;
    }

    /** Returns the number of the call's partition; null if the method does not run per partition. */
    @Nullable
    Integer partition() {
        return target.rule().perPartition() ? PartitionMethods.number(leadership.name()) : null;
    }

    /** Returns whether the leadership is that of a group, whose epochs belong to the node's cluster. */
    boolean isOfNode() {
        return leadership.source() instanceof GroupLeadership;
    }

    Method method() {
        return method;
    }

    private String label() {
        return target.label();
    }

    /** Returns whether the scheduler makes this call. */
    boolean isScheduled() {
        return scheduled != null;
    }

    /** Returns whether the caller must learn that the method has not run to its end, to make up for it. */
    boolean mustFinish() {
        return scheduled != null && scheduled.run() != null;
    }

    /** Returns whether a normal return would acknowledge a message or a request. */
    boolean mustAnswer() {
        return target.caller() != Caller.APPLICATION;
    }

    boolean refuses() {
        // A job must not go on as if a call had run that the stop has refused.
        return target.rule().refuse()
                || mustAnswer()
                || handlesMessage
                || (outer != null && leadership.jobs().isSuspended());
    }

    /** Returns whether a publisher completes without an element if the method does not run. */
    boolean skipsPublisher() {
        return isScheduled() || (target.isScheduled() && !refuses());
    }

    boolean isInterrupted() {
        return interruption.hasHappened();
    }

    /** Returns the run; null if the method does not run. All but ticks wait for a leader and their turn. */
    Job.@Nullable Run admit() {
        Tick tick = scheduled == null ? null : scheduled.tick();
        if (scheduled == null && outer == null) {
            target.warnIfScheduledElsewhere();
        }
        boolean isNested = outer != null && outer.leadership.source().equals(leadership.source());
        boolean canBeLed = tick != null
                || leadership.jobs().isSuspended()
                || leadership.beforeCall().getAsBoolean();
        if (tick == null && canBeLed && !isNested) {
            leadership.jobs().awaitLeader();
        }
        Job.Admission admission = job.admit(tick, isNested, interruption::interrupt);
        counts.count(leadership.name(), label(), admission instanceof Job.Run);
        if (tick == null && admission == Job.Refusal.NO_LEADER) {
            counts.measure(job, leadership.engine().board());
            job.giveUp(
                    canBeLed
                            ? "a call is given up, because no leader was elected and confirmed in time ("
                                    + leadership.source().current()
                                    + "). Check the other instances and the configuration store"
                            : "a call is given up, because the group is joined only when the application is ready. Make it at"
                                    + " the ApplicationReadyEvent, or set handover.join=start for an ApplicationRunner");
        } else if (tick != null
                && !Objects.equals(scheduled, ScheduledCall.current())
                && admission instanceof Job.Refusal
                && admission != Job.Refusal.BUSY) {
            reportLoss(tick, "the leadership has ended while it waited for its @Async executor");
        } else if (scheduled != null && tick == null && admission == Job.Refusal.NOT_LEADER) {
            LOG.info("{}: its run after the start is skipped, because this instance does not lead", label());
        }
        if (admission instanceof Job.Run run) {
            admitted = run;
            run.whenTimedOut(() -> report(run, true));
        }
        return admitted;
    }

    /** Ends the interrupts of the calling thread. */
    void leaveThread() {
        // An outer call may not have seen its interrupt yet, but this call's time limit is not meant for it.
        interruption.end(outer == null || (hasTimedOut() && !outer.isInterrupted()));
    }

    /** Ends a run whose work was on this thread. */
    void end(Job.Run run, @Nullable Throwable failure) {
        leaveThread();
        if (finish(run, failure) == RunResult.Outcome.INTERRUPTED && isInterrupted()) {
            LOG.info(
                    "{}: a run was interrupted, because this instance stops or no longer leads. At a stop, a longer"
                            + " handover.job-grace-period lets it finish",
                    label());
        }
    }

    /** Ends a run, and reports it to the switch. A run that the leadership has cut short proves nothing. */
    RunResult.Outcome finish(Job.Run run, @Nullable Throwable failure) {
        RunResult.Outcome outcome = run.end(failure, Job.Disturbance.of(isInterrupted(), wasAskedToEnd));
        if (outcome == RunResult.Outcome.SUCCEEDED || outcome == RunResult.Outcome.FAILED) {
            report(run, outcome.isFailure());
        }
        return outcome;
    }

    private void report(Job.Run run, boolean failed) {
        if (target.caller() != Caller.HTTP) { // a request is recorded by its route
            colour.recordRun(label(), run.nanos(), failed);
        }
    }

    private boolean hasTimedOut() {
        Job.Run run = admitted;
        return run != null && run.hasTimedOut();
    }

    IllegalStateException timedOut(@Nullable Throwable cause) {
        return new IllegalStateException(
                label() + " has exceeded its timeLimit. A transaction that was open is rolled back, and earlier ones"
                        + " stay. Find what it has waited for, or raise the limit",
                cause);
    }

    private boolean isValid(Leadership.Leading leading) {
        if (hasTimedOut()) {
            interruption.interrupt(); // before the method can return early, and commit
        }
        boolean isValid = !wasAskedToEnd && !isInterrupted() && !hasTimedOut() && leading.isValid();
        for (LeaderCall call = this; call != null && !isValid && !hasTimedOut(); call = call.outer) {
            call.wasAskedToEnd = true;
        }
        return isValid;
    }

    private void reportLoss(Tick tick, String reason) {
        if (tick.canBeLost()) {
            job.miss(tick.due(), reason);
        } else {
            LOG.info("{}: a run is skipped, because {}", label(), reason);
        }
    }

    /** Calls the method. The end of its leadership interrupts it. */
    @Nullable
    Object proceedInterruptibly(Leadership.Leading leading) throws Throwable {
        if (TRANSACTIONS) {
            InterruptedTransactions.protect(this); // that of the caller
        }
        Registration watched = leadership.terms().watchIfLong(leadership.source(), leading, interruption::interrupt);
        CURRENT.set(this);
        try {
            return proceed(leading);
        } finally {
            CURRENT.set(outer);
            watched.close();
        }
    }

    /** Calls the method in this leadership. */
    @Nullable
    Object proceed(Leadership.Leading leading) throws Throwable {
        Throwable failure = null;
        ScheduledCall before = ScheduledCall.current();
        ScheduledCall.setCurrent(null); // calls within the method are those of the application
        try {
            return proceed(invocation, method, new Leadership.Leading(leading.epoch(), () -> isValid(leading)));
        } catch (Throwable e) {
            failure = e;
            throw e;
        } finally {
            ScheduledCall.setCurrent(before);
            reportRefusal(leading, failure);
        }
    }

    /** Lets the source see a refusal of its token, because the next call may run on another thread. */
    void reportRefusal(Leadership.Leading leading, @Nullable Throwable failure) {
        RefusedEpoch.noteIfCause(failure, leading.epoch());
        if (RefusedEpoch.is(leading.epoch())) {
            leadership.source().current();
            RefusedEpoch.forget();
        }
    }

    static @Nullable Object proceed(MethodInvocation invocation, Method method, Leadership.Leading leading)
            throws Throwable {
        MethodInvocation once = invocation;
        if (invocation
                instanceof
                ProxyMethodInvocation proxied) { // a clone, since an invocation passes the interceptors only once
            once = proxied.invocableClone(LeadershipArguments.filled(method, invocation.getArguments(), leading));
        }
        Leadership.Leading outer = SCOPE.get();
        SCOPE.set(leading);
        try {
            return once.proceed();
        } finally {
            if (outer == null) {
                SCOPE.remove();
            } else {
                SCOPE.set(outer);
            }
        }
    }

    /** Returns the exception that explains why the method does not run on this instance. */
    NotLeaderException elsewhere() {
        Leadership now = leadership.source().current();
        String message = label() + " runs only where '" + leadership.name() + "' is led, and that is not here (" + now
                + "); ask the instance that leads";
        NodeId leader = leader(now);
        return leader == null
                ? new NotLeaderException(message)
                : new NotLeaderException(message, leader, null, ASK_AGAIN);
    }

    NotLeaderException ended(Leadership.Leading leading) {
        Leadership now = leadership.source().current();
        return NotLeaderException.whileAtWork(
                label() + " was cancelled: this instance no longer leads '" + leadership.name() + "' in epoch "
                        + leading.epoch() + " (" + now
                        + "); what it had done by then stays, so look at that before you repeat it",
                leader(now));
    }

    RuntimeException rolledBack() {
        if (hasTimedOut()) {
            return timedOut(null);
        }
        return NotLeaderException.whileAtWork(
                "the transaction is rolled back, because " + label() + " was interrupted in it: this instance stops or"
                        + " no longer leads '" + leadership.name() + "'. Its earlier transactions stay",
                leader(leadership.source().current()));
    }

    private static @Nullable NodeId leader(Leadership now) {
        String leader = now instanceof Leadership.Following following ? following.leader() : null;
        try {
            return leader == null ? null : NodeId.of(leader);
        } catch (IllegalArgumentException e) { // a custom source may use other names; the message contains the name
            return null;
        }
    }

    /** Calls back once if the leadership ends, or a stop ends the work, before the registration is closed. */
    Registration whenEnded(Leadership.Leading leading, Consumer<? super NotLeaderException> callback) {
        AtomicBoolean told = new AtomicBoolean();
        Runnable tell = () -> {
            if (told.compareAndSet(false, true)) {
                wasAskedToEnd = true;
                callback.accept(ended(leading));
            }
        };
        Registration watched = leadership.jobs().patience().isZero()
                ? leadership.terms().watch(leadership.source(), leading, tell)
                : leadership.terms().watchIfLong(leadership.source(), leading, tell);
        Registration running = leadership.jobs().begin(tell);
        if (leadership.jobs().isSuspended()) { // the stop does not know of this work
            tell.run();
        }
        return () -> {
            watched.close();
            running.close();
        };
    }

    /**
     * Returns a future with the result of the work. If the leadership ends first, the work is cancelled and the future
     * fails.
     */
    Future<?> whileLeading(Future<?> work, Job.Run run) {
        if (work.isDone()) {
            Futures.completable(work).whenComplete((value, failure) -> end(run, failure));
            return work;
        }
        Leadership.Leading leading = run.leading();
        run.detach();
        CompletableFuture<Object> answer = new CompletableFuture<>();
        Registration watched = whenEnded(leading, failure -> {
            answer.completeExceptionally(failure);
            work.cancel(true);
        });
        Futures.completable(work).whenComplete((value, failure) -> {
            finish(run, failure);
            watched.close();
            reportRefusal(leading, failure);
            if (failure == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(Futures.unwrapped(failure));
            }
        });
        answer.whenComplete((value, failure) -> {
            if (failure instanceof CancellationException) {
                work.cancel(true); // the caller has cancelled the future
            }
        });
        return answer;
    }
}
