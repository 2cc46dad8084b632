package dev.handover.archive.internal.source;

import dev.handover.archive.internal.format.ArchiveMemory;
import dev.handover.archive.internal.format.CompressionBudget;
import dev.handover.internal.Environment;

/**
 * What the archived groups of one node share.
 *
 * @param budget processor time for compression
 * @param memory memory for entries
 * @param wake tells an idle archiver that entries were committed. It neither blocks nor allocates
 */
public record ArchiveResources(Environment environment, CompressionBudget budget, ArchiveMemory memory, Runnable wake) {
    public ArchiveResources(Environment environment, Runnable wake) {
        this(environment, new CompressionBudget(environment), ArchiveMemory.of(environment), wake);
    }
}
