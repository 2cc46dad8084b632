/**
 * Internal: {@code NodeRuntime}, which has what the groups share, and {@code Replica}, which creates and connects
 * the parts of one group. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.node;

import org.jspecify.annotations.NullMarked;
