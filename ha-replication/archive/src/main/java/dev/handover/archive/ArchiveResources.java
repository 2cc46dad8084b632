package dev.handover.archive;

import dev.handover.internal.Environment;

/**
 * What the archived groups of one node share.
 *
 * @param budget processor time for compression
 * @param memory memory for entries
 * @param wake tells an idle archiver that entries were committed. It neither blocks nor allocates
 */
record ArchiveResources(Environment environment, CompressionBudget budget, ArchiveMemory memory, Runnable wake) {
    ArchiveResources(Environment environment, Runnable wake) {
        this(environment, new CompressionBudget(environment), ArchiveMemory.of(environment), wake);
    }
}
