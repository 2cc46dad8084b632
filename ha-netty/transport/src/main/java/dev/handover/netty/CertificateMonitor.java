package dev.handover.netty;

import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks periodically whether the files of certificates have changed, and how long the own certificate is valid. Runs
 * on one daemon thread, {@code <owner>-tls}.
 */
final class CertificateMonitor implements AutoCloseable {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");
    private static final Duration WARN_BEFORE_EXPIRY = Duration.ofDays(7);
    private static final long WARN_AGAIN_NANOS = TimeUnit.HOURS.toNanos(12);

    private static final long CLOSE_SECONDS = 2;

    private final String owner;
    private final Renewable tls;
    private final ScheduledExecutorService executor;
    private final LogGate gate = new LogGate(WARN_AGAIN_NANOS);
    private @Nullable String lastFailure;
    private volatile @Nullable Thread thread;

    CertificateMonitor(String owner, Renewable tls, Duration interval) {
        this.owner = owner;
        this.tls = tls;
        executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread created = new Thread(task, owner + "-tls");
            created.setDaemon(true);
            thread = created;
            return created;
        });
        executor.scheduleWithFixedDelay(this::renewIfChanged, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void renewIfChanged() {
        try {
            TlsOptions renewed = tls.options().ifChanged();
            if (renewed != null) {
                tls.renew(renewed);
            }
            lastFailure = null;
        } catch (IOException | RuntimeException e) { // the previous certificates stay in use
            String failure = IoErrors.reason(e);
            if (!failure.equals(lastFailure)) { // logged once
                lastFailure = failure;
                LOG.warn("{}: the changed certificates are not used, those from before are: {}", owner, failure);
            }
        }
        X509Certificate own = tls.options().own();
        if (own != null) {
            Instant end = own.getNotAfter().toInstant();
            if (isOverdue(own.getNotBefore().toInstant(), end, Instant.now())
                    && gate.opens("expiry", System.nanoTime())) {
                LOG.warn("{}: this node's certificate expires at {}: renew it, the files are read again", owner, end);
            }
        }
    }

    /** Returns whether a certificate is in its last week, and in the last tenth of its life. */
    static boolean isOverdue(Instant issued, Instant end, Instant now) {
        return now.plus(WARN_BEFORE_EXPIRY).isAfter(end)
                && now.plus(Duration.between(issued, end).dividedBy(10)).isAfter(end);
    }

    @Override
    public void close() {
        executor.shutdownNow();
        Thread running = Objects.requireNonNull(thread);
        try {
            TimeUnit.SECONDS.timedJoin(running, CLOSE_SECONDS); // awaitTermination returns before the thread ends
            if (running.isAlive()) {
                LOG.warn("{}: the files of certificates are still being read", owner);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
