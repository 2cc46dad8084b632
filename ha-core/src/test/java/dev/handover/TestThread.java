package dev.handover;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A task that runs beside the test, on a thread of {@link TestEnvironment#current}.
 *
 * @param <T> the result of the task
 */
public final class TestThread<T> {

    /** A task without a result. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    private final CompletableFuture<T> result;
    private final ManagedThread thread;

    private TestThread(Callable<T> task) {
        Environment environment = TestEnvironment.current();
        result = environment.newFuture();
        thread = environment.newThread("beside-the-test", () -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
    }

    /** Starts a task that has a result. */
    public static <T> TestThread<T> call(Callable<T> task) {
        TestThread<T> started = new TestThread<>(task);
        started.thread.start();
        return started;
    }

    /** Starts a task that has no result. */
    public static TestThread<Void> run(Task task) {
        return call(() -> {
            task.run();
            return null;
        });
    }

    /** Returns the future of the result. Its own methods may wait for it in a simulation. */
    public CompletableFuture<T> result() {
        return result;
    }

    /** Waits for the result, like {@link Await#get}. */
    public T get() throws ExecutionException, InterruptedException, TimeoutException {
        return Await.get(result);
    }

    public void interrupt() {
        thread.interrupt();
    }
}
