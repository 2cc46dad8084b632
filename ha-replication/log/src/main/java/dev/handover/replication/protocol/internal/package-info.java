/**
 * Internal: the core of the replicated log. {@code ReplicaProtocol} receives events
 * and returns effects. This package uses no thread, clock, socket, file, logger or source of randomness, so the same
 * code runs in production and in the simulator. {@code docs/internals/protocol.md} has its rules.
 *
 * <p>The parts, in reading order:
 *
 * <ol>
 *   <li><b>Input and output:</b> {@code Event}, {@code Effect}, {@code Message}, {@code LogEntry}, {@code Proposed},
 *       {@code Proposal}, {@code PayloadMemory}, {@code ProtocolOptions}, {@code LeaseOptions}, {@code Lease},
 *       {@code RecoveredReplica}, {@code SnapshotPosition}, {@code FollowerStatus}, {@code SpareSetting},
 *       {@code ReplicaLimit}, {@code ReplicaSetup}, {@code Durability}, {@code ReplicaStatus}
 *   <li><b>Entry point:</b> {@code ReplicaProtocol} passes each event to the responsible class, {@code PeerEvents}
 *       does so with those of other replicas.
 *   <li><b>Shared state:</b> {@code ReplicaState}, {@code ApplyFlow}, {@code LogMatching}, {@code SnapshotKeeping}
 *   <li><b>Data structures and exceptions</b>, in {@code internal.state}: {@code ReplicaLog}, {@code EpochIndex},
 *       {@code Grants}, {@code LentLeases}, {@code BorrowedLease}, {@code FastestMembers}, {@code StoreLease},
 *       {@code WriteThroughIds},
 *       {@code OwnDisk}, {@code Results}, {@code Fault}, {@code InvariantViolation}
 *   <li><b>Start:</b> {@code Startup}, {@code StartRefusals}, {@code RebuildAdvice}; {@code Restart} for disposable
 *       groups
 *   <li><b>Follower or leader:</b> {@code RoleChanges}, {@code ConfigurationAgent}
 *   <li><b>Follower:</b> {@code FollowerRole}, {@code FailoverCandidate}, {@code PeerContact}, {@code Promises},
 *       {@code DirectCommit}, {@code LeaderAck}
 *   <li><b>Leader:</b> {@code LeaderRole}, {@code GroupView}, {@code FollowerProgress}, {@code FollowerContacts},
 *       {@code LeaderAppends}, {@code LogClock}, {@code Heartbeats},
 *       {@code LogShipping}, {@code SnapshotFeed}, {@code Quorum}, {@code ReadConfirmation}, {@code Leases},
 *       {@code CatchUpThrottle}, {@code LeaderReads}, {@code TailRecovery}, {@code WriteThrough}
 *   <li><b>Jobs:</b> {@code Pledges}, {@code JobTenure}
 *   <li><b>Configuration:</b> {@code InSyncPolicy}, {@code ConfigurationChanges}, {@code FeatureLevels},
 *       {@code MembershipChanges}, {@code MemberSelection}, {@code MemberExchange}
 *   <li><b>Planned change of the leader:</b> {@code Transfer}, {@code TransferTargets}, {@code TransferTriggers},
 *       {@code ReadinessReports}, {@code OwnApplier}, {@code Preference}, {@code PreferredMoves}, {@code OrderlyStop}
 *   <li><b>Idle groups and slow nodes:</b> {@code Quiescence}, {@code Beats}, {@code FailureDetector}
 *   <li><b>Beside the core:</b> {@code Sessions} of the replicated state, {@code Rehearsal} (a warm-up of the JVM)
 * </ol>
 */
@NullMarked
package dev.handover.replication.protocol.internal;

import org.jspecify.annotations.NullMarked;
