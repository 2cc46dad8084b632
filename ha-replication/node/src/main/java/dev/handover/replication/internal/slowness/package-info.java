/**
 * Internal: measures how slow this node is compared with the others, and moves the leadership away from it. No
 * release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.slowness;

import org.jspecify.annotations.NullMarked;
