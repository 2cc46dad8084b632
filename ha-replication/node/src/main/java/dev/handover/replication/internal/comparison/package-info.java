/**
 * Keeps the state machines of a group equal to what callers were told. {@code docs/rules/state-machines.md} has the
 * rules for users, and {@code docs/internals/protocol.md} has O1 to O8.
 *
 * <p>Read {@code Outcomes} first. The leader writes an {@code OutcomeRecord} of the commands that it has accepted and
 * rejected into the log. Each replica finds it with {@code RecordsAhead}, and stops by itself if it differs. {@code
 * AnswerComparison} decides when to record and when to wait.
 *
 * <p>States cannot be checked in this way. Each replica reports its {@code Results}, with {@code Checkpoints} of
 * digests, to the leader's {@code Judge}, which answers with a ruling ({@code ComparisonMessage}). Replicas and
 * commands of earlier releases of Handover, which have no records, are compared there, too.
 */
@NullMarked
package dev.handover.replication.internal.comparison;

import org.jspecify.annotations.NullMarked;
