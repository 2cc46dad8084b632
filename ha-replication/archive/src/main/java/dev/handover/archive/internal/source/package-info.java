/**
 * Internal: what the archive reads from a replica, and the memory for its newest entries. No release promises this
 * package.
 */
@NullMarked
package dev.handover.archive.internal.source;

import org.jspecify.annotations.NullMarked;
