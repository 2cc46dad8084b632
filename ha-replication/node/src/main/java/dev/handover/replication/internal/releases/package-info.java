/**
 * Keeps a command out of the log if a running release of the application cannot read it. The node that submits a
 * command first has one replica of every other build check it, so neither the leader nor the protocol core takes part.
 *
 * <p>Read {@code Build} and {@code CheckMessage} first. {@code CommandChecks} asks, {@code OtherBuilds} decides whose
 * answer is needed, and {@code CheckResponder} answers. {@code Vetoes} exempts a colour that is not live.
 */
@NullMarked
package dev.handover.replication.internal.releases;

import org.jspecify.annotations.NullMarked;
