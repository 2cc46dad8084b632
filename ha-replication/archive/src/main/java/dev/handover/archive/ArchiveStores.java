package dev.handover.archive;

import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.io.internal.FileSystemRules;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.TreeSet;

/** Opens the store that a location in the settings describes. */
public final class ArchiveStores {
    private static final String FILE = "file";

    private ArchiveStores() {}

    /**
     * Opens a store.
     *
     * @param location {@code file:/mnt/backup} for a directory; {@code s3://bucket/prefix} for S3 and stores with the
     *     same interface, see {@code dev.handover.archive.s3}; or a location that another {@link ArchiveStoreProvider}
     *     on the class path supports. While a directory does not exist, operations of the store fail, and nodes report
     *     it
     * @throws IllegalArgumentException if the location is malformed; the message names it and the remedy
     * @throws IOException if the store cannot be opened
     */
    public static ArchiveStore open(String location) throws IOException {
        int colon = location.indexOf(':');
        String scheme = colon < 0 ? "" : location.substring(0, colon).toLowerCase(Locale.ROOT);
        if (scheme.equals(FILE)) {
            return FileArchiveStore.open(path(location, location.substring(colon + 1)));
        }
        TreeSet<String> known = new TreeSet<>();
        known.add(FILE);
        for (ArchiveStoreProvider provider :
                ServiceLoader.load(ArchiveStoreProvider.class, ArchiveStores.class.getClassLoader())) {
            if (provider.scheme().equals(scheme)) {
                return provider.open(location);
            }
            known.add(provider.scheme());
        }
        throw new IllegalArgumentException("the archive's store '" + location + "' begins with none of " + known
                + "; write file:/mnt/backup or s3://bucket/prefix");
    }

    private static Path path(String location, String rest) {
        String path = rest.startsWith("//") ? rest.substring(2) : rest;
        if (path.isEmpty() || rest.startsWith("//") && !path.startsWith("/")) {
            throw new IllegalArgumentException(
                    "the archive's store '" + location + "' names no directory; write file:/mnt/backup");
        }
        try {
            return Path.of(withoutSlashBeforeDrive(path, FileSystemRules.current()));
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("the archive's store '" + location + "': " + e.getMessage(), e);
        }
    }

    /** Turns the path of the URI {@code file:///C:/backup} into one that Windows accepts. */
    static String withoutSlashBeforeDrive(String path, FileSystemRules rules) {
        return rules == FileSystemRules.WINDOWS && path.matches("/[A-Za-z]:.*") ? path.substring(1) : path;
    }
}
