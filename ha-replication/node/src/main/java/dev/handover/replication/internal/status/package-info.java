/**
 * Internal: the published state of a replica, its listeners, and the warnings for operators. No release promises
 * this package.
 */
@NullMarked
package dev.handover.replication.internal.status;

import org.jspecify.annotations.NullMarked;
