/**
 * Internal: what the groups of a node share. {@code NodeRuntime} creates the parts, {@code NodeMembership} joins
 * groups, {@code Peers} takes messages, and {@code NodeShutdown} ends all of it. Other modules attach as a {@code
 * NodeExtension}, or reach a running node through {@code NodeInternals}. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.node;

import org.jspecify.annotations.NullMarked;
