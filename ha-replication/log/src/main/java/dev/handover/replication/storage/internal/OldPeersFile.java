package dev.handover.replication.storage.internal;

import dev.handover.io.internal.PrivateDirectories;
import dev.handover.io.internal.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file in which the last release lists the peers that it admits without the secret. If the file is missing, that
 * release admits all of them. This release never reads it, and keeps it empty for the way back.
 */
public final class OldPeersFile {
    private OldPeersFile() {}

    public static Path in(Path dataDirectory) {
        return dataDirectory.resolve("_old-peers");
    }

    /** Makes the file exist and be empty, durably. Call it before data is written to the directory. */
    public static void writeEmpty(Path dataDirectory) throws IOException {
        if (!Files.exists(in(dataDirectory)) || Files.size(in(dataDirectory)) > 0) {
            PrivateDirectories.createIfMissing(dataDirectory);
            WholeFile.replace(in(dataDirectory), new byte[0]);
        }
    }
}
