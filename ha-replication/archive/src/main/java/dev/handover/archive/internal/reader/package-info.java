/**
 * Internal: reads an archive. Begin with {@code Restore} and {@code ArchiveVerification}; the other classes are named
 * after them. No release promises this package.
 */
@NullMarked
package dev.handover.archive.internal.reader;

import org.jspecify.annotations.NullMarked;
