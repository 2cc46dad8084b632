/**
 * Internal: small values that several parts of the node use. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.values;

import org.jspecify.annotations.NullMarked;
