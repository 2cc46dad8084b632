/**
 * Internal: the {@code TimeLimitedStore}, which limits the time of a store's operations, and the files of an archive in
 * a directory. No release promises this package.
 */
@NullMarked
package dev.handover.archive.internal.store;

import org.jspecify.annotations.NullMarked;
