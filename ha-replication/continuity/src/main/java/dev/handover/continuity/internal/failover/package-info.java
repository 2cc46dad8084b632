/**
 * Internal: turns a node's events into records of failures. {@code GroupHistory} finds changes of the leader, {@code
 * Rebuilds} lost disks, and {@code StoreOutages} outages of the configuration store. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.failover;

import org.jspecify.annotations.NullMarked;
