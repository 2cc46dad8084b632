/**
 * Internal: the {@link dev.handover.internal.Environment} that gives a node its clocks, timers, threads and random
 * numbers. No release promises this package.
 */
@NullMarked
package dev.handover.internal;

import org.jspecify.annotations.NullMarked;
