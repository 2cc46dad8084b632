package dev.handover.continuity;

import dev.handover.NodeId;

/** What an application depends on, and what stops working without it. */
public final class Dependencies {
    Dependencies() {}

    /** Returns those of a node, which its application adds to. */
    static Dependencies of(NodeId self) {
        return new Dependencies();
    }
}
