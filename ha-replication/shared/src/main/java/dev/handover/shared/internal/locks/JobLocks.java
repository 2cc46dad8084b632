package dev.handover.shared.internal.locks;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Locks of scheduled jobs, which last at least and at most a given time, whatever happens to their holders. A {@code
 * SharedLock} would not do: it goes to another process after ten seconds of silence, while the job may still run.
 *
 * <p>Each job has a map, and is locked while that has an entry. All entries have a time to live, so the log measures
 * the times. Their value is the id of the run that has written them:
 *
 * <pre>
 * lock          the longest time. Only one run can put it
 * most/ID/N     the longest time after an extension
 * least/ID/N    the shortest time. A release leaves it
 * </pre>
 *
 * <p>A run has the lock if it has put {@code lock} and then sees no entry of another run. An extension puts its entry
 * before it removes the former one, and is valid if that still existed. So the map is never empty in between. These
 * commands work at every feature level, and a release needs no room. Other maps leave them a reserve. Any thread.
 */
public final class JobLocks {
    private static final Logger LOG = Loggers.of(JobLocks.class);
    private static final String MAP_PREFIX = "handover.jobs/";
    private static final String LOCK = "lock";
    private static final String MOST = "most/";
    private static final String LEAST = "least/";
    /** The entries of older abandoned runs end with their time to live. */
    private static final int MAX_ABANDONED = 1000;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private enum Phase {
        HELD,
        EXTENDING,
        RELEASED
    }

    private final Environment environment;
    private final SharedState shared;
    private final ReplicatedLog log;
    private final String process;
    private final AtomicLong runs = new AtomicLong();
    /** Runs that have ended, and whose entries may not have been removed. Guarded by itself. */
    private final Set<String> abandoned = new LinkedHashSet<>();

    /** Returns whether this entry of a map says that a run holds a lock. */
    public static boolean isHeldBy(String map, String key) {
        return map.startsWith(MAP_PREFIX) && !key.startsWith(LEAST);
    }

    public JobLocks(SharedState shared) {
        this.shared = shared;
        SharedAccess access = shared.internals();
        access.reserveFor(MAP_PREFIX);
        log = access.log();
        environment = Environment.ofHolder(log);
        process = environment.randomUuid().toString();
    }

    /**
     * Locks a job, without waiting for another run.
     *
     * @return null if the job is locked, or another site or colour runs the jobs
     * @throws HandoverException if the group does not answer or is full; the job must not run
     */
    public @Nullable Run tryLock(String job, Duration atMost, Duration atLeast) {
        if (followsOtherSite() || log.leadership().internals().isHeldBack()) {
            return null;
        }
        SharedMap<String, String> entries = shared.map(MAP_PREFIX + job);
        Run run = new Run(job, entries);
        try {
            // The first read may join the group, whose colour is known only then.
            return isFree(entries) && !log.leadership().internals().isHeldBack() && run.acquire(atMost, atLeast)
                    ? run
                    : null;
        } catch (HandoverException e) {
            if (followsOtherSite()) { // it was not known before this instance was in sync
                return null;
            }
            throw e;
        }
    }

    private boolean followsOtherSite() {
        Configuration configuration = log.status().configuration();
        return configuration != null && configuration.followsOtherSite();
    }

    /** Removes what abandoned runs have left. Otherwise only reads, so that a locked job costs no write. */
    private boolean isFree(SharedMap<String, String> entries) {
        boolean free = true;
        for (Map.Entry<String, String> entry : new TreeMap<>(entries.view()).entrySet()) {
            if (!entry.getKey().startsWith(LEAST) && isAbandoned(entry.getValue())) {
                remove(entries, entry.getKey(), entry.getValue());
            } else {
                free = false;
            }
        }
        return free;
    }

    /** Removes an entry of this run, and returns whether it existed. */
    private static boolean remove(SharedMap<String, String> entries, String key, String id) {
        if (!key.equals(LOCK)) {
            return entries.remove(key);
        }
        boolean[] existed = {false};
        entries.compute(key, present -> {
            existed[0] = id.equals(present);
            return existed[0] ? null : present;
        });
        return existed[0];
    }

    private boolean isAbandoned(String id) {
        synchronized (abandoned) {
            return abandoned.contains(id);
        }
    }

    private void abandon(String id) {
        synchronized (abandoned) {
            abandoned.add(id);
            if (abandoned.size() > MAX_ABANDONED) {
                abandoned.remove(abandoned.iterator().next());
            }
        }
    }

    private long endOf(Duration time) {
        return environment.nanoTime() + Math.min(TimeUnit.NANOSECONDS.convert(time), Long.MAX_VALUE / 2);
    }

    /** Zero is no time to live. */
    private static Duration aboveZero(Duration time) {
        return time.isZero() ? Duration.ofMillis(1) : time;
    }

    /** One run of a job. Its calls must not overlap, except that {@link #release} ends {@link #extendInTime}. */
    public final class Run {
        private final String job;
        private final SharedMap<String, String> entries;
        private final String id = process + "/" + runs.incrementAndGet();
        /** The entries for the longest time that may exist. The first one has locked the job without a gap. */
        private final List<String> most = new ArrayList<>(List.of(LOCK));

        private final List<String> least = new ArrayList<>();
        private long keys;
        /** The lock lasts at least until then. */
        private long endNanos;

        private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.HELD);

        private Run(String job, SharedMap<String, String> entries) {
            this.job = job;
            this.entries = entries;
        }

        private boolean acquire(Duration atMost, Duration atLeast) {
            endNanos = endOf(atMost);
            try {
                if (entries.putIfAbsent(LOCK, id, aboveZero(atMost)) != null) {
                    return false;
                }
                if (!entries.view().values().stream().allMatch(id::equals)) {
                    remove(entries, LOCK, id);
                    return false;
                }
                keepAtLeast(atLeast);
                return true;
            } catch (OverloadedException e) {
                release(); // there may have been room for the first entry only
                throw e;
            } catch (RuntimeException e) {
                abandon(id);
                throw e;
            }
        }

        private void keepAtLeast(Duration time) {
            int earlier = least.size();
            if (!time.isZero()) {
                put(least, LEAST, time);
            }
            removeFirst(least, earlier);
        }

        private String put(List<String> known, String kind, Duration time) {
            String key = kind + id + "/" + ++keys;
            known.add(key); // before the call, whose outcome may be unknown
            try {
                entries.put(key, id, time);
            } catch (HandoverException e) {
                if (e.retry() == HandoverException.Retry.SAFE) {
                    known.remove(key);
                }
                throw e;
            }
            return key;
        }

        private void removeFirst(List<String> known, int count) {
            for (int i = 0; i < count; i++) {
                remove(entries, known.get(0), id);
                known.remove(0);
            }
        }

        /**
         * Replaces both times, counted from now.
         *
         * @return false if the lock has expired
         * @throws HandoverException if the group does not answer or is full. The lock then has the former times or the
         *     new ones, and must still be released
         */
        public boolean extend(Duration atMost, Duration atLeast) {
            long nextEndNanos = endOf(atMost);
            String next = put(most, MOST, aboveZero(atMost));
            if (!removeFormer(next, nextEndNanos)) {
                remove(entries, next, id);
                most.remove(next);
                return false;
            }
            List<String> unconfirmed = new ArrayList<>(most.subList(1, most.size() - 1));
            most.remove(next);
            most.set(0, next);
            endNanos = nextEndNanos;
            for (String key : unconfirmed) {
                remove(entries, key, id);
                most.remove(key);
            }
            keepAtLeast(atLeast);
            return true;
        }

        /** If the outcome is unknown, the next attempt would take the missing entry for an expiry. */
        private boolean removeFormer(String next, long nextEndNanos) {
            boolean isInTime = environment.nanoTime() - endNanos < 0;
            try {
                return remove(entries, most.get(0), id);
            } catch (HandoverException e) {
                if (isInTime) {
                    most.remove(next);
                    most.add(0, next);
                    endNanos = nextEndNanos;
                }
                throw e;
            }
        }

        /**
         * Does the same as {@link #extend}, and repeats it after a failure for as long as the lock lasts.
         *
         * @return false if the lock has expired, or was released meanwhile
         */
        public boolean extendInTime(Duration atMost, Duration atLeast) {
            if (!phase.compareAndSet(Phase.HELD, Phase.EXTENDING)) {
                return false;
            }
            boolean isExtended = false;
            try {
                isExtended = repeatExtension(atMost, atLeast);
            } finally {
                if (!phase.compareAndSet(Phase.EXTENDING, Phase.HELD)) {
                    isExtended = false;
                    free();
                }
            }
            return isExtended;
        }

        private boolean repeatExtension(Duration atMost, Duration atLeast) {
            for (boolean isFirst = true; phase.get() == Phase.EXTENDING; isFirst = false) {
                try {
                    return extend(atMost, atLeast);
                } catch (HandoverException e) {
                    if (e.retry() == HandoverException.Retry.NEVER || !pauseBeforeEnd()) {
                        throw e;
                    } else if (isFirst) {
                        LOG.warn(
                                "{}: the lock of job '{}' is not extended yet. This is repeated while it lasts: {}",
                                log.group(),
                                job,
                                e.getMessage());
                    }
                }
            }
            return false;
        }

        private boolean pauseBeforeEnd() {
            try {
                environment.sleep(RETRY_NANOS);
                return environment.nanoTime() - endNanos < 0;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        /**
         * Frees the job when its shortest time has passed, also on an interrupted thread. It never frees the lock of
         * another run. A failure is logged and not thrown, because that would hide the outcome of the job.
         */
        public void release() {
            if (phase.getAndSet(Phase.RELEASED) != Phase.EXTENDING) { // otherwise that thread does it
                free();
            }
        }

        private void free() {
            boolean interrupted = Thread.interrupted();
            try {
                removeFirst(most, most.size());
            } catch (HandoverException e) {
                abandon(id);
                LOG.warn(
                        "{}: the lock of job '{}' may not have been released. It ends when this instance tries the job"
                                + " again, or after its longest time (lockAtMostFor): {}",
                        log.group(),
                        job,
                        e.getMessage());
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
