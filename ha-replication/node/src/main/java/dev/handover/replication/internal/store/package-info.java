/**
 * Internal: the configuration store as one group uses it, and the checks before a replica starts. No release
 * promises this package.
 */
@NullMarked
package dev.handover.replication.internal.store;

import org.jspecify.annotations.NullMarked;
