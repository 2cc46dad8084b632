package dev.handover;

import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Waits in a test for what happens on other threads or in other processes. Every wait has a limit, and its failure
 * names what is missing. Pass a limit only if the test is about that time, or needs more than {@link #LIMIT}.
 */
public final class Await {

    /** The default limit. It is generous, because a test must also pass on a busy machine. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private static final long LONGEST_PAUSE_MILLIS = 20;

    private Await() {}

    /** Returns when the condition holds. An exception of the condition fails the test at once. */
    public static void until(String what, Callable<Boolean> condition) {
        until(LIMIT, () -> what, condition);
    }

    /** Returns when the condition holds, which must be within the limit. */
    public static void until(String what, Duration limit, Callable<Boolean> condition) {
        until(limit, () -> what, condition);
    }

    /** Returns when the condition holds. The description is computed on failure, so it can show the last state. */
    public static void until(Supplier<String> what, Callable<Boolean> condition) {
        until(LIMIT, what, condition);
    }

    /** Returns when the condition holds, which must be within the limit. The description is computed on failure. */
    public static void until(Duration limit, Supplier<String> what, Callable<Boolean> condition) {
        if (!poll(limit, what, condition)) {
            throw new AssertionError("not within " + limit + ": " + what.get());
        }
    }

    /** Returns the first value of the source that is wanted. A failure shows the last value. */
    public static <T> T value(String what, Callable<T> source, Predicate<? super T> wanted) {
        AtomicReference<T> last = new AtomicReference<>();
        until(() -> what + "; last seen: " + last.get(), () -> {
            last.set(source.call());
            return wanted.test(last.get());
        });
        return last.get();
    }

    /** Returns when the condition holds. An exception counts as "not yet", for example of a server that starts. */
    public static void despiteExceptions(String what, Callable<Boolean> condition) {
        despiteExceptions(what, LIMIT, condition);
    }

    /** Returns when the condition holds, which must be within the limit. A failure has the last exception as cause. */
    public static void despiteExceptions(String what, Duration limit, Callable<Boolean> condition) {
        AtomicReference<Exception> last = new AtomicReference<>();
        boolean held = poll(limit, () -> what, () -> {
            try {
                last.set(null);
                return condition.call();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                last.set(e);
                return false;
            }
        });
        if (!held) {
            throw new AssertionError("not within " + limit + ": " + what, last.get());
        }
    }

    /** Returns the result of the future, as {@link Future#get} does with the default limit. */
    public static <T> T get(Future<T> future) throws ExecutionException, InterruptedException, TimeoutException {
        return future instanceof CompletableFuture<T> completable
                ? TestEnvironment.current().get(completable, LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                : future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns when the latch is open. Unlike its own method, this also works in a simulation. */
    public static void open(String what, CountDownLatch latch) {
        until(what, () -> latch.getCount() == 0);
    }

    /** Pauses for a twentieth of the time so far, so that short waits end promptly and long ones cost little. */
    private static boolean poll(Duration limit, Supplier<String> what, Callable<Boolean> condition) {
        Environment environment = TestEnvironment.current();
        long start = environment.nanoTime();
        try {
            while (true) {
                long waited = environment.nanoTime() - start; // before the call: a paused JVM gets one more look
                if (condition.call()) {
                    return true;
                }
                if (waited > limit.toNanos()) {
                    return false;
                }
                long millis = Math.min(1 + TimeUnit.NANOSECONDS.toMillis(waited) / 20, LONGEST_PAUSE_MILLIS);
                environment.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for: " + what.get(), e);
        } catch (Exception e) {
            throw new AssertionError("failed while waiting for: " + what.get(), e);
        }
    }
}
