package dev.handover.testkit;

import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import org.jspecify.annotations.Nullable;

/** The processes, disks and network on which the nodes of an {@link InMemoryCluster} run. */
interface Hosts {

    /** Returns the clocks and threads of everything that belongs to no node. */
    Environment environment();

    /** Gives a node that is about to start its transport and its disk, and returns the environment of its process. */
    Environment equip(String node, HaNode.Builder builder);

    /** Ends the process of a node that was closed or has crashed. Its disk keeps what was synced. */
    void ended(String node);

    /** Pauses a node, and returns what lets it continue. */
    Runnable pause(HaNode node) throws Exception;

    /** Holds back all messages between two nodes. */
    void cut(String one, String other);

    /** Lets all messages pass again. */
    void heal();

    /** Returns the failure of the test for this reason, with what is needed to repeat it. */
    AssertionError failure(String what, @Nullable Throwable cause);

    /** Ends all threads. */
    void close();
}
