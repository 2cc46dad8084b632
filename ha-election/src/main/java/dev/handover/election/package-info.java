/**
 * Start here: leader election without a replicated log, with {@link dev.handover.election.LeaderElection}.
 *
 * <p>The parts behind it, in reading order: {@code Candidacy} reads the election and decides what comes next, with
 * {@code ElectionClient} for the znodes and {@code CandidacyState} for what all parts share. {@code LeadershipBid}
 * applies for a vacant leadership, {@code OwnLeadership} renews it, and {@code LeadershipRelease} gives it away.
 * {@code Belief} has the state that the application gets, and {@code SessionMonitor} finds out why there is no
 * connection to ZooKeeper.
 */
@NullMarked
package dev.handover.election;

import org.jspecify.annotations.NullMarked;
