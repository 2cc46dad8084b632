package dev.handover.spring.cache;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Logs one kind of failure of one cache at most once a minute, and counts the others. Any thread. */
final class FailureLog {
    private static final Logger LOG = Loggers.of(SharedCacheManager.class);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Environment environment;
    private final String cache;
    private final String effect;

    // Guarded by this.
    private long nextNanos;
    private long count;

    FailureLog(Environment environment, String cache, String effect) {
        this.environment = environment;
        this.cache = cache;
        this.effect = effect;
        nextNanos = environment.nanoTime();
    }

    void report(Throwable cause) {
        long times;
        synchronized (this) {
            count++;
            long now = environment.nanoTime();
            if (now - nextNanos < 0) {
                return;
            }
            nextNanos = now + QUIET_NANOS;
            times = count;
        }
        LOG.warn("cache '{}': {} ({} so far, logged once a minute): {}", cache, effect, times, cause.toString());
        LOG.debug("cache '{}': the cause in detail", cache, cause);
    }
}
