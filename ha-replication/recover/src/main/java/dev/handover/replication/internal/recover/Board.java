package dev.handover.replication.internal.recover;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the processes of one command on several hosts meet. It holds the last order, and the last reply of each host.
 * Both may be left over from an earlier run. Blocks.
 */
interface Board extends Closeable {
    void post(Order order) throws IOException;

    void post(Reply reply) throws IOException;

    /** Returns null if there is none. */
    @Nullable
    Order order() throws IOException;

    List<Reply> replies() throws IOException;

    /** Returns the time between two looks. */
    Duration pause();

    /** Returns why the deciding process cannot be reached, as the end of a sentence; empty if nothing is known. */
    String trouble();
}
