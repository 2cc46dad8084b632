package dev.handover.compatibility;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A running node of any release, whose state machine is {@link Numbers}. Only types of the JDK pass through this
 * interface. It is public because each class loader has its own packages.
 */
public interface Instance extends AutoCloseable {
    String name();

    CompletableFuture<byte[]> submit(byte[] command);

    /** Waits until it is in sync and has applied what is committed. */
    void awaitReady() throws Exception;

    boolean isLeader();

    /** Returns the level of the group, not that of the node. */
    int featureLevel();

    List<Integer> applied();

    /** Ends its connections with the other nodes. It may connect again at once. */
    void disconnect();

    /** Stops it in order, as SIGTERM does. */
    @Override
    void close();
}
