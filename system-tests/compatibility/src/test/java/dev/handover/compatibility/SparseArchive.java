package dev.handover.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** A directory in a zip file. Blocks of zeros, of which logs have many, become holes again. */
final class SparseArchive {
    private static final int BLOCK = 64 << 10;
    private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    /** With it, a node that was killed recognises the unpacked log as a copy, and refuses it. */
    private static final String PLACE = "place";

    private SparseArchive() {}

    static void pack(Path directory, Path archive) throws IOException {
        List<Path> files;
        try (Stream<Path> found = Files.walk(directory)) {
            files = found.filter(Files::isRegularFile)
                    .filter(file -> !file.endsWith(PLACE))
                    .sorted()
                    .toList();
        }
        try (OutputStream out = Files.newOutputStream(archive);
                ZipOutputStream entries = new ZipOutputStream(out)) {
            entries.setLevel(9);
            for (Path file : files) {
                ZipEntry entry = new ZipEntry(directory.relativize(file).toString());
                entry.setTimeLocal(TIME);
                entries.putNextEntry(entry);
                Files.copy(file, entries);
            }
        }
    }

    static void unpack(Path archive, Path directory) throws IOException {
        byte[] block = new byte[BLOCK];
        try (InputStream in = Files.newInputStream(archive);
                ZipInputStream entries = new ZipInputStream(in)) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                    long end = 0;
                    for (int read = entries.readNBytes(block, 0, BLOCK);
                            read > 0;
                            read = entries.readNBytes(block, 0, BLOCK)) {
                        if (!isZero(block, read)) {
                            out.seek(end);
                            out.write(block, 0, read);
                        }
                        end += read;
                    }
                    out.setLength(end);
                }
            }
        }
    }

    private static boolean isZero(byte[] block, int length) {
        for (int i = 0; i < length; i++) {
            if (block[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Arguments: directory and archive. */
    public static void main(String[] arguments) throws IOException {
        pack(Path.of(arguments[0]), Path.of(arguments[1]));
    }
}
