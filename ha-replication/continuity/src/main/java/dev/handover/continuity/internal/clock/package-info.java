/**
 * Internal: {@code ClockSkewMonitor} measures a node's clock against the configuration store's, and {@code
 * ClockComparison} finds the wrong clocks. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.clock;

import org.jspecify.annotations.NullMarked;
