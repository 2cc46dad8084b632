package dev.handover.io.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes small files atomically. */
public final class WholeFile {
    private WholeFile() {}

    /**
     * Replaces a file atomically, so that neither a reader nor a crash sees a partial file. There must be only one
     * writer at a time, because the content is first written to a file beside it with the suffix {@code .new}.
     *
     * @param file in a directory that exists
     * @throws IOException if the new content may be missing after a crash; the file then has either the old or the new
     *     content
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path whole = file.toAbsolutePath();
        Path written = whole.resolveSibling(whole.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(
                written, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer left = ByteBuffer.wrap(content);
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
        }
        FileSystemRules.current().rename(written, whole);
        Path directory = whole.getParent();
        if (directory != null) {
            FileSystemRules.current().syncDirectory(directory);
        }
    }
}
