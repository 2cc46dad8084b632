package dev.handover.continuity.internal.availability;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaFaultedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends reads to the leaders of this node's groups, as the application's callers do. Groups that are watched are read
 * once a second. From the first suspicion of their leader until a read is answered, they are read every few
 * milliseconds. Otherwise there are no timers and no messages, so that idle groups rest. Any thread may call it.
 */
public final class AvailabilityProbe implements AutoCloseable {
    /** Starts a read that only the present leader can confirm. Returns null if this node has not joined the group. */
    @FunctionalInterface
    public interface Reader extends Function<GroupId, @Nullable CompletableFuture<?>> {}

    private static final Logger LOG = Loggers.of(AvailabilityProbe.class);
    private static final long EVERY_MILLIS = 1000;
    private static final long HURRIED_MILLIS = 3;
    /** After about a minute, the reads of each second are exact enough. */
    private static final int MAX_HURRIED = 20_000;
    /** Maximum number of unanswered reads for one group. */
    private static final int MAX_UNDER_WAY = 8;
    /** Maximum number of groups that are read in one turn. If there are more, each is read less often. */
    private static final int MAX_IN_TURN = 64;

    private final Environment environment;
    private final Reader reader;
    private final long toleratedNanos;
    private final AvailabilityFile file;
    private final Map<GroupId, ProbeResults> groups = new ConcurrentHashMap<>();
    // Guarded by this:
    private @Nullable Registration everySecond;
    private int next;
    private boolean closed;

    /**
     * Creates the reads, which begin with {@link #watch}.
     *
     * @param tolerated how long callers may wait
     * @param file saves the measurements
     */
    public AvailabilityProbe(Environment environment, Reader reader, Duration tolerated, AvailabilityFile file) {
        this.environment = environment;
        this.reader = reader;
        toleratedNanos = tolerated.toNanos();
        this.file = file;
    }

    /** Sets the groups that are read once a second. If there are none, nothing runs. */
    public void watch(Collection<GroupId> wanted) {
        synchronized (this) {
            for (GroupId group : List.copyOf(groups.keySet())) {
                ProbeResults left = wanted.contains(group) ? null : groups.remove(group);
                if (left != null) {
                    file.measured(group, left);
                }
            }
            wanted.forEach(this::of);
            if (wanted.isEmpty() || closed) {
                stop();
            } else if (everySecond == null) {
                everySecond = environment.timers().every(EVERY_MILLIS, TimeUnit.MILLISECONDS, this::turn);
            }
        }
    }

    private void stop() {
        Registration scheduled = everySecond;
        everySecond = null;
        if (scheduled != null) {
            scheduled.close();
        }
    }

    private ProbeResults of(GroupId group) {
        return groups.computeIfAbsent(group, id -> new ProbeResults(toleratedNanos, file.meter(group)));
    }

    /** Returns the results of the group's reads; null if it is not watched. */
    public @Nullable ProbeResults found(GroupId group) {
        return groups.get(group);
    }

    /** Returns whether all groups have served their callers in time since then; empty if none was read. */
    public Optional<Boolean> servedSince(long sinceNanos) {
        long now = environment.nanoTime();
        return groups.values().stream()
                .flatMap(group -> group.servedSince(sinceNanos, now).stream())
                .reduce(Boolean::logicalAnd);
    }

    /**
     * Reports that the leader may be lost. If the group is watched, it is read in short intervals until a read is
     * answered.
     *
     * @param silence for how long the leader had not served at that time
     */
    public void suspect(GroupId group, long sinceNanos, Duration silence) {
        ProbeResults reads = groups.get(group);
        if (reads != null && reads.suspect(sinceNanos, silence.toNanos())) {
            hurried(group, reads, MAX_HURRIED);
        }
    }

    private void hurried(GroupId group, ProbeResults reads, int left) {
        synchronized (this) {
            if (closed || left == 0 || groups.get(group) != reads || !reads.isSuspected()) {
                return;
            }
        }
        ask(group, reads);
        environment.timers().after(HURRIED_MILLIS, TimeUnit.MILLISECONDS, new Hurried(this, group, reads, left - 1));
    }

    /** A class instead of a lambda, because linking a lambda would delay a failover. */
    private record Hurried(AvailabilityProbe owner, GroupId group, ProbeResults reads, int left) implements Runnable {
        @Override
        public void run() {
            owner.hurried(group, reads, left);
        }
    }

    private void turn() {
        List<Map.Entry<GroupId, ProbeResults>> all = List.copyOf(groups.entrySet());
        int from;
        synchronized (this) {
            from = next;
            next = all.isEmpty() ? 0 : (next + Math.min(all.size(), MAX_IN_TURN)) % all.size();
        }
        for (int i = 0; i < Math.min(all.size(), MAX_IN_TURN); i++) {
            Map.Entry<GroupId, ProbeResults> group = all.get((from + i) % all.size());
            ask(group.getKey(), group.getValue());
        }
        file.saveSometimes(groups);
    }

    private void ask(GroupId group, ProbeResults reads) {
        long askedNanos = environment.nanoTime();
        if (!reads.ask(askedNanos, MAX_UNDER_WAY)) {
            return;
        }
        CompletableFuture<?> answer;
        try {
            answer = reader.apply(group);
        } catch (RuntimeException e) {
            LOG.debug("cannot read in group {}", group, e);
            answer = null;
        }
        if (answer == null) {
            reads.cannotAsk();
            return;
        }
        answer.whenComplete((result, failure) -> {
            if (failure == null) {
                reads.answered(askedNanos, environment.nanoTime(), environment.currentTimeMillis());
            } else if (isOwnEnd(failure)) {
                reads.cannotAsk();
            } else {
                reads.failed();
            }
        });
    }

    /**
     * Returns whether the read failed because this node's own replica has stopped. That says nothing about the group.
     */
    private static boolean isOwnEnd(Throwable failure) {
        Throwable reason =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return reason instanceof ReplicaClosedException || reason instanceof ReplicaFaultedException;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            stop();
        }
        file.close(groups);
        groups.clear();
    }
}
