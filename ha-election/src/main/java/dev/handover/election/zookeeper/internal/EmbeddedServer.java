package dev.handover.election.zookeeper.internal;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A ZooKeeper server in this JVM: standalone, or a member of an ensemble. An object is started and stopped once. */
public interface EmbeddedServer {
    /** Opens its ports and starts to work. */
    void start() throws IOException, InterruptedException;

    /** Returns whether it answers clients. A member of an ensemble needs a quorum for that. */
    boolean isServing();

    /** Returns why the server has failed; null if it has not. */
    @Nullable
    String death();

    /** Returns in words why it does not serve yet; empty if that is unknown. */
    default String hindrance() {
        return "";
    }

    /** Returns the number of clients that are connected now. */
    int connections();

    /** Returns the port for clients, which is known after the start. */
    int clientPort();

    /** Closes ports and files, and asks its threads to end. May also be called after a failed start. */
    void stop() throws IOException;
}
