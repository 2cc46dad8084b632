package dev.handover.shared;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import dev.handover.shared.LockTable.Claim;
import dev.handover.shared.LockTable.LockState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls of this process that are next in the queue of a lock, and pass it on without waiting for a command each.
 *
 * <p>The claims of all members but the last one are released at the start. The group thereby gives each a token, and
 * then has the last claim as the holder, which keeps other processes out until all members have had the lock. Before a
 * member gets it, a linearizable read confirms that this claim still holds it, and that no lock has had a higher token
 * since. Otherwise the member needs a new token, which costs a command.
 *
 * <p>Any thread. No method waits.
 */
final class LockSeries {
    /**
     * A series takes up to three commands in sequence and a read for each member, so a shorter one would gain nothing.
     */
    static final int FEWEST_MEMBERS = 4;

    static final int MAX_MEMBERS = 64;

    private static final Logger LOG = Loggers.of(LockSeries.class);
    private static final long LOST = -1;

    /** The locks of the process. */
    interface Owner {
        /** Releases a claim. If that fails, it is repeated later. */
        CompletableFuture<?> release(String name, Claim claim);

        /** Returns a token above all earlier ones. */
        CompletableFuture<Long> newToken();
    }

    private final SharedClient calls;
    private final SharedMachine machine;
    private final Owner owner;
    private final String name;
    /** The highest token of any lock before those of the members. */
    private final long tokenBefore;

    // Guarded by this. The members do not change after the start.
    private final List<LockWaiter> members = new ArrayList<>();
    private int next;
    private @Nullable Claim holder;
    private volatile boolean hasOldTokens;

    LockSeries(SharedClient calls, SharedMachine machine, Owner owner, String name, long tokenBefore) {
        this.calls = calls;
        this.machine = machine;
        this.owner = owner;
        this.name = name;
        this.tokenBefore = tokenBefore;
    }

    /**
     * Releases the lock of the holder before the series, and returns the answer to that.
     *
     * @param candidates the first ones in the queue of the lock
     */
    CompletableFuture<?> start(Claim before, List<LockWaiter> candidates) {
        List<LockWaiter> joined = enlist(candidates);
        CompletableFuture<?> release = owner.release(name, before);
        if (joined.isEmpty()) {
            return release;
        }
        CompletableFuture<?> all = release;
        for (LockWaiter member : joined.subList(0, joined.size() - 1)) {
            all = all.thenCombine(owner.release(name, member.claim), (one, other) -> true);
        }
        all.whenComplete((done, failure) -> {
            if (failure == null) {
                passOn();
            } else {
                abandon(failure);
            }
        });
        return release;
    }

    private synchronized List<LockWaiter> enlist(List<LockWaiter> candidates) {
        for (LockWaiter candidate : candidates) {
            if (!candidate.join(this)) {
                break;
            }
            members.add(candidate);
        }
        return members;
    }

    /** Ends a member's hold, if it has the lock. The future completes when the next call has it, or the group. */
    CompletableFuture<?> release(Claim claim) {
        synchronized (this) {
            if (!claim.equals(holder)) {
                return CompletableFuture.completedFuture(true);
            }
            holder = null;
        }
        return passOn();
    }

    /** Returns whether this member has the lock in this state. */
    synchronized boolean isHeldBy(Claim claim, SharedContent now) {
        return claim.equals(holder) && isHeld(now);
    }

    /** Returns whether the group has dropped the claims, because this process was silent. */
    boolean isDropped(SharedContent now) {
        return !now.lockTable().knows(name, lastClaim());
    }

    private boolean isHeld(SharedContent now) {
        LockState lock = now.locks().get(name);
        return lock != null && lock.holder().equals(lastClaim());
    }

    private synchronized Claim lastClaim() {
        return members.get(members.size() - 1).claim;
    }

    // ---- while no member has the lock

    private CompletableFuture<?> passOn() {
        if (!anyWaits()) {
            return owner.release(name, lastClaim());
        }
        CompletableFuture<Boolean> handed = hasOldTokens ? handNewToken() : handOwnToken();
        return handed.<CompletableFuture<?>>handle((isHanded, failure) -> {
                    if (failure != null) {
                        return abandon(failure);
                    }
                    return isHanded ? CompletableFuture.completedFuture(true) : passOn();
                })
                .thenCompose(step -> step.thenApply(done -> true));
    }

    private synchronized boolean anyWaits() {
        while (next < members.size() && !members.get(next).waits()) {
            next++;
        }
        return next < members.size();
    }

    private CompletableFuture<Boolean> handOwnToken() {
        return confirm().thenApply(lastToken -> {
            synchronized (this) {
                // Each member was granted the lock once, so these tokens are theirs unless another lock has had one.
                hasOldTokens = lastToken != tokenBefore + members.size();
                return lastToken == LOST ? dismiss() : !hasOldTokens && hand(tokenBefore + next + 1);
            }
        });
    }

    private CompletableFuture<Boolean> handNewToken() {
        return owner.newToken()
                .thenCompose(token -> confirm().thenApply(lastToken -> lastToken == LOST ? dismiss() : hand(token)));
    }

    /** Returns the highest token of any lock, or {@link #LOST} if this process no longer has the lock. */
    private CompletableFuture<Long> confirm() {
        return calls.log().read(Consistency.LINEARIZABLE, () -> {
            SharedContent now = machine.content();
            return isHeld(now) ? now.lockTable().lastToken() : LOST;
        });
    }

    /** Gives the lock to the next member. Returns false if that has given up. */
    private synchronized boolean hand(long token) {
        LockWaiter member = members.get(next++);
        holder = member.hand(token) ? member.claim : null;
        return holder != null;
    }

    /** Has the members that still wait ask the group again. Returns false, because none gets the lock. */
    private synchronized boolean dismiss() {
        members.forEach(member -> member.hand(LockWaiter.START_OVER));
        return false;
    }

    private CompletableFuture<?> abandon(Throwable failure) {
        LOG.debug("lock '{}' cannot be passed on within this process, so its callers ask again", name, failure);
        CompletableFuture<?> release = owner.release(name, lastClaim());
        dismiss();
        return release;
    }
}
