/**
 * Internal: {@code DrillRun} runs one drill. {@code DrillChecks} may refuse it, and {@code DrillState} allows one at a
 * time in a cluster. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.drill;

import org.jspecify.annotations.NullMarked;
