package dev.handover.replication.internal.state;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;

/** Takes the place of the state machine in a group that a node has joined only for its leadership. */
public final class NoStateMachine implements StateMachine {
    @Override
    public byte[] apply(Command command) {
        return new byte[0];
    }

    /** Returns why a leader without a state machine stops instead of answering a command of another node. */
    static String cannotAnswer(GroupId group, NodeId sender, long index) {
        return "node " + sender + " has sent a command (index " + index + "), which this leader cannot answer: it has"
                + " joined the group by HaNode.leadership(\"" + group + "\"), without a state machine. Join it with the"
                + " state machine of the other nodes and use ReplicatedLog.leadership(), or give the election another"
                + " name; then restart the process";
    }
}
