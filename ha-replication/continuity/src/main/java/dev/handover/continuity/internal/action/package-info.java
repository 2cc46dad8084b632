/**
 * Internal: {@code ActionRunner} runs the application's actions for incidents, by the rules of {@code ActionLedger}. No
 * release promises this package.
 */
@NullMarked
package dev.handover.continuity.internal.action;

import org.jspecify.annotations.NullMarked;
