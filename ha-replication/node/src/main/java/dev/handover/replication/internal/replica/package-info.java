/**
 * Internal: one group on one node. {@code Replica} creates and connects its parts, {@code ReplicaDriver} steps its
 * protocol core, {@code EffectExecutor} executes the effects, and {@code ReplicaShutdown} ends it. No release promises
 * this package.
 */
@NullMarked
package dev.handover.replication.internal.replica;

import org.jspecify.annotations.NullMarked;
