/**
 * Internal: the format of an archive. Read {@code ArchiveName}, {@code ArchiveHeader} and {@code BlockCodec} first,
 * then {@code ObjectWriter} and {@code ObjectReader}, {@code EntryWriter} and {@code EntryReader}, {@code
 * ArchiveManifest} and {@code ArchiveHistory}. No release promises this package.
 */
@NullMarked
package dev.handover.archive.internal.format;

import org.jspecify.annotations.NullMarked;
