package dev.handover.shared;

import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.shared.KeyQueue.Step;
import dev.handover.shared.Request.Key;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.UpdateChain.Ending;
import dev.handover.shared.Updates.Update;
import dev.handover.shared.Updates.Updater;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One blocking {@code compute} or {@code replace}, on the caller's thread. Its function gets an entry that may be old,
 * or the result of earlier members of its chain, which may never be stored. So every outcome of the function is
 * confirmed, also an exception and a value that stays the same.
 */
final class UpdateCall<R> {
    /** A command is not sent in the last part of the time-out, because its outcome would probably stay unknown. */
    private static final int RESERVED_PART = 5;
    /** How long the first member of a chain waits for the functions of the others. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long a call waits for this copy to apply an answered command. */
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** After that, the call goes alone, because the function of another member may cause the conflicts. */
    private static final int MAX_SHARED_CONFLICTS = 4;

    private static final long NO_VERSION = -1;
    private static final String BEHIND_OTHERS = "earlier calls of this instance for the key have not ended";

    /** One run of the function. If it has thrown, the update leaves the entry as it is. */
    private record Run<R>(byte @Nullable [] input, Update<R> update, @Nullable RuntimeException failure) {
        boolean changes() {
            return update.liveMillis() != Batch.KEPT || !Arrays.equals(input, update.value());
        }
    }

    private final Environment environment;
    private final SharedClient calls;
    private final Updates updates;
    private final Key key;
    private final Updater<R> function;
    private final KeyQueue.Place place = new KeyQueue.Place();
    private final long timeoutNanos;
    private long deadlineNanos;
    private int runs;
    private int conflicts;
    private boolean askedForTurn;
    private @Nullable Run<R> run;
    /** The chain whose result the last run has seen, if the run has ended too late for it. */
    private @Nullable UpdateChain missed;
    /** The version that the last attempt has found outdated. */
    private long lostVersion = NO_VERSION;
    /** The answer to the last attempt, if it has the present entry. */
    private byte @Nullable [] conflict;

    UpdateCall(SharedClient calls, Updates updates, Key key, Updater<R> function) {
        environment = calls.environment();
        this.calls = calls;
        this.updates = updates;
        this.key = key;
        this.function = function;
        timeoutNanos = calls.timeout().toNanos();
        deadlineNanos = environment.nanoTime() + timeoutNanos;
    }

    /** Continues a call whose function has run this number of times, each time in vain. */
    void resume(int earlierRuns, long endNanos) {
        runs = earlierRuns;
        conflicts = earlierRuns;
        deadlineNanos = endNanos;
        if (nanosToWait() <= 0) {
            throw late("other calls have kept this one from its turn");
        }
    }

    private long nanosLeft() {
        return deadlineNanos - environment.nanoTime();
    }

    private long nanosToWait() {
        return nanosLeft() - timeoutNanos / RESERVED_PART;
    }

    /** Returns the result of the function, or throws its exception. */
    @Nullable
    R call() {
        KeyQueue queue = updates.isNested(key) ? enterOwnQueue() : updates.enter(key, place);
        try {
            while (!attempt(queue)) {
                queue.repeat(place);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw refusal("this thread was interrupted while it waited for its turn");
        } finally {
            queue.leave(place);
        }
        Run<R> confirmed = Objects.requireNonNull(run);
        if (confirmed.failure != null) {
            throw confirmed.failure;
        }
        return confirmed.update.result();
    }

    /** A call within a function for the same key waits for no other, because the outer call is before all of them. */
    private KeyQueue enterOwnQueue() {
        askedForTurn = true;
        KeyQueue own = new KeyQueue(environment, retired -> {});
        own.enter(place);
        return own;
    }

    /** Returns whether the last run of the function is confirmed. */
    private boolean attempt(KeyQueue queue) throws InterruptedException {
        if (!queue.await(place, nanosToWait())) {
            throw late(BEHIND_OTHERS);
        }
        checkTime(runs > 0);
        UpdateChain chain = place.found;
        return chain == null ? begin(queue) : extend(queue, chain);
    }

    private boolean begin(KeyQueue queue) throws InterruptedException {
        awaitTurn(queue);
        Entry present = present();
        Update<R> update = apply(present).update;
        UpdateChain chain = new UpdateChain(calls, key, present, update);
        return queue.begin(place, chain, !chain.needsLevelWith(update))
                ? awaitChain(queue, chain, true)
                : confirmAlone(present, update);
    }

    private boolean extend(KeyQueue queue, UpdateChain chain) {
        Update<R> update;
        try {
            update = apply(chain.tentative()).update;
        } catch (Throwable e) { // the call throws it if it recurs for a stored value
            place.isAlone = true;
            sendIfOpen(queue, chain);
            return false;
        }
        Step step = chain.needsLevelWith(update) ? Step.MISSED : queue.extend(place, chain, update);
        if (step != Step.PASSED_ON) {
            sendIfOpen(queue, chain);
        }
        if (step == Step.MISSED) {
            missed = chain;
            return false;
        }
        return awaitChain(queue, chain, false);
    }

    private void sendIfOpen(KeyQueue queue, UpdateChain chain) {
        if (queue.seal(chain)) {
            chain.send(updates);
        }
    }

    // ---- the function

    private void awaitTurn(KeyQueue queue) throws InterruptedException {
        if (!askedForTurn && !queue.hasTurn() && updates.needsTurn(key, conflicts)) {
            askedForTurn = true;
            SharedLock turn = updates.awaitTurn(key, nanosToWait());
            if (turn != null) {
                queue.keep(turn);
            }
        }
    }

    /** Returns the entry in this copy, unless that is known to be outdated. */
    private @Nullable Entry present() throws InterruptedException {
        boolean isCurrent = calls.awaitOwnChanges(Math.min(CATCH_UP_NANOS, nanosLeft()));
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Entry local = updates.local(key.map(), key.key());
        if (lostVersion == NO_VERSION || isCurrent && Updates.version(local) != lostVersion) {
            return local;
        }
        if (conflict == null) {
            return newest();
        }
        place.isAlone = true; // other members may need the time to live, which the answer lacks
        return Answers.present(conflict);
    }

    private @Nullable Entry newest() {
        return calls.readEntries(() -> updates.local(key.map(), key.key()), nanosLeft());
    }

    /** Runs the function, unless it has already run for this value, which was stored meanwhile. */
    private Run<R> apply(@Nullable Entry present) {
        byte[] input = present == null ? null : present.value();
        Run<R> next = run;
        boolean isKnown = missed != null && missed.isConfirmed();
        missed = null;
        if (next == null || !isKnown || !Arrays.equals(next.input, input)) {
            long begun = environment.nanoTime();
            try {
                next = new Run<>(input, function.apply(present).copy(), null);
            } catch (RuntimeException e) {
                next = new Run<>(input, Update.none(present, null), e);
            }
            if (runs++ == 0) {
                deadlineNanos += environment.nanoTime() - begun;
            }
            run = next;
        }
        checkTime(runs > 1 && next.changes());
        return next;
    }

    // ---- the confirmation

    private boolean confirmAlone(@Nullable Entry present, Update<R> update) {
        Request request = update.request(key, present);
        if (request == null) {
            return Updates.version(newest()) == Updates.version(present) || lost(Updates.version(present), null);
        }
        byte[] answer = calls.submit(request, nanosLeft());
        return answer[0] == Answers.STORED
                || lost(Updates.version(present), update.continuesFromAnswer() ? answer : null);
    }

    private boolean awaitChain(KeyQueue queue, UpdateChain chain, boolean isFirst) {
        Ending ending;
        try {
            if (isFirst && !endsSoon(chain)) {
                sendIfOpen(queue, chain);
            }
            ending = calls.awaitChange(chain.ending(), nanosLeft());
        } catch (HandoverException e) {
            if (Objects.requireNonNull(run).changes()) {
                throw e;
            }
            ending = Ending.REFUSED; // whatever becomes of the chain, this call has no effect
        } finally {
            if (!chain.ending().isDone()) { // the command must not follow a later one of this thread
                sendIfOpen(queue, chain);
                chain.awaitSent();
            }
        }
        if (ending == Ending.CONFLICT) {
            return lost(chain.baseVersion(), null);
        }
        place.isAlone = ending == Ending.REFUSED;
        return ending == Ending.CONFIRMED;
    }

    private boolean endsSoon(UpdateChain chain) {
        try {
            environment.get(chain.ending(), GATHER_NANOS, TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false; // the next wait reports a failure
        }
    }

    /** Notes a conflict, and returns false. */
    private boolean lost(long version, byte @Nullable [] answer) {
        lostVersion = version;
        conflict = answer;
        place.isAlone = ++conflicts >= MAX_SHARED_CONFLICTS;
        return false;
    }

    // ---- failures

    private void checkTime(boolean isRepeated) {
        if (isRepeated && nanosToWait() <= 0) {
            throw late(
                    conflicts == 0
                            ? BEHIND_OTHERS
                            : "other calls have changed the value during each of " + conflicts + " attempts");
        }
    }

    private OverloadedException late(String why) {
        return refusal(why + " within the command time-out of " + calls.timeout() + " (" + calls.log()
                + "). Try again, spread the calls over more keys, or use a counter");
    }

    private OverloadedException refusal(String why) {
        return new OverloadedException("map '" + key.map() + "': '" + key.key() + "' was not changed: " + why);
    }
}
