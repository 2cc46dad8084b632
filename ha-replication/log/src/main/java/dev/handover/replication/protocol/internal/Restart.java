package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import java.util.List;
import java.util.UUID;

/**
 * Handles the events by which a disposable group survives the loss of all its members. The node's package
 * {@code replication.internal.disposable} explains the mechanism, does the I/O, and sends these events:
 *
 * <ul>
 * <li>A read of the store renews the lease without which a leader must not serve (D1).
 * <li>A replica without a leader fills its log from the archive, and with the entries that the last leader has written
 *     through to the database (L4).
 * <li>A replica has replaced the members, and begun a new history. This replica follows if that contains everything
 *     that it has applied, and otherwise stops (D4).
 * </ul>
 */
final class Restart {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private final RoleChanges roles;

    Restart(ReplicaState state, ConfigurationAgent agent, FollowerRole following, RoleChanges roles) {
        this.state = state;
        this.agent = agent;
        this.following = following;
        this.roles = roles;
    }

    void handle(Event.OfDisposable event) {
        LeaderRole leading = roles.leading();
        if (event instanceof Event.StoreConfirmed read) {
            renewStoreLease(read);
        } else if (event instanceof Event.Archived archived) {
            appendArchived(archived);
        } else if (event instanceof Event.LostEpoch lost) {
            if (lost.lineage().equals(state.lineage)) {
                roles.adopt(lost.epoch());
                roles.settle();
            }
        } else if (event instanceof Event.NewHistory next) {
            adoptHistory(next);
        } else if (event instanceof Event.Inherited inherited) {
            appendInherited(inherited.lineage(), inherited.written());
        } else if (event instanceof Event.GiveWay wish && leading != null) {
            leading.giveWay(wish.wanted());
        } else if (event instanceof Event.WrittenThrough batch && leading != null) {
            leading.writtenThrough(batch);
        }
    }

    private void renewStoreLease(Event.StoreConfirmed read) {
        state.storeLease.renew(read);
        LeaderRole leading = roles.leading();
        if (leading != null) {
            leading.storeLeaseRenewed();
        }
    }

    /** Entries that do not fit any more are ignored. The sender notices that by the commit index. */
    private void appendArchived(Event.Archived archived) {
        List<LogEntry> entries = archived.entries();
        LogEntry last = entries.get(entries.size() - 1);
        long before = entries.get(0).index() - 1;
        if (archived.lineage().equals(state.lineage)
                && roles.leading() == null
                && before <= state.commitIndex
                && last.epoch() <= state.highestEpoch) {
            following.matchesOnlyCommitted();
            LogMatching.take(state, state.highestEpoch, before, entries);
            state.advanceCommit(last.index());
        }
    }

    /** L4: takes the entries like a late {@code Append}, unless the log has entries of a later leader. */
    private void appendInherited(UUID lineage, Effect.WriteThrough written) {
        Configuration known = agent.configuration();
        if (!lineage.equals(state.lineage)
                || known == null
                || known.isInSync(state.self)
                || roles.leading() != null
                || written.epoch() > state.highestEpoch
                || written.epoch() < state.log.lastEpoch()) {
            return;
        }
        List<LogEntry> entries = written.entries();
        long before = entries.get(0).index() - 1;
        int committed = (int) Math.min(entries.size(), Math.max(0, state.commitIndex - before));
        long index = before + committed;
        long epoch = committed == 0
                ? written.previousEpoch()
                : entries.get(committed - 1).epoch();
        // R3: logs agree up to an equal index and epoch
        if (committed < entries.size() && index <= state.log.lastIndex() && state.log.epochAt(index) == epoch) {
            following.matchesOnlyCommitted();
            LogMatching.take(state, written.epoch(), index, entries.subList(committed, entries.size()));
        }
    }

    private void adoptHistory(Event.NewHistory next) {
        Configuration configuration = next.configuration().configuration();
        if (!state.started
                || configuration.lineage().equals(state.lineage)
                || configuration.epoch() <= state.highestEpoch) {
            return;
        }
        boolean leads = configuration.leader().equals(state.self);
        long shared = state.lineage != null && state.lineage.equals(next.origin()) ? next.sharedIndex() : 0;
        if (!leads && state.commitIndex > shared && !state.isElection) { // E3: barriers can be replaced
            throw new Fault("The group has continued without this instance, from an older state: this replica has"
                    + " applied entries up to " + state.commitIndex + ", and the new history (epoch "
                    + configuration.epoch() + ") shares only those up to " + shared
                    + ". Restart the instance; its liveness check fails, so a platform does that");
        }
        roles.leaveHistory();
        // D9: a leader keeps what it has inherited (L4), although that is not committed here yet
        long kept = leads ? Math.max(shared, state.commitIndex) : state.commitIndex;
        if (state.log.lastIndex() > kept) {
            // D4: a later leader may have replaced these entries, and given higher tokens and ids than they would get.
            // R3 does not hold across a rollback of the store, either.
            state.log.truncateFrom(kept + 1);
        }
        state.lineage = configuration.lineage(); // written with the epoch, which is adopted now
        state.effects.add(new Effect.HistoryChanged());
        agent.seen(next.configuration());
        roles.settle();
    }
}
