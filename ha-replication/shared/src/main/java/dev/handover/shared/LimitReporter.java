package dev.handover.shared;

import dev.handover.logging.internal.Loggers;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Reports to the group which permits this instance has given: all limits in one command, every ten milliseconds while
 * there is something to report. It also keeps the time of the limits.
 *
 * <p>That time is no wall clock. Each instance counts on from what it has seen with its monotonic clock, and the group
 * follows the one that is furthest. So wrong clocks and changes of the leader do not matter. Only a process
 * that first uses a limit after a pause in the reports takes the length of that pause from the time of the log.
 */
final class LimitReporter {
    private static final Logger LOG = Loggers.of(LimitReporter.class);
    static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** After this time without an answer, permits whose time has passed are no longer reported. */
    static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A shorter pause in the reports is not worth the error of a wall clock. */
    private static final long PAUSE_MILLIS = 1000;
    /** After this pause, every limit has all its permits again. */
    private static final long LONGEST_PAUSE_MILLIS = TimeUnit.DAYS.toMillis(30);
    /** Most limits in one command. */
    private static final int MAX = 1000;

    /** Most limits that wait to be reported. Further ones refuse, so that memory is bounded while the group is away. */
    private static final int MAX_WAITING = 100_000;

    private static final long UNSET = Long.MIN_VALUE;

    /** What becomes of the permits that this instance gives. */
    enum Mode {
        /** It has not been in sync yet, and gives none. */
        UNKNOWN,
        /** The group counts them. */
        REPORTING,
        /** The group refuses all writes. */
        REFUSING,
        /** The other site leads, and never learns of them. */
        FOLLOWING
    }

    /**
     * This instance's part of each limit, for when the group does not count its permits.
     *
     * @param rank its place among the instances, from 0
     * @param sinceNanos when the mode began, by the monotonic clock
     */
    record Share(Mode mode, int instances, int rank, long sinceNanos) {}

    /** What the limits need from the rest. */
    interface Group {
        /** Returns the time of a monotonic clock. */
        long nanoTime();

        /** Returns the time of the log; 0 while it is not known. */
        long timeMillis();

        /** Runs the task later on another thread. */
        void after(long nanos, Runnable task);

        CompletableFuture<byte[]> send(Request.Use use);

        /** Returns what this replica knows. */
        LimitTable limits();

        Share share(long nanos);

        /** Returns whether there is memory for another limit. */
        boolean hasRoom();

        /** Returns whether buckets stay until the end, because a simulation must not depend on garbage collections. */
        default boolean keepsUnusedBuckets() {
            return false;
        }

        /** Begins to have this replica's copy confirmed. */
        void startConfirmations();

        /** Returns whether this replica's copy was complete a moment ago. */
        boolean isConfirmed(long nanos);
    }

    private record Key(String name, long permits, long perNanos) {}

    private static final class Known extends WeakReference<LimitBucket> {
        final Key key;

        Known(Key key, LimitBucket bucket, ReferenceQueue<LimitBucket> unused) {
            super(bucket, unused);
            this.key = key;
        }
    }

    private final Group group;
    private final Map<Key, Known> known = new ConcurrentHashMap<>();
    private final Collection<LimitBucket> kept = new ConcurrentLinkedQueue<>();
    private final ReferenceQueue<LimitBucket> unused = new ReferenceQueue<>();
    private final ConcurrentLinkedQueue<LimitBucket> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean busy = new AtomicBoolean();
    private final AtomicInteger waiting = new AtomicInteger();
    /** How far the time of the limits is ahead of this process's monotonic clock. It begins with the first report. */
    private final AtomicLong aheadNanos = new AtomicLong(UNSET);

    private volatile boolean pauseIsCounted;
    private volatile LimitTable seen = LimitTable.NONE;
    /** When the report was sent that has no answer, by the monotonic clock; {@link Long#MAX_VALUE} if all have. */
    private volatile long waitsSince = Long.MAX_VALUE;

    private volatile long sentNanos;
    /** Lowered if {@code maxCommandBytes} is small, or names are long. */
    private volatile int most = MAX;

    LimitReporter(Group group) {
        this.group = group;
        sentNanos = group.nanoTime() - REPORT_NANOS;
    }

    /** Returns the same object for the same settings, as long as it is used. */
    LimitBucket bucket(String name, long permits, long perNanos) {
        for (Object old = unused.poll(); old != null; old = unused.poll()) {
            known.remove(((Known) old).key, old);
        }
        Key key = new Key(name, permits, perNanos);
        while (true) {
            Known present = known.get(key);
            LimitBucket bucket = present == null ? null : present.get();
            if (bucket != null) {
                return bucket;
            }
            bucket = new LimitBucket(this, name, permits, perNanos);
            Known next = new Known(key, bucket, unused);
            if (present == null ? known.putIfAbsent(key, next) == null : known.replace(key, present, next)) {
                if (group.keepsUnusedBuckets()) {
                    kept.add(bucket);
                }
                return bucket;
            }
        }
    }

    // ---- what is known

    long nanoTime() {
        return group.nanoTime();
    }

    /** Returns the time of the limits at this time of the monotonic clock. */
    long groupNanos(long now) {
        long ahead = aheadNanos.get();
        return ahead == UNSET ? 0 : now + ahead;
    }

    private void follow(long groupNanos) {
        aheadNanos.accumulateAndGet(groupNanos - group.nanoTime(), Math::max);
    }

    /** Returns what the group knows of all limits. */
    LimitTable newest() {
        LimitTable newest = group.limits();
        if (newest.millis() != 0 && (newest != seen || !pauseIsCounted)) {
            follow(newest.nanos() + (pauseIsCounted ? 0 : countPause(newest)));
            seen = newest;
        }
        return newest;
    }

    /** Returns the time since the last report, which this process has not counted. */
    private long countPause(LimitTable limits) {
        long nowMillis = group.timeMillis();
        pauseIsCounted = nowMillis != 0;
        long millis = nowMillis - limits.millis();
        return millis < PAUSE_MILLIS ? 0 : TimeUnit.MILLISECONDS.toNanos(Math.min(millis, LONGEST_PAUSE_MILLIS));
    }

    /** Returns for how long a report waits for its answer. */
    long silentNanos(long now) {
        long since = waitsSince;
        return since == Long.MAX_VALUE ? 0 : now - since;
    }

    Share share(long now) {
        return group.share(now);
    }

    void startConfirmations() {
        group.startConfirmations();
    }

    /** Returns whether this instance and the group have known each other's permits a moment ago. */
    boolean knowsAllPermits(Share share, long now) {
        return share.mode() == Mode.REPORTING
                && group.isConfirmed(now)
                && silentNanos(now) <= CopyConfirmations.VALID_NANOS;
    }

    /** Returns whether a limit that the group does not have may give a permit. Its report removes unused ones. */
    boolean hasRoom(LimitTable limits, long now) {
        return waiting.get() < MAX_WAITING
                && (group.hasRoom() || limits.all().dueMillis() <= TimeUnit.NANOSECONDS.toMillis(groupNanos(now)));
    }

    // ---- reports

    /** A bucket has something to report. */
    void report(LimitBucket bucket) {
        enqueue(bucket);
        schedule();
    }

    private void enqueue(LimitBucket bucket) {
        waiting.incrementAndGet();
        queue.add(bucket);
    }

    private List<LimitBucket> dequeue() {
        List<LimitBucket> buckets = new ArrayList<>();
        while (buckets.size() < most) {
            LimitBucket bucket = queue.poll();
            if (bucket == null) {
                break;
            }
            waiting.decrementAndGet();
            bucket.queued.set(false); // before the count, so that nothing is forgotten
            buckets.add(bucket);
        }
        return buckets;
    }

    private void requeue(LimitBucket bucket) {
        if (bucket.queued.compareAndSet(false, true)) {
            enqueue(bucket);
        }
    }

    private void schedule() {
        if (!queue.isEmpty() && busy.compareAndSet(false, true)) {
            long delay = sentNanos + REPORT_NANOS - group.nanoTime();
            group.after(delay, this::send);
        }
    }

    private void send() {
        long now = group.nanoTime();
        sentNanos = now;
        List<LimitBucket> buckets = dequeue();
        if (group.share(now).mode() == Mode.FOLLOWING) {
            keepIndebted(buckets, now);
            return;
        }
        List<Request.Used> reports = new ArrayList<>();
        int[] places = new int[buckets.size()];
        for (int i = 0; i < places.length; i++) {
            buckets.get(i).beginReport(reports);
            places[i] = reports.size() - 1;
        }
        if (waitsSince == Long.MAX_VALUE) {
            waitsSince = now;
        }
        group.send(new Request.Use(groupNanos(now), reports)).whenComplete((answer, failure) -> {
            if (failure == null) {
                answered(buckets, places, Answers.numbers(answer).slice().asLongBuffer());
            } else {
                failed(buckets, places, reports, failure);
            }
        });
    }

    /** Keeps the buckets whose permits are used up, because the application may not, and they are the only record. */
    private void keepIndebted(List<LimitBucket> buckets, long now) {
        waitsSince = Long.MAX_VALUE;
        buckets.stream().filter(bucket -> bucket.forgetPast(now)).forEach(this::requeue);
        group.after(AGAIN_NANOS, () -> {
            busy.set(false);
            schedule();
        });
    }

    private void answered(List<LimitBucket> buckets, int[] places, LongBuffer answer) {
        waitsSince = Long.MAX_VALUE;
        follow(answer.get(0));
        pauseIsCounted |= seen.millis() == 0; // this process has made one of the first reports
        for (int i = 0; i < places.length; i++) {
            buckets.get(i).reported(answer.get(1 + places[i]));
        }
        busy.set(false);
        schedule();
    }

    private void failed(List<LimitBucket> buckets, int[] places, List<Request.Used> reports, Throwable failure) {
        boolean tooMany = SharedClient.isTooLong(failure) && buckets.size() > 1;
        if (tooMany) {
            most = buckets.size() / 2;
        }
        boolean refused = tooMany || SharedClient.isRefusal(failure);
        long now = group.nanoTime();
        boolean longAway = silentNanos(now) > FORGET_NANOS;
        for (int i = 0; i < places.length; i++) {
            LimitBucket bucket = buckets.get(i);
            bucket.notReported(refused ? reports.get(places[i]).count() : 0); // if unknown, not a second time
            if (!longAway || bucket.forgetPast(now)) {
                requeue(bucket);
            }
        }
        if (tooMany || !SharedClient.isOver(failure)) {
            group.after(tooMany ? 0 : AGAIN_NANOS, this::send);
        } else if (SharedClient.isTooLong(failure)) {
            LOG.error("no rate limit is reported any more, so this instance gives only its part of each", failure);
        }
    }
}
