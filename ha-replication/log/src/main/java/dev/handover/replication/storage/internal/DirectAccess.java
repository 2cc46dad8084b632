package dev.handover.replication.storage.internal;

import com.sun.nio.file.ExtendedOpenOption;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens files whose blocks are written to the device without a copy in the page cache. That copy would cost more
 * processor time than everything else that a write does. Internal.
 */
public final class DirectAccess {
    /** Block size in bytes. Writes must be aligned to it in length, in the file, and in memory. */
    public static final int BLOCK = Block.SIZE;

    private static final Logger LOG = Loggers.of(DirectAccess.class);

    private DirectAccess() {}

    /** Opens a file for writing. Returns null if the file system or the Java runtime does not support this. */
    public static @Nullable FileChannel open(Path path, OpenOption... options) throws IOException {
        if (!Disk.isOfSystem(path)) {
            return null;
        } else if (FileSystemRules.current() == FileSystemRules.WINDOWS) {
            return null; // for direct access, the JDK opens a second handle of the file and never closes it
        }
        try {
            Path directory = path.toAbsolutePath().getParent();
            long blockSize = Files.getFileStore(directory).getBlockSize();
            if (blockSize <= 0 || BLOCK % blockSize != 0) {
                return null;
            }
            OpenOption[] all = Arrays.copyOf(options, options.length + 1);
            all[options.length] = ExtendedOpenOption.DIRECT;
            return FileChannel.open(path, all);
        } catch (IOException | UnsupportedOperationException | NoClassDefFoundError e) {
            if (e instanceof IOException io && IoErrors.isOutOfFiles(io)) {
                throw io;
            }
            // any other problem shows when the file is opened in the usual way
            LOG.debug("{} is written through the page cache: {}", path, e.toString());
            return null;
        }
    }

    /** Returns memory that such files can be written from. */
    public static ByteBuffer memory(int bytes) {
        return Block.memory(bytes);
    }
}
