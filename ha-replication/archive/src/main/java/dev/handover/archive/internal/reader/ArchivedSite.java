package dev.handover.archive.internal.reader;

import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.ObjectReader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** Finds out from the manifests whether an archived group had a second site. Blocks. */
public final class ArchivedSite {
    private ArchivedSite() {}

    /** Returns the nodes of the other site; empty if there was none, or no manifest tells. */
    public static String otherSite(RestoreObjects objects, ArchiveHistory history) throws IOException {
        List<Stored> manifests = history.manifests();
        for (int i = manifests.size() - 1; i >= 0; i--) {
            Stored manifest = manifests.get(i);
            try {
                return objects.retries().call(() -> {
                    try (ObjectReader in = objects.open(manifest)) {
                        return ArchiveManifest.read(in).otherSite();
                    }
                });
            } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException | RestoreFailedException e) {
                continue; // a restore needs no manifest, and an older one may be readable
            }
        }
        return "";
    }
}
