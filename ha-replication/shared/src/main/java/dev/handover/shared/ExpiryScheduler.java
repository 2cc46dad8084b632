package dev.handover.shared;

import dev.handover.Role;
import dev.handover.internal.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Removes entries when their time to live has ended. The leader does it at once. Another instance does it a second
 * later, in case the leader does not use its {@link SharedState}. Nothing is sent before
 * an entry is due, except by a follower whose {@link SteadyClock} is in doubt. Reads do not depend on this: they leave
 * out what is due.
 */
final class ExpiryScheduler implements Runnable {
    /** How many entries one command removes at most, and how many bytes their names have. */
    private static final int MAX_KEYS = 1000;

    private static final int MAX_BYTES = 64 << 10;

    private static final long OTHERS_LATER_MILLIS = 1000;
    /** After this time the clock is read again, because it can be set. */
    private static final long LONGEST_WAIT_MILLIS = 1000;
    /** The clock of the log can be a little behind that of the leader. */
    private static final long SHORTEST_WAIT_MILLIS = 20;

    private static final long NONE = Long.MAX_VALUE;

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;

    // Guarded by this.
    /** When the next timer fires, in nanoseconds; {@link #NONE} if there is no timer. */
    private long timerNanos = NONE;

    /** Lowered if {@code maxCommandBytes} is small. */
    private int maxKeys = MAX_KEYS;

    private boolean sending;
    private boolean ended;

    /** When the earliest entry is due for which there is a timer. */
    private volatile long noticedMillis = NONE;

    ExpiryScheduler(SharedClient calls, SharedMachine machine) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        machine.listen(this);
        run();
    }

    void end() {
        machine.unlisten(this);
        synchronized (this) {
            ended = true;
        }
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    /** After each command, on the node's own thread. */
    @Override
    public void run() {
        long due = machine.content().maps().dueMillis();
        if (due < noticedMillis || due != NONE && machine.doubtsTime()) {
            expireDue();
        }
    }

    /** Sends a command if an entry is due or the time is in doubt; otherwise waits for the next one. */
    private synchronized void expireDue() {
        long due = machine.content().maps().dueMillis();
        noticedMillis = due;
        if (due == NONE || sending || ended) {
            return;
        }
        boolean leads = calls.log().status().role() == Role.LEADER;
        long now = calls.log().timeMillis() - (leads ? 0 : OTHERS_LATER_MILLIS);
        if (!machine.wasReady() || calls.followsOtherSite()) {
            scheduleCheck(LONGEST_WAIT_MILLIS);
        } else if (due <= now || !leads && machine.doubtsTime()) {
            send(now);
        } else {
            scheduleCheck(Math.min(due - now, LONGEST_WAIT_MILLIS));
        }
    }

    private void scheduleCheck(long millis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(Math.max(millis, SHORTEST_WAIT_MILLIS));
        long at = environment.nanoTime() + nanos;
        if (timerNanos == NONE || at - timerNanos < -TimeUnit.MILLISECONDS.toNanos(SHORTEST_WAIT_MILLIS)) {
            timerNanos = at;
            environment.timers().after(nanos, TimeUnit.NANOSECONDS, () -> fired(at));
        }
    }

    private synchronized void fired(long at) {
        if (timerNanos == at) { // otherwise there is an earlier one
            timerNanos = NONE;
            calls.ifOver(this::end); // otherwise timers would keep the state of a closed node
            expireDue();
        }
    }

    private void send(long now) {
        List<Request.Key> keys = new ArrayList<>();
        int[] bytes = {0};
        machine.content().maps().forEachDue(now, (map, table) -> table.entries().forEachDue(now, (key, entry) -> {
            keys.add(new Request.Key(map, key));
            bytes[0] += map.length() + key.length();
            return keys.size() < maxKeys && bytes[0] < MAX_BYTES;
        }));
        sending = true;
        calls.sendTimed(new Request.Expire(keys))
                .whenComplete((answer, failure) ->
                        sent(keys.size(), failure == null && Answers.number(answer) != 0, failure));
    }

    private synchronized void sent(int keys, boolean removed, @Nullable Throwable failure) {
        sending = false;
        if (failure != null && SharedClient.isTooLong(failure) && keys > 1) {
            maxKeys = keys / 2;
            expireDue();
        } else if (failure != null && SharedClient.isOver(failure)) {
            end();
        } else if (removed) {
            expireDue();
        } else {
            scheduleCheck(SHORTEST_WAIT_MILLIS * 10);
        }
    }
}
