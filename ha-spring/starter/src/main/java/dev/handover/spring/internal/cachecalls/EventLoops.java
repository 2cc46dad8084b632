package dev.handover.spring.internal.cachecalls;

import java.util.concurrent.RejectedExecutionException;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** Recognizes Reactor's non-blocking threads, and moves work that blocks away from them. */
public final class EventLoops {
    static final boolean EXIST =
            ClassUtils.isPresent("reactor.core.scheduler.Schedulers", EventLoops.class.getClassLoader());

    private static final ThreadLocal<Boolean> HAS_LEFT = ThreadLocal.withInitial(() -> false);

    private EventLoops() {}

    /** Returns whether this thread is an event loop. */
    public static boolean isCurrent() {
        return EXIST && Schedulers.isInNonBlockingThread();
    }

    /** Returns whether other calls queue behind this thread, because it is an event loop or works for one. */
    public static boolean delaysOtherCalls() {
        return isCurrent() || HAS_LEFT.get();
    }

    /** Runs a task that may block: on this thread, unless it is an event loop and Reactor has room for the task. */
    static void leave(Runnable task) {
        if (!isCurrent()) {
            task.run();
            return;
        }
        try {
            Schedulers.boundedElastic().schedule(() -> {
                HAS_LEFT.set(true);
                try {
                    task.run();
                } finally {
                    HAS_LEFT.remove();
                }
            });
        } catch (RejectedExecutionException full) {
            task.run(); // an eviction must not be lost
        }
    }
}
