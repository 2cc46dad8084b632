package dev.handover.replication;

/** Says what a read may miss. */
public enum Consistency {
    /**
     * Nothing that was acknowledged before the read began, on any node. This needs one round trip to the in-sync
     * replicas, which waiting reads share. With {@link HaNode.Builder#readLeases} it needs no message on the leader,
     * and one exchange with the leader on other nodes; with {@link HaNode.Builder#followerReadLeases} usually none. The
     * shared state of disposable nodes has both by default.
     */
    LINEARIZABLE,
    /**
     * Everything that this replica has not applied yet. This needs no message and no leader, and may return old state
     * for an unlimited time. It never waits for the log, so it can also show a command whose outcome is not recorded
     * yet, and which a later leader with other rules may reject. For a bound, use {@link
     * ReplicatedLog#read(java.time.Duration, java.util.function.Supplier)}.
     */
    LOCAL
}
