/**
 * Internal: what the parts of a replica see of their replica and of their node. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.context;

import org.jspecify.annotations.NullMarked;
