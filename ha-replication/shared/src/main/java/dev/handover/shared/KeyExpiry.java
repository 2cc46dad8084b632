package dev.handover.shared;

import dev.handover.Role;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Removes the keys of rate limits that have all their permits again, once a second unless more are due than fit into a
 * command. The leader does it. Another instance does it a minute later, in case the leader's application does not use
 * its {@link SharedState}. Without keys, there is no timer.
 */
final class KeyExpiry implements Runnable {
    private static final Logger LOG = Loggers.of(KeyExpiry.class);
    private static final int MAX_BYTES = 32 << 10;
    private static final long PAUSE_MILLIS = 1000;
    private static final long OTHERS_LATER_MILLIS = 60_000;
    /** After this time the role is read again. */
    private static final long LONGEST_WAIT_MILLIS = 10_000;

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;
    private final LimitReporter reporter;

    /** When the next look is due, in the time of the limits. Keys that are due later do not cause one. */
    private volatile long nextMillis = Trie.Timed.NEVER;

    // Guarded by this.
    /** The number of the timer that counts. */
    private long timer;
    /** Lowered if {@code maxCommandBytes} is small. */
    private int maxBytes = MAX_BYTES;

    private boolean ended;

    KeyExpiry(SharedClient calls, SharedMachine machine, LimitReporter reporter) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        this.reporter = reporter;
        machine.listen(this);
        run();
    }

    synchronized void end() {
        machine.unlisten(this);
        ended = true;
    }

    /** After each command, on the node's own thread. */
    @Override
    public void run() {
        if (machine.wasReady()) {
            reporter.newest(); // learns the time of the limits from a report while that is fresh
        }
        if (machine.content().limits().keyed().all().dueMillis() < nextMillis) {
            keyBecameDueEarlier();
        }
    }

    private synchronized void keyBecameDueEarlier() {
        if (nextMillis != Long.MIN_VALUE) {
            pause(0);
        }
    }

    /** Looks again after this time, and not before. */
    private void pause(long millis) {
        nextMillis = Long.MIN_VALUE;
        scheduleCheck(millis);
    }

    private void scheduleCheck(long millis) {
        long number = ++timer;
        environment.timers().after(millis, TimeUnit.MILLISECONDS, () -> expireIdleKeys(number));
    }

    private synchronized void expireIdleKeys(long number) {
        if (number != timer || ended) {
            return;
        }
        calls.ifOver(this::end); // otherwise timers would keep the state of a closed node
        nextMillis = Trie.Timed.NEVER; // before the copy is read, so that no change is missed
        KeyedLimits keyed = machine.content().limits().keyed();
        if (keyed.keys() == 0) {
            return;
        }
        if (!machine.wasReady() || calls.followsOtherSite()) {
            pause(machine.wasReady() ? LONGEST_WAIT_MILLIS : PAUSE_MILLIS);
            return;
        }
        reporter.newest();
        long nanos = reporter.groupNanos(environment.nanoTime());
        boolean leads = calls.log().status().role() == Role.LEADER;
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos) - (leads ? 0 : OTHERS_LATER_MILLIS);
        long due = keyed.all().dueMillis();
        if (due <= millis) {
            nextMillis = Long.MIN_VALUE;
            send(keyed, nanos, millis);
        } else {
            nextMillis = due;
            scheduleCheck(Math.min(due - millis, LONGEST_WAIT_MILLIS));
        }
    }

    private void send(KeyedLimits keyed, long nanos, long millis) {
        List<BurstReport.Idle> idle = new ArrayList<>();
        int[] bytes = {0};
        boolean all = keyed.all().forEachDue(millis, (name, limit) -> {
            List<String> keys = new ArrayList<>();
            idle.add(new BurstReport.Idle(name, keys));
            bytes[0] += BurstReport.headerBytes(name);
            return limit.debts().forEachDue(millis, (key, debt) -> {
                keys.add(key);
                bytes[0] += 2 * BurstReport.KEY_CHARS;
                return bytes[0] < maxBytes;
            });
        });
        LimitGroup.apply(calls, new BurstReport(nanos, List.of(), idle))
                .whenComplete((answer, failure) -> sent(all, failure));
    }

    private synchronized void sent(boolean all, @Nullable Throwable failure) {
        if (failure == null) {
            pause(all ? PAUSE_MILLIS : 0);
        } else if (SharedClient.isTooLong(failure) && maxBytes > 1) {
            maxBytes /= 2;
            pause(0);
        } else if (SharedClient.isOver(failure)) {
            end();
        } else {
            LOG.debug("idle keys of rate limits were not removed; the next attempt follows", failure);
            pause(PAUSE_MILLIS);
        }
    }
}
