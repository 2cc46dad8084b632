/**
 * Internal: {@code BurnRates} computes how quickly an error budget is used, and {@code Holds} shares which nodes have a
 * budget that burns. No release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.budget;

import org.jspecify.annotations.NullMarked;
