package dev.handover.guard;

import io.github.resilience4j.bulkhead.Bulkhead;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one guard that still run, although they were given up or are overdue (older than the time limit). As
 * many given-up calls as the bulkhead has permits may run without one. Further ones keep their permits, so a guard
 * blocks at most twice its bulkhead. Any thread.
 */
final class LateCalls {
    /** Resilience4j's default duration of a slow call. */
    static final Duration SLOW = Duration.ofSeconds(60);

    /** Overdue calls that keep their permit to the end: blocking ones, and those in the application's bulkhead. */
    final AtomicInteger overdueWithPermit = new AtomicInteger();

    /** Stages that were given up and have not ended. They block no thread, so they are only shown. */
    final AtomicInteger withoutThread = new AtomicInteger();

    private final AtomicInteger otherOverdue = new AtomicInteger();
    private final Time time;
    private final Consumer<@Nullable Bulkhead> release;
    /** Permits that are withheld. They belong to no particular call, so any call that ends returns one. */
    private final Deque<Bulkhead> withheld = new ArrayDeque<>();

    private volatile int givenUp;
    private volatile int withoutPermit;
    private volatile long answersExpectedUntil;

    LateCalls(Time time, Consumer<@Nullable Bulkhead> release) {
        this.time = time;
        this.release = release;
        answersExpectedUntil = time.nanos();
    }

    /**
     * Takes over a call that was given up, and its permit.
     *
     * @param lasting whether the call has a permit of the application's bulkhead instead, which it returns itself
     * @param overdueInNanos the rest of its time limit; {@link Long#MAX_VALUE} if there is none
     */
    void add(@Nullable Bulkhead held, boolean lasting, int bound, CompletableFuture<?> end, long overdueInNanos) {
        release.accept(enter(held, bound));
        AtomicInteger overdue = lasting ? overdueWithPermit : otherOverdue;
        AtomicBoolean decided = new AtomicBoolean();
        Runnable expire = () -> overdue.addAndGet(decided.compareAndSet(false, true) ? 1 : 0);
        if (overdueInNanos <= 0) {
            expire.run();
        } else if (overdueInNanos != Long.MAX_VALUE) {
            time.after(overdueInNanos, expire);
        }
        end.whenComplete((value, failure) -> {
            overdue.addAndGet(decided.compareAndSet(false, true) ? 0 : -1);
            release.accept(exit());
        });
    }

    /** Returns the permit to release; null if it is withheld. */
    private synchronized @Nullable Bulkhead enter(@Nullable Bulkhead held, int bound) {
        boolean withholds = held != null && withoutPermit >= bound && withheld.add(held);
        setGivenUp(givenUp + 1);
        return withholds ? null : held;
    }

    private synchronized @Nullable Bulkhead exit() {
        Bulkhead permit = withheld.poll();
        setGivenUp(givenUp - 1);
        return permit;
    }

    private void setGivenUp(int calls) {
        givenUp = calls;
        withoutPermit = calls - withheld.size();
    }

    /** Returns the number of calls that were given up and still run. */
    int givenUp() {
        return givenUp + withoutThread.get();
    }

    int overdue() {
        return overdueWithPermit.get() + otherOverdue.get();
    }

    /** Records that an overdue call was answered after this time. The next answer may take twice as long. */
    synchronized void answered(long nanos) {
        long now = time.nanos();
        answersExpectedUntil = now + Math.max(answersExpectedUntil - now, Math.min(2 * nanos, SLOW.toNanos()));
    }

    /** Returns whether an overdue call was answered recently, so that the service is slow and does not hang. */
    boolean areAnswered() {
        return answersExpectedUntil - time.nanos() > 0;
    }

    /** Returns the number of overdue calls, without that many of those that were given up. */
    int overdueBeyond(int givenUpCalls) {
        return overdueWithPermit.get() + Math.max(0, otherOverdue.get() - givenUpCalls);
    }

    /** Returns whether overdue calls hold at least half of this number of permits. */
    boolean fill(int permits) {
        int held = overdueBeyond(withoutPermit);
        return held > 0 && 2L * held >= permits;
    }
}
