package dev.handover.election;

import dev.handover.logging.internal.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Runs the application's code, each call on a thread of its own. A call that blocks, throws or leaves its thread
 * interrupted therefore affects nothing else.
 */
final class ListenerThreads {
    private static final Logger LOG = Loggers.of(ListenerThreads.class);

    private final String name;
    private final ThreadPoolExecutor threads;

    ListenerThreads(String name) {
        this.name = name;
        threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                this::thread,
                (late, pool) -> thread(late).start()); // after close: futures still complete
    }

    private Thread thread(Runnable task) {
        Thread created = new Thread(task, name);
        created.setDaemon(true);
        return created;
    }

    void run(Runnable callback) {
        threads.execute(() -> {
            try {
                callback.run();
            } catch (RuntimeException | Error e) {
                LOG.warn("{}: the application's code failed", name, e);
            }
        });
    }

    /** Returns a future with the same result, whose dependent stages run on a thread where they may block. */
    CompletableFuture<Void> answer(CompletableFuture<Void> result) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        result.whenComplete((done, failure) -> run(() -> {
            if (failure == null) {
                answer.complete(null);
            } else {
                answer.completeExceptionally(failure);
            }
        }));
        return answer;
    }

    /** Lets the calls in progress finish. */
    void close() {
        threads.shutdown();
    }
}
