package dev.handover.harness;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Prints a line for each test whose thread waits for a tenth of a second or more, outside of a simulation. It is active
 * with {@code -Djunit.jupiter.extensions.autodetection.enabled=true}. A busy machine makes more tests wait.
 */
public final class RealWaits implements BeforeEachCallback, AfterEachCallback {

    private static final int SAMPLE_MILLIS = 10;
    private static final int REPORTED_MILLIS = 100;

    private final AtomicInteger waitedMillis = new AtomicInteger();
    private ScheduledExecutorService sampler;

    @Override
    public void beforeEach(ExtensionContext context) {
        Thread test = Thread.currentThread();
        waitedMillis.set(0);
        sampler = Executors.newSingleThreadScheduledExecutor();
        sampler.scheduleAtFixedRate(() -> sample(test), SAMPLE_MILLIS, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sample(Thread test) {
        Object blocker = LockSupport.getBlocker(test);
        boolean simulated = blocker != null && blocker.getClass().getName().startsWith("dev.handover.testkit.");
        Thread.State state = test.getState();
        if (!simulated && (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)) {
            waitedMillis.addAndGet(SAMPLE_MILLIS);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        sampler.shutdownNow();
        if (waitedMillis.get() >= REPORTED_MILLIS) {
            System.out.println("REAL WAIT " + waitedMillis + " ms "
                    + context.getRequiredTestClass().getSimpleName() + "."
                    + context.getRequiredTestMethod().getName());
        }
    }
}
