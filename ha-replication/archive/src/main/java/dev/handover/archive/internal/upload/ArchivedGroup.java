package dev.handover.archive.internal.upload;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.maintenance.Completion;
import dev.handover.archive.internal.maintenance.KeyCheck;
import dev.handover.archive.internal.maintenance.MaintenanceScheduler;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.internal.Environment;

/**
 * What the parts of a {@link GroupArchiver} share.
 *
 * @param store the store of the settings, with a time limit for its operations
 */
record ArchivedGroup(
        ArchiveSource source,
        ArchiveSettings settings,
        ArchiveStore store,
        ArchiveResources resources,
        UploadTimes times,
        KeyCheck keyCheck,
        Completion completion,
        MaintenanceScheduler maintenance,
        MaintenanceScheduler.Reporter reporter) {
    Environment environment() {
        return resources.environment();
    }

    boolean keepsOnlyNewestState() {
        return settings.store() instanceof NewestStateStore;
    }
}
