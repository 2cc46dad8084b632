package dev.handover.compatibility;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A running node of preview 10 or later, whose state machine rejects the numbers below a minimum. */
public interface ValidatingInstance extends Instance {
    /** Returns the numbers by a linearizable read. */
    List<Integer> read() throws Exception;

    /** Returns why the replica has stopped itself; null if it has not. */
    @Nullable
    String fault();

    /** Returns the nodes of the in-sync set, as this node knows it. */
    List<String> inSync();

    /** Returns the differences between replicas that this node has reported. */
    List<String> differences();

    /** Returns how many snapshots the state machine has restored. */
    int restores();

    void snapshot() throws Exception;

    void transferTo(String node) throws Exception;
}
