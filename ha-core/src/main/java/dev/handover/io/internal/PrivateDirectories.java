package dev.handover.io.internal;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Keeps other users of the host out of directories. That protects all files below them, whichever release has written
 * them. Only for directories that Handover has created: one that it was given may be a volume's root, or {@code /tmp}.
 * Without POSIX permissions, as on Windows, the access lists of the parent apply. Any thread.
 */
public final class PrivateDirectories {
    private static final Logger LOG = Loggers.of(PrivateDirectories.class);
    /** Unlike the view {@code posix}, it has the bit setgid, with which a shared group is passed on. */
    private static final String MODE = "unix:mode";

    private static final int PERMISSIONS = 07777;
    private static final int OTHERS = 07;
    private static final int OTHERS_WRITE = 02;
    private static final AtomicBoolean WARNED = new AtomicBoolean();
    private static final AtomicBoolean WARNED_OF_SHARED = new AtomicBoolean();

    private PrivateDirectories() {}

    /** Creates a directory with its parents, and {@linkplain #close closes} it. An existing one stays as it is. */
    public static void createIfMissing(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            close(Files.createDirectories(directory));
        }
    }

    /**
     * Withdraws all rights except those of the directory's owner and group. If this user may not, or the volume has
     * fixed permissions, the first such directory of the process is named in a warning.
     */
    public static void close(Path directory) {
        close(directory, 0);
    }

    /** Does the same, but only warns once if all users may write there, as hosts without a common group need to. */
    public static void closeUnlessShared(Path directory) {
        close(directory, OTHERS_WRITE);
    }

    private static void close(Path directory, int unless) {
        try {
            int mode = hasModes(directory) ? (Integer) Files.getAttribute(directory, MODE) : 0;
            if ((mode & OTHERS) != 0 && (mode & unless) == 0) {
                Files.setAttribute(directory, MODE, mode & PERMISSIONS & ~OTHERS);
                if (((Integer) Files.getAttribute(directory, MODE) & OTHERS) != 0) { // as on an SMB share
                    throw new IOException("its volume ignores changes of permissions");
                }
            } else if ((mode & unless) != 0 && !WARNED_OF_SHARED.getAndSet(true)) {
                LOG.warn(
                        "Every user may read and change {}. Give the users of all nodes a common group, and run"
                                + " 'chmod o=' on it and on Handover's directories beside it",
                        directory);
            }
        } catch (IOException e) {
            if (!WARNED.getAndSet(true)) {
                LOG.warn(
                        "Every user of this host may read {}, and this process cannot change that: {}. Have its owner"
                                + " run 'chmod o=' on it and on Handover's directories beside it, or restrict the volume",
                        directory,
                        IoErrors.reason(e));
            }
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().containsAll(List.of("posix", "unix"));
    }
}
