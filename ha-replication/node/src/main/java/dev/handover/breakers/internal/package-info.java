/*
 * An operator opens or disables the circuit breakers of one name on all instances. Read in this order:
 *
 * - `SwitchStore` keeps the decisions in one record. It is not part of the list of jobs, because earlier releases drop
 *   unknown fields when they rewrite that.
 * - `BreakerSwitches` watches the record for one node, and counts down to the end of each switch.
 * - `dev.handover.guard.internal.ForcedBreakers` sets the states, and `Layers.admit` refuses the calls.
 *
 * Only decisions are shared. Failure rates are not, because one instance with a bad network would open the breakers of
 * all others.
 */
/** Internal: the operators' switches of circuit breakers. No release promises this package. */
@NullMarked
package dev.handover.breakers.internal;

import org.jspecify.annotations.NullMarked;
