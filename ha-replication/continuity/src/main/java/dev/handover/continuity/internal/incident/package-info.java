/**
 * Internal: {@code IncidentReporter} merges a node's troubles and clues into the cluster's {@code IncidentLog}, and
 * {@code RootCauseAnalysis} finds what led to an incident. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.incident;

import org.jspecify.annotations.NullMarked;
