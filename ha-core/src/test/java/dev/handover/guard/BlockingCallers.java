package dev.handover.guard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Blocking calls that take simulated time. Each has a thread, but only one thread runs at a time. */
final class BlockingCallers implements AutoCloseable {
    /** The duration of a call that ends only by {@link #recover}. */
    static final int HANGS = -1;

    /** The layers around a call. */
    interface Protection {
        Object call(Callable<Object> call) throws Exception;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Runnable> hanging = new ArrayList<>();
    private final ManualTime time;

    int admitted;
    int refused;

    BlockingCallers(ManualTime time) {
        this.time = time;
    }

    /** Returns when the call blocks its thread, or was refused. */
    void call(Protection protection, int millis) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Object> answer = new CompletableFuture<>();
        CompletableFuture<Object> ended = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                ended.complete(protection.call(() -> {
                    begun.complete(true);
                    return answer.get();
                }));
            } catch (Throwable e) {
                begun.complete(false);
                ended.completeExceptionally(e);
            }
        });
        if (!begun.join()) {
            refused++;
            return;
        }
        admitted++;
        Runnable end = () -> {
            answer.complete("tea");
            ended.join();
        };
        if (millis == HANGS) {
            hanging.add(end);
        } else {
            time.after(Duration.ofMillis(millis).toNanos(), end);
        }
    }

    /** Makes a number of calls, with a pause after each. */
    void calls(Protection protection, int count, int millis, int pauseMillis) {
        for (int i = 0; i < count; i++) {
            call(protection, millis);
            time.advance(Duration.ofMillis(pauseMillis));
        }
    }

    /** Returns the number of threads whose calls hang. */
    int blocked() {
        return hanging.size();
    }

    void recover() {
        hanging.forEach(Runnable::run);
        hanging.clear();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
