/**
 * Internal: {@code BurnRates} computes how quickly an error budget is used, and {@code BudgetHolds} shares which nodes
 * have a budget that burns. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.budget;

import org.jspecify.annotations.NullMarked;
