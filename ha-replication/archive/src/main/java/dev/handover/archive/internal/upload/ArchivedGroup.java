package dev.handover.archive.internal.upload;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveSource;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.maintenance.KeyTrial;
import dev.handover.archive.internal.maintenance.Upkeep;
import dev.handover.internal.Environment;

/**
 * What the parts of a {@link GroupArchiver} share.
 *
 * @param store the store of the settings, watched for calls that hang
 */
record ArchivedGroup(
        ArchiveSource source,
        ArchiveSettings settings,
        ArchiveStore store,
        ArchiveResources resources,
        KeyTrial trial,
        Upkeep upkeep,
        Upkeep.Teller teller) {
    Environment environment() {
        return resources.environment();
    }
}
