/**
 * Internal: a world in which real nodes run on simulated time. No release promises this package.
 *
 * <p>{@code Simulator} runs one {@code SimulatedThread} at a time, in the order of the {@code RunQueue}. A {@code
 * SimulatedProcess} is the environment of a node, with a {@code SimulatedScheduler}, a {@code SimulatedPool} and a
 * {@code SimulatedFuture}. A thread that waits keeps its stack on a {@code Carrier}, and passes the {@code Baton} on.
 * {@code Watchdog} reports code that waits outside of the simulation.
 */
@NullMarked
package dev.handover.testkit.internal;

import org.jspecify.annotations.NullMarked;
