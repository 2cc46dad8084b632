package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.Role;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.RebuildAdvice;

/**
 * Knows the last entry before the turn in which this site leads. The leader stores it in the record {@code site:GROUP},
 * as {@code TURN INDEX}, because the log is compacted before the other site may return.
 */
final class ForkPoint {
    private static final String RECORD = "site";
    private static final long AGAIN_NANOS = millis(1000);

    private final LinkState state;
    private long turn;
    private long index = -1;
    private long storedTurn;
    private long triedNanos = LinkState.NEVER;

    ForkPoint(LinkState state) {
        this.state = state;
    }

    /** Returns the index; -1 if it is not known, or this site does not lead after the other one. */
    long index() {
        return turn == state.turn() && !state.configuration().followsOtherSite() ? index : -1;
    }

    void tick() {
        long now = state.turn();
        if (now == 0 || state.configuration().followsOtherSite()) {
            return;
        }
        if (turn != now && state.core.role() == Role.LEADER) {
            findInLog(now);
        }
        if (index() >= 0 && isBehind() && state.core.commitIndex() > index) { // W10
            state.host.step(new Event.DataLost("This replica has copied entries up to " + state.core.commitIndex()
                    + " from the other site, but its site has taken over at entry " + index + " without it. Restart"
                    + " this node. If it stops again, " + RebuildAdvice.REPLACE_DIRECTORY));
        } else if (storedTurn != now && state.now() - triedNanos >= AGAIN_NANOS) {
            triedNanos = state.now(); // a failure is repeated
            if (index() >= 0) {
                state.host.record(RECORD, now + " " + index).thenRun(() -> storedTurn = now);
            } else {
                state.host.record(RECORD).thenAccept(text -> read(text, now));
            }
        }
    }

    private void read(String text, long now) {
        if (text.matches(now + " [0-9]{1,18}") && now >= turn) {
            turn = now;
            storedTurn = now;
            index = Long.parseLong(text.substring(text.indexOf(' ') + 1));
        }
    }

    private void findInLog(long now) {
        long low = state.core.firstIndex() - 1;
        long high = state.core.lastIndex();
        if (Turns.of(state.core.epochAt(low)) >= now) {
            return; // compacted
        }
        while (high - low > 1) {
            long middle = (low + high) >>> 1;
            if (Turns.of(state.core.epochAt(middle)) < now) {
                low = middle;
            } else {
                high = middle;
            }
        }
        turn = now;
        index = low;
        triedNanos = LinkState.NEVER;
    }

    /** Returns whether the log has no entry of the turn in which this site leads. */
    private boolean isBehind() {
        return Turns.of(state.lastEpoch()) < Turns.of(state.core.epoch());
    }

    /**
     * W10: returns whether the core may get a message of its own site. The core assumes that what it has committed is
     * in every leader's log, which is not so for a replica that missed a take-over. It notices the difference as soon
     * as it compares an entry, so only messages that it would accept without comparing are dropped.
     */
    boolean admits(Message message) {
        if (message instanceof Message.Append append) {
            return Turns.of(state.lastEpoch()) >= Turns.of(append.epoch())
                    || append.prevIndex() >= state.core.firstIndex() - 1;
        }
        return !(message instanceof Message.ReadIndexReply) || !isBehind();
    }
}
