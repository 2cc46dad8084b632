/**
 * Internal: the jobs that are running on this node, and what a move of their election does to them. Begin with the
 * table in {@code Move}, which {@code ElectionRuns} applies. {@code NodeRuns} has one of these for each election.
 * {@code JobPort} connects the node with the schedules in {@code dev.handover.jobs}. No release promises this
 * package.
 */
@NullMarked
package dev.handover.replication.internal.runs;

import org.jspecify.annotations.NullMarked;
