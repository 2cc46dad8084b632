package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.Role;
import org.jspecify.annotations.Nullable;

/** Stops a site that the other one has taken over from (W8), also before it serves again after an outage (W9). */
final class GivingWay {
    private static final long RETURN_NANOS = millis(10_000);
    private static final long AGAIN_NANOS = millis(500);

    private final LinkState state;
    private boolean isReturning = true;
    /** The report of a leader of the other site in a later turn. */
    private @Nullable Report winner;

    private long triedNanos = LinkState.NEVER;

    GivingWay(LinkState state) {
        this.state = state;
    }

    /** Returns whether this replica may neither append nor confirm reads. */
    boolean isSealed() {
        return isReturning && state.core.role().leads() || yields();
    }

    /** Returns whether the other site serves in a later turn, and this one does not follow yet. */
    boolean yields() {
        return winner != null && Turns.mustGiveWay(state.configuration(), winner);
    }

    void onReport(Report report) {
        if (!state.isRunning()) {
            return;
        }
        if (Turns.mustGiveWay(state.configuration(), report)) {
            if (!yields()) {
                state.host.note(true, "the other site has taken the group over, so this one serves nothing any more");
            }
            winner = report;
        }
        if (report.turn() <= state.turn() || !report.leads()) {
            isReturning = false;
        }
    }

    /** Notes that another replica of this site leads, so that an ordinary failover does not wait. */
    void hasLeader() {
        isReturning &= state.core.role().leads();
    }

    void tick() {
        if (isReturning && state.now() > RETURN_NANOS && state.core.role() == Role.LEADER && !yields()) {
            state.host.note(true, "the other site has not answered within ten seconds; this site serves");
        }
        if (state.follows() || state.now() > RETURN_NANOS) {
            isReturning = false;
        }
        Report other = winner;
        if (other != null && yields() && state.now() - triedNanos >= AGAIN_NANOS) {
            triedNanos = state.now(); // a failure is repeated, unless another replica was faster
            state.change(now -> Turns.left(now, other, state.host.newId(), state.host.newId()));
        }
    }
}
