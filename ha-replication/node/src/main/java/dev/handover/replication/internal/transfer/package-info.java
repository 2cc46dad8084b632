/**
 * Internal: the transfer of snapshots between nodes. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.transfer;

import org.jspecify.annotations.NullMarked;
