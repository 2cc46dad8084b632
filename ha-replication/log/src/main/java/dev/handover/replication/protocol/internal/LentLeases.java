package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The read leases that this replica has lent to followers as their leader (R30). A follower with a lease answers reads
 * from its own log, so it must not miss a committed entry. Until the lease has expired or was returned, commits
 * therefore wait for its holder, and no configuration is proposed. The object outlives roles and epochs, as the leases
 * do.
 */
public final class LentLeases {
    /** @param serial number of the last lease that was sent to the holder */
    private record Loan(long epoch, long serial, long untilNanos) {}

    private final List<Effect> effects;
    private final Map<ReplicaId, Loan> loans = new TreeMap<>();
    private long lastSerial;

    public LentLeases(List<Effect> effects) {
        this.effects = effects;
    }

    /** Notes a lease before it is sent. Its holder gives it up before this clock shows {@code untilNanos}. */
    public void lend(ReplicaId holder, long epoch, long untilNanos) {
        Loan before = loans.get(holder);
        long until = before == null ? untilNanos : Math.max(before.untilNanos, untilNanos);
        loans.put(holder, new Loan(epoch, ++lastSerial, until));
    }

    /** Asks this replica to return its lease, if it has one. */
    public void recall(ReplicaId holder) {
        Loan loan = loans.get(holder);
        if (loan != null) {
            effects.add(new Effect.Send(holder.node(), new Message.LeaseRecall(loan.epoch, loan.serial)));
        }
    }

    public void recallAll() {
        for (ReplicaId holder : loans.keySet()) {
            recall(holder);
        }
    }

    /** Ends the holder's lease, unless it has got another one since the recall. */
    public void returned(ReplicaId holder, Message.LeaseReturned answer) {
        Loan loan = loans.get(holder);
        // R30: an answer does not end a loan that was renewed since
        if (loan != null && loan.epoch == answer.epoch() && loan.serial == answer.serial()) {
            loans.remove(holder);
        }
    }

    /** Returns whether no follower can rely on a lease of this replica. */
    public boolean haveEnded(long now) {
        if (!loans.isEmpty()) {
            for (var each = loans.values().iterator(); each.hasNext(); ) {
                if (now >= each.next().untilNanos) {
                    each.remove();
                }
            }
        }
        return loans.isEmpty();
    }

    /** Returns the holders as of the last call of {@link #haveEnded}. */
    public Set<ReplicaId> holders() {
        return loans.keySet();
    }

    /** Returns for how much longer a follower may rely on a lease of this replica. */
    public long remainingNanos(long now) {
        long remaining = 0;
        for (Loan loan : loans.values()) {
            remaining = Math.max(remaining, loan.untilNanos - now);
        }
        return remaining;
    }
}
