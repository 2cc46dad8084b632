package dev.handover.replication.internal.threads;

import dev.handover.NodeId;
import dev.handover.internal.ManagedThread;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Explains why a node stops itself when one of its threads has ended. If there is no memory for a message or a log
 * line, it writes a line that was prepared at the start to the standard error output.
 */
public final class FatalErrorReport {
    /** The reason that is given if there is no memory for a better one. */
    public static final String NO_MEMORY =
            "the process has no memory left (OutOfMemoryError). It has stopped itself; restart the"
                    + " process, with more memory if it has no leak";

    private static final FileOutputStream ERR = new FileOutputStream(FileDescriptor.err);

    private final byte[] line;
    private boolean said;

    public FatalErrorReport(NodeId self) {
        line = ("[" + self + "] This node has stopped itself: " + NO_MEMORY + System.lineSeparator())
                .getBytes(StandardCharsets.UTF_8);
        write(new byte[0]); // the first call may load classes, which needs memory
    }

    /** Returns the reason for callers and the log. */
    public String reason(ManagedThread thread, Throwable e) {
        try {
            return "thread " + thread.name() + " has ended: " + e + ". It has stopped itself; restart the process"
                    + (e instanceof OutOfMemoryError
                            ? ", with more memory if it has no leak"
                            : ", and report this with the log's lines before it");
        } catch (OutOfMemoryError | LinkageError | InternalError none) { // linking wraps an OutOfMemoryError
            say();
            return NO_MEMORY;
        }
    }

    /** Writes the prepared line, unless it was written before. Needs no memory on the heap. */
    public synchronized void say() {
        said = said || write(line);
    }

    private static boolean write(byte[] bytes) {
        try {
            ERR.write(bytes);
            return true;
        } catch (IOException | OutOfMemoryError e) {
            return false; // there is no other place to report it; the next call tries again
        }
    }
}
