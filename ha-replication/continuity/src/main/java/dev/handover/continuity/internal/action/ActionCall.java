package dev.handover.continuity.internal.action;

import dev.handover.continuity.ActionReport.Outcome;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.TroubleAction;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Calls an action of the application on a thread of its own, so that one that hangs can be given up. */
final class ActionCall {
    /** Time after which an action is interrupted. */
    static final Duration LIMIT = Duration.ofMinutes(1);

    private static final Logger LOG = Loggers.of(ActionCall.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ActionRun run;
    private final ManagedThread thread;
    private volatile @Nullable Throwable failure;

    ActionCall(Environment environment, ActionRun run, TroubleAction action, Trouble trouble) {

        this.run = run;
        thread = environment.newThread("handover-" + run.report().node() + "-action", () -> call(action, trouble));
    }

    private void call(TroubleAction action, Trouble trouble) {
        try {
            action.run(trouble);
        } catch (Throwable e) { // also an error must not count as success
            failure = e;
            LOG.warn("[{}] the action {} has failed", run.report().node(), run.title(), e);
        }
    }

    /**
     * Calls the action, and returns the run as it has ended.
     *
     * @throws InterruptedException if the node is closed; the action is interrupted, too
     */
    ActionRun await(BooleanSupplier isStopped, LongSupplier millis, LongSupplier nanos) throws InterruptedException {
        long begun = nanos.getAsLong();
        thread.start();
        try {
            while (!thread.join(CHECK_NANOS)) {
                if (isStopped.getAsBoolean()) {
                    return run.ended(Outcome.STOPPED, "automatic actions were stopped", millis.getAsLong());
                } else if (nanos.getAsLong() - begun > LIMIT.toNanos()) {
                    return run.ended(Outcome.FAILED, "it has not returned within a minute", millis.getAsLong());
                }
            }
        } finally {
            thread.interrupt();
        }
        Throwable thrown = failure;
        if (thrown != null) {
            return run.ended(Outcome.FAILED, "it threw " + thrown, millis.getAsLong());
        }
        return run.ended(run.counts() ? Outcome.WAITING : Outcome.TOLD, "", millis.getAsLong());
    }

    /** Returns whether the action is still running, although it may have been interrupted. */
    boolean isAlive() {
        return thread.isAlive();
    }
}
