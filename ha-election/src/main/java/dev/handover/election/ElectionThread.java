package dev.handover.election;

import dev.handover.logging.internal.Loggers;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** The thread on which all decisions of one election are made. No code of the application runs on it. */
final class ElectionThread implements Executor {
    private static final Logger LOG = Loggers.of(ElectionThread.class);

    private final String name;
    private final ScheduledThreadPoolExecutor executor;

    ElectionThread(String name) {
        this.name = name;
        executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread created = new Thread(task, name);
                    created.setDaemon(true);
                    return created;
                },
                new ThreadPoolExecutor.DiscardPolicy()); // tasks after close have no effect
        executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(guarded(task));
    }

    ScheduledFuture<?> later(long nanos, Runnable task) {
        return executor.schedule(guarded(task), nanos, TimeUnit.NANOSECONDS);
    }

    /** Drops all tasks that have not begun. */
    void close() {
        executor.shutdownNow();
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("{}: a step of the election failed; this is a defect of Handover", name, e);
            }
        };
    }
}
