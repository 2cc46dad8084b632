package dev.handover.replication.internal.node;

import dev.handover.Registration;
import dev.handover.replication.ReplicatedLog;

/** What jobs and the other modules of Handover need of a group's leadership beyond its public API. Any thread. */
public interface LeadershipInternals {
    /** Returns this view of a {@code GroupLeadership}, whose own methods of these names are deprecated. */
    static LeadershipInternals of(LeadershipInternals leadership) {
        return leadership;
    }

    /** Lets the next leader wait for work that is no leader task, until the result is closed or the patience ends. */
    Registration beginWork();

    /** Returns whether blue-green keeps the group's work from this node. */
    boolean isHeldBack();

    ReplicatedLog log();
}
