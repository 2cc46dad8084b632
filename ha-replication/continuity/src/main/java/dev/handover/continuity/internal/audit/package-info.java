/**
 * Internal: the hash-chained records of failovers, drills and restores. Read {@code AuditTrail} and {@code Failover}
 * first; {@code ProofTable} judges the records against the targets. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.audit;

import org.jspecify.annotations.NullMarked;
