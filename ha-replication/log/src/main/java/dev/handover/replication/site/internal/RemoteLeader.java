package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Plays the leader {@code other-site} towards the core, and keeps the configuration of a following site up to date with
 * the other one's (W4).
 */
final class RemoteLeader {
    private static final long AGAIN_NANOS = millis(500);

    private final LinkState state;
    private boolean isConnected;
    private long beatNanos = LinkState.NEVER;
    private long updatedNanos = LinkState.NEVER;

    RemoteLeader(LinkState state) {
        this.state = state;
    }

    void tick() {
        if (isConnected != state.follows()) {
            isConnected = !isConnected;
            NodeId leader = NodeId.OTHER_SITE;
            state.host.step(isConnected ? new Event.PeerConnected(leader) : new Event.PeerDisconnected(leader));
        }
        if (!state.follows()) {
            return;
        }
        if (state.now() - beatNanos >= state.options.heartbeatNanos()) {
            long committed = committed();
            append(committed, state.core.epochAt(committed), List.of());
        }
        LinkState.Heard leader = state.leader();
        if (state.follows() && leader != null && leader.report().turn() > state.turn()) {
            update(leader.report(), CompletableFuture.completedFuture(null)); // it took the group back (W7)
        }
    }

    /** Returns the last entry that is known to be committed. After a restart, the core knows only its snapshot. */
    private long committed() {
        Turns.End end = Turns.end(state.configuration());
        boolean holdsEnd =
                end != null && end.index() > state.core.commitIndex() && state.core.epochAt(end.index()) == end.epoch();
        return endsWithCopy()
                ? state.core.lastIndex()
                : end != null && holdsEnd ? end.index() : state.core.commitIndex();
    }

    /** Returns whether the other site has written the last entry. Only what it had committed was copied. */
    boolean endsWithCopy() {
        return state.core.lastIndex() > 0 && (state.turn() - Turns.of(state.lastEpoch())) % 2 != 0;
    }

    /** Passes committed entries to the core. */
    void append(long prevIndex, long prevEpoch, List<LogEntry> entries) {
        beatNanos = state.now();
        Configuration now = state.configuration();
        state.host.step(new Event.Received(
                now.leader(),
                new Message.Append(now.epoch(), prevIndex, prevEpoch, entries, prevIndex + entries.size(), 0)));
    }

    /**
     * W4: returns null if this replica can take entries from the site of that report, whose log agrees with this one.
     * Otherwise it begins to store what is missing, and returns why copying is blocked; empty if it only waits.
     */
    @Nullable
    String obstacle(Report other, List<String> skipped) {
        Configuration now = state.configuration();
        int level = other.site().featureLevel();
        if (level > FeatureLevels.readable(state.options.featureLevel())) {
            return "the other site writes at feature level " + level + ", which this node cannot read; upgrade it, or"
                    + " raise its maxFeatureLevel";
        }
        List<String> own = state.host.skipped();
        // A new log begins with the other site's list alone, because the own one may be of a history that was given up.
        boolean begins = state.core.lastIndex() == 0 && FeatureLevels.hasSkippedEntries(level);
        boolean skipsOthers = !own.containsAll(skipped) || begins && !skipped.containsAll(own);
        if (!skipsOthers
                && FeatureLevels.combine(level, now.featureLevel()) == now.featureLevel()
                && other.site().lineage().equals(now.leader().logId())) {
            return null;
        }
        if (state.now() - updatedNanos >= AGAIN_NANOS) {
            update(
                    other,
                    skipsOthers
                            ? state.host.record("skipped", "format=1\n" + String.join("\n", skipped) + "\n")
                            : CompletableFuture.completedFuture(null));
        }
        return "";
    }

    private void update(Report other, CompletableFuture<?> before) {
        if (state.now() - updatedNanos < AGAIN_NANOS) {
            return;
        }
        updatedNanos = state.now();
        long epoch = state.configuration().epoch();
        before.thenRun(
                () -> { // a failure is repeated with the next answer of the other site
                    if (state.follows() && state.configuration().epoch() == epoch) {
                        state.change(now -> Turns.updated(now, other, state.host.newId()));
                    }
                });
    }
}
