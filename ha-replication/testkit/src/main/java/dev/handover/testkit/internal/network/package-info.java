/**
 * Internal: a network between simulated processes that behaves like TCP. No release promises this package.
 *
 * <p>{@code SimulatedNetwork} has the hosts and a {@code Link} for each direction between two of them. An {@code
 * Endpoint} is the transport of a node. Its {@code Dialler} for each peer makes a pair of {@code ConnectionEnd}s.
 */
@NullMarked
package dev.handover.testkit.internal.network;

import org.jspecify.annotations.NullMarked;
