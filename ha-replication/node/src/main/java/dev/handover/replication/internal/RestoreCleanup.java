package dev.handover.replication.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.stream.Stream;

/**
 * Reads a restored state of any group, and writes the commands that remove what must not return. They are ordinary
 * commands. Not thread-safe.
 */
public interface RestoreCleanup {
    /** Takes the state machine's part of the snapshot with which the state begins. */
    void snapshot(InputStream state) throws IOException;

    /** Takes a command that follows. */
    void command(byte[] command) throws IOException;

    /** Returns the commands to append, of which the first one gets this index. */
    Stream<byte[]> commands(long firstIndex);
}
