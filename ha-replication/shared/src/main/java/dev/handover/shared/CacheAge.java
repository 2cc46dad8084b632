package dev.handover.shared;

import dev.handover.Configuration;
import dev.handover.internal.Environment;
import dev.handover.replication.Consistency;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.replication.internal.OwnCopy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps caches from returning values that were evicted or replaced. They read this instance's copy, so a hit needs a
 * read lease or the leader's confirmation. A following site has neither, and bounds the age of its copy instead. The
 * copy is confirmed every second for that, which also keeps the leases from lapsing. Any thread.
 */
final class CacheAge {
    private static final long OLDEST_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_MILLIS = 1000;
    private static final long RETRY_MILLIS = 100;
    private static final long LONGEST_WAIT_MILLIS = 100;

    private final Environment environment;
    private final ReplicatedLog log;
    private final Supplier<@Nullable Host> hosts;
    private final Predicate<Throwable> isOver;
    private final AtomicBoolean started = new AtomicBoolean();
    /** All writes that were acknowledged before this time are applied here. */
    private final AtomicLong confirmedNanos;
    /** The last confirmation that was late. Until it ends, no caller waits for another one. */
    private volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(true);

    /** @param isOver says whether the replica will never answer again after a failure */
    CacheAge(Environment environment, ReplicatedLog log, Supplier<@Nullable Host> hosts, Predicate<Throwable> isOver) {
        this.environment = environment;
        this.log = log;
        this.hosts = hosts;
        this.isOver = isOver;
        confirmedNanos = new AtomicLong(environment.nanoTime() - OLDEST_NANOS);
    }

    /** Begins to ask, until the replica ends. A replica that has a leader need not wait for the first answer. */
    void start(boolean wasReady) {
        if (started.compareAndSet(false, true)) {
            if (wasReady && log.status().leader() != null) {
                confirm(environment.nanoTime());
            }
            ask();
        }
    }

    void confirm(long nanos) {
        confirmedNanos.accumulateAndGet(nanos, (known, next) -> next - known > 0 ? next : known);
    }

    boolean isRecent() {
        return environment.nanoTime() - confirmedNanos.get() < OLDEST_NANOS;
    }

    /** Returns whether an entry that is read after this call may be returned without a confirmation. */
    boolean isCurrent(String cache, String key) {
        return log instanceof OwnCopy copy
                        && copy.isCurrent(CommandKeys.ofNamed(cache, key))
                        && copy.isCurrent(CommandKeys.ofNamed(cache, ""))
                || followsOtherSite() && isRecent();
    }

    /**
     * Asks the leader whether the copy has all acknowledged changes. Completes with false after 100 ms, and possibly on
     * one of the node's threads.
     */
    CompletableFuture<Boolean> confirmation() {
        if (followsOtherSite()) {
            return CompletableFuture.completedFuture(isRecent());
        } else if (!overdue.isDone()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> answer = log.read(Consistency.LINEARIZABLE, () -> true);
        CompletableFuture<Boolean> inTime = environment.newFuture();
        answer.whenComplete((done, failure) -> inTime.complete(failure == null));
        return environment
                .timers()
                .completeOnTimeout(inTime, false, LONGEST_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((confirmed, never) -> overdue = answer.isDone() ? overdue : answer);
    }

    /** Waits for a {@link #confirmation}. The node's own threads get none, because the answer needs them. */
    boolean awaitConfirmation() {
        Host host = hosts.get();
        return (host == null || !host.isOwnThread()) && environment.join(confirmation());
    }

    private boolean followsOtherSite() {
        Configuration configuration = log.status().configuration();
        return configuration != null && configuration.followsOtherSite();
    }

    private void ask() {
        long askedNanos = environment.nanoTime();
        boolean follows = followsOtherSite(); // which has no linearizable reads
        log.read(follows ? Consistency.LOCAL : Consistency.LINEARIZABLE, () -> true)
                .whenComplete((done, failure) -> {
                    Host host = hosts.get();
                    if (failure == null && (!follows || host == null || host.isSiteCurrent())) {
                        confirm(askedNanos);
                    }
                    askLater(failure);
                });
    }

    private void askLater(@Nullable Throwable failure) {
        if (failure == null || !isOver.test(failure)) {
            environment.timers().after(failure == null ? PAUSE_MILLIS : RETRY_MILLIS, TimeUnit.MILLISECONDS, this::ask);
        }
    }
}
