/**
 * Keeps the state machines of a group equal to what callers were told. {@code docs/rules/state-machines.md} has the
 * rules for users, and {@code docs/internals/protocol.md} has O1 to O8.
 *
 * <p>The comparison stops a replica of an application's state machine in two cases. Differences in the library's state
 * machines are only reported.
 *
 * <ol>
 *   <li>{@code Outcomes}: after each batch, the leader records in the log which commands it has accepted and
 *       rejected. A replica stops if it rejects an accepted command, or has applied a rejected one before the record
 *       came. Otherwise, it leaves rejected commands out. An operator can accept a difference.
 *   <li>{@code DigestVote}: a replica stops if most replicas of its build, and at least two, agree on another state. A
 *       build is what a {@code MachineRelease} describes.
 * </ol>
 *
 * <p>{@code AnswerComparison} carries out both: the replica hands over its leadership, leaves the in-sync set, and
 * answers no read. In the first case, one that is still starting may continue from the leader's snapshot instead.
 *
 * <p>The other classes, by subject:
 *
 * <ul>
 *   <li><b>Records:</b> {@code OutcomeRecord} is the format, and {@code RecordsAhead} finds it before its commands are
 *       applied.
 *   <li><b>Reports:</b> each replica collects its {@code Results}, with {@code Checkpoints} of an {@code AnswerDigest}
 *       and the state. It sends them with its {@code MachineRelease} in a {@code ComparisonMessage} when the {@code
 *       ExchangeTimer} is due. Its {@code Clearance} keeps what the leader's rulings allow.
 *   <li><b>Rulings:</b> the leader's {@code Judge} keeps the reports in {@code Parties}. Besides the vote, it uses
 *       {@code RejectionCheck}, which can find the first case before the follower does, and {@code KeeperChoice}, which
 *       selects the replicas that archive.
 *   <li><b>Some commands have no records:</b> those of previews 1 to 10, and those of a group that runs without them.
 *       {@code UnrecordedCommands} has the one case in which the leader stops instead of a follower. A first reader can
 *       skip it.
 * </ul>
 */
@NullMarked
package dev.handover.replication.internal.comparison;

import org.jspecify.annotations.NullMarked;
