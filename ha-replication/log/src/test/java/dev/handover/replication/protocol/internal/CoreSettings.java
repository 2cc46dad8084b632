package dev.handover.replication.protocol.internal;

/** Changes settings of a core that exists already. A node passes them in a {@link ReplicaSetup} instead. */
public record CoreSettings(ReplicaProtocol core) {
    public SpareSetting spare() {
        return core.state.spare;
    }

    public ReplicaLimit limit() {
        return core.state.limit;
    }

    public void mayRestAfter(long nanos) {
        core.state.restAfterNanos = nanos;
    }

    public void watchesApplier() {
        core.state.applier.watch();
    }

    public void needsStoreLease() {
        core.state.storeLease.require();
    }

    public void movesAmong(PreferredMoves moves) {
        core.state.preferredMoves = moves;
    }
}
