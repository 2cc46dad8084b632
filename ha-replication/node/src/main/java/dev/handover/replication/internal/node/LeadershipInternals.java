package dev.handover.replication.internal.node;

import dev.handover.Registration;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.replica.LeaderWork;
import java.util.function.Supplier;

/** What jobs and the other modules of Handover need of a group's leadership beyond its public API. Any thread. */
public record LeadershipInternals(ReplicatedLog log, Supplier<LeaderWork> work) {
    /**
     * Lets the next leader wait for work that is no leader task, until the result is closed or the patience ends. Check
     * the leadership afterwards.
     */
    public Registration beginWork() {
        return work.get().runs().begin(() -> {});
    }

    /** Returns whether blue-green keeps the group's work from this node. */
    public boolean isHeldBack() {
        return work.get().whyHeldBack() != null;
    }
}
