/**
 * Internal: commands, reads and transfers of the leadership on the event loop, and the steps of the protocol core.
 * No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.requests;

import org.jspecify.annotations.NullMarked;
