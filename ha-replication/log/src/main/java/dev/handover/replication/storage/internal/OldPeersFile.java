package dev.handover.replication.storage.internal;

import dev.handover.io.internal.PrivateDirectories;
import dev.handover.io.internal.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file with the peers that may be of preview 12. A data directory with data but without it is of that preview. */
public final class OldPeersFile {
    private OldPeersFile() {}

    public static Path in(Path dataDirectory) {
        return dataDirectory.resolve("_old-peers");
    }

    /** Creates an empty file if the directory has no data yet. Call it before data is written there. */
    public static void createIfNew(Path dataDirectory) throws IOException {
        if (!Files.exists(in(dataDirectory))
                && !StoppedVoter.hasOrHadFile(dataDirectory)
                && !StoredGroups.haveHistory(dataDirectory)) {
            PrivateDirectories.createIfMissing(dataDirectory);
            WholeFile.replace(in(dataDirectory), new byte[0]);
        }
    }
}
