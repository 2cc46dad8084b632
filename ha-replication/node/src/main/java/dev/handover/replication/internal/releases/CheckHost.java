package dev.handover.replication.internal.releases;

import dev.handover.NodeId;
import java.util.concurrent.Executor;

/** What the checks of commands need of their node. Any thread. */
public interface CheckHost {
    Vetoes vetoes();

    CheckLog checkLog();

    /** Returns the threads that decode the commands of other nodes. */
    Executor checkThreads();

    /** Returns whether that node's process is known to have ended. */
    boolean hasEnded(NodeId peer);

    /** Returns the maximal length of a payload in one message. */
    int maxMessageBytes();
}
