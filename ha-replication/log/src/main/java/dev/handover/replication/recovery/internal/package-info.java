/**
 * Internal: last resorts for a group, such as forced recovery after the loss of all in-sync replicas. No release
 * promises this package.
 */
@NullMarked
package dev.handover.replication.recovery.internal;

import org.jspecify.annotations.NullMarked;
