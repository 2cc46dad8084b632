package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.nio.file.Path;

/** Keeps a log whose site has given way to the other one. Internal, for the node. */
public final class LeftLog {
    private LeftLog() {}

    /**
     * Moves a closed log to {@code left-n/log}, where {@code ha-admin log dump} can read it, and returns {@code
     * left-n}.
     *
     * @param directory directory of the replica
     * @param why is written to {@code why.txt} beside the log
     */
    @SuppressWarnings("try") // the lock is only held
    public static Path setAside(Path directory, String why) throws IOException {
        Path real = directory.toRealPath();
        try (DirectoryLock lock = DirectoryLock.acquire(real)) {
            return new LogDirectory(Disk.REAL, real).leave(why);
        }
    }
}
