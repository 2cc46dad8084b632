/**
 * Internal: the {@code DiskWriter}, which writes and syncs the logs of all groups. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.disk;

import org.jspecify.annotations.NullMarked;
