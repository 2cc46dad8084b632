/**
 * Internal: turns a node's events into records of failures. {@code LeaderHistory} finds changes of the leader, {@code
 * RebuildDetector} lost disks, {@code StoreOutageDetector} outages of the configuration store, and {@code
 * ColourOutages} those of the live colour. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.failover;

import org.jspecify.annotations.NullMarked;
