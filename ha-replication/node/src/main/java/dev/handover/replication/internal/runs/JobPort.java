package dev.handover.replication.internal.runs;

import dev.handover.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects a node with its scheduled jobs, which build on it and which it does not know. Any thread. */
public final class JobPort {

    /** The jobs' part in a stop or transfer. Each wait has a limit of its own, and never fails. */
    public interface Attachment {
        /** Ends the runs of a group for good. A run that calls this first is not awaited. */
        CompletableFuture<?> stop(GroupId group);

        /** Ends the present runs of an election, and begins no other one until the transfer has ended. */
        <T> CompletableFuture<T> afterRuns(GroupId group, Supplier<CompletableFuture<T>> transfer);

        /** Called when the node begins to close in order. */
        CompletableFuture<?> leave();

        void close();
    }

    /** Leaves a third of Kubernetes' 30 s for the rest of a stop. */
    public static final Duration DEFAULT_GRACE = Duration.ofSeconds(20);

    private final Duration drainTimeout;
    private final Duration grace;
    private final String version;
    private final BiConsumer<GroupId, Boolean> avoidance;
    private final Function<Predicate<GroupId>, CompletableFuture<?>> stopper;
    private final LingeringRuns lingering;
    private volatile @Nullable Attachment attached;
    private volatile @Nullable Instant storeRestored;
    private volatile boolean closed;

    public JobPort(
            Duration drainTimeout,
            Duration grace,
            String version,
            BiConsumer<GroupId, Boolean> avoidance,
            Function<Predicate<GroupId>, CompletableFuture<?>> stopper,
            LingeringRuns lingering) {
        this.stopper = stopper;
        this.lingering = lingering;
        this.drainTimeout = drainTimeout;
        this.grace = grace;
        this.version = version;
        this.avoidance = avoidance;
    }

    /** Returns the node's jobs, which the first call creates. */
    public synchronized Attachment attach(Supplier<Attachment> factory) {
        if (attached == null) {
            attached = factory.get();
        }
        return attached;
    }

    public LingeringRuns lingering() {
        return lingering;
    }

    public Duration drainTimeout() {
        return drainTimeout;
    }

    /** Returns how long a stop lets a scheduled run go on. */
    public Duration grace() {
        return grace;
    }

    /** Returns the version of the application; empty if the node announces none. */
    public String version() {
        return version;
    }

    /** Lowers this node's rank in a group, or restores it. May block. */
    public void avoid(GroupId group, boolean avoids) {
        avoidance.accept(group, avoids);
    }

    /** Notes that the store has lost changes, so that a job may have run without a trace in its record. */
    public void storeRestored(Instant now) {
        storeRestored = now;
    }

    /** Returns when that was last noticed; null if it never was. */
    public @Nullable Instant storeRestored() {
        return storeRestored;
    }

    public boolean isClosed() {
        return closed;
    }

    public <T> CompletableFuture<T> afterRuns(GroupId group, Supplier<CompletableFuture<T>> transfer) {
        Attachment jobs = attached;
        return jobs == null ? transfer.get() : jobs.afterRuns(group, transfer);
    }

    public CompletableFuture<?> stop(GroupId group) {
        Attachment jobs = attached;
        return jobs == null ? CompletableFuture.completedFuture(null) : jobs.stop(group);
    }

    /** Ends the jobs of these groups, and meanwhile transfers those that have no run. */
    public CompletableFuture<?> stopAll(Predicate<GroupId> groups) {
        return stopper.apply(groups);
    }

    public CompletableFuture<?> leave() {
        Attachment jobs = seal();
        return jobs == null ? CompletableFuture.completedFuture(null) : jobs.leave();
    }

    public void close() {
        Attachment jobs = seal();
        if (jobs != null) {
            jobs.close();
        }
    }

    private synchronized @Nullable Attachment seal() {
        closed = true;
        return attached;
    }
}
