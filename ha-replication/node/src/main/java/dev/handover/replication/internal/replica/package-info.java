/**
 * Internal: executes the effects of the protocol core, and ends a replica. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.replica;

import org.jspecify.annotations.NullMarked;
