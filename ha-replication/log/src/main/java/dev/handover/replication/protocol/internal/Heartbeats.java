package dev.handover.replication.protocol.internal;

/** Decides when a follower gets a message without entries: as a sign of life, or for the commit index. */
final class Heartbeats {
    /**
     * Followers learn of a commit with the next entries. A follower to which nothing was sent for this time gets a
     * separate message.
     */
    private static final long COMMIT_NEWS_NANOS = 2_000_000;

    private final ReplicaState state;
    private final GroupView group;
    private final LogShipping shipping;

    /** The commit index at the last {@link #announceCommit} that found a new one, and its time. */
    private long announcedIndex;

    private long announcedNanos = Long.MIN_VALUE / 2;

    Heartbeats(ReplicaState state, GroupView group, LogShipping shipping) {
        this.state = state;
        this.group = group;
        this.shipping = shipping;
    }

    boolean isDue(FollowerProgress follower) {
        long silentNanos = state.now - follower.lastSentNanos;
        boolean commitNews = follower.sentCommit < state.commitIndex
                && silentNanos >= COMMIT_NEWS_NANOS
                && !shipping.getsBatches(follower);
        return commitNews || isHeartbeatDue(follower);
    }

    /** R34: all groups send their heartbeats to a slow node at the same moments, so that it decrypts one packet. */
    private boolean isHeartbeatDue(FollowerProgress follower) {
        long interval = state.intervalNanos(follower.id.node());
        return interval == state.options.heartbeatNanos()
                ? state.now - follower.lastSentNanos >= interval
                : Math.floorDiv(state.now, interval) != Math.floorDiv(follower.lastSentNanos, interval);
    }

    /**
     * Sends the commit index. A spare member cannot take over alone, so this may be its last chance to learn of an
     * entry at which the state machines of the others stop.
     */
    void sendCommitIndex() {
        if (group.configuration.commitsWithoutOne()) {
            group.followers.values().forEach(shipping::heartbeat);
        }
    }

    /** Sends the commit index now to each follower that would otherwise get it with a tick. */
    void announceCommit() {
        if (announcedIndex == state.commitIndex) {
            return;
        }
        boolean isBusy = state.now - announcedNanos < COMMIT_NEWS_NANOS; // the next entries will probably carry it
        announcedIndex = state.commitIndex;
        announcedNanos = state.now;
        for (FollowerProgress follower : group.followers.values()) {
            if (follower.sentCommit < state.commitIndex
                    && (!isBusy || follower.sentCommit < follower.awaitedIndex)
                    && !follower.resting
                    && !follower.probing
                    && !shipping.getsBatches(follower)) {
                shipping.heartbeat(follower);
            }
        }
    }
}
