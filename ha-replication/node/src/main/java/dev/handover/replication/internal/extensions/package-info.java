/**
 * Internal: attaches the archive ({@code ArchiveExtension}) and continuity ({@code ContinuityExtension}) to a node. The
 * other classes give these modules their view of it. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.extensions;

import org.jspecify.annotations.NullMarked;
