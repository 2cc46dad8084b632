/**
 * Compares what the state machines of a group make of the same commands, and stops a replica that is known to be wrong.
 * The protocol core takes no part. {@code docs/rules/state-machines.md} has the rules.
 *
 * <p>Each replica records its {@code Results}: which commands it has rejected, and {@code Checkpoints} with digests.
 * {@code AnswerComparison} sends them to the leader, whose {@code Judge} answers with a ruling ({@code
 * ComparisonMessage}). Only the leader decides, so that two replicas never stop because of each other.
 */
@NullMarked
package dev.handover.replication.internal.comparison;

import org.jspecify.annotations.NullMarked;
