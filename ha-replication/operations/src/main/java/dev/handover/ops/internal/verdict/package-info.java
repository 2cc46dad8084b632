/**
 * Internal: the rules that turn what is known of a cluster into its verdict. They are pure, and the same for the
 * operations page and for {@code ha-admin}. No release promises this package.
 *
 * <p>An {@code Observation} has the facts of the configuration store and the {@code Finding}s of the nodes. A page gets
 * the findings of other nodes from their profiles ({@code FindingsPart}), and {@code ha-admin} also asks for a {@code
 * ReplicaReport}. {@code GroupState} decides whether a group serves, and {@code Abilities} what callers can do.
 * {@code Verdicts} collects the {@code NodeProblems}, {@code FindingProblems} and {@code RiskProblems} in {@code
 * Problems}, and adds the {@code NodePicture}.
 */
@NullMarked
package dev.handover.ops.internal.verdict;

import org.jspecify.annotations.NullMarked;
