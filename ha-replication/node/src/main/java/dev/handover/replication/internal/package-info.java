/**
 * Internal: the parts of a node, and what other modules of Handover use of it. No release promises this package or
 * those below it. Each part imports only parts that come before it, so read them in this order:
 *
 * <ol>
 *   <li>{@code settings}: the checked settings, and the topology that follows from them
 *   <li>{@code values}: small values
 *   <li>{@code questions}: the protocol between the operations pages of nodes
 *   <li>{@code runs}: the jobs that are running, and what a move of their election does to them
 *   <li>{@code colours}: the groups that blue-green services claim, and whether their jobs may run
 *   <li>{@code threads}: workers, their mailboxes, and the event loop
 *   <li>{@code calls}: a command from its caller to its answer, and the applier thread
 *   <li>{@code disk}: the thread that writes the logs
 *   <li>{@code history}: what other nodes and the other site have of a group
 *   <li>{@code context}: what the following parts see of their replica and node
 *   <li>{@code store}: the configuration store, and the checks before a replica starts
 *   <li>{@code outbox}: messages and their delivery
 *   <li>{@code comparison}: records outcomes, and stops a replica that differs from them
 *   <li>{@code state}: applies entries, and writes and restores snapshots
 *   <li>{@code transfer}: snapshots between nodes
 *   <li>{@code releases}: asks other builds of the application whether they can read a command
 *   <li>{@code requests}: commands, reads and transfers on the event loop
 *   <li>{@code status}: the published state, its listeners, and warnings
 *   <li>{@code slowness}: finds a slow node
 *   <li>{@code site}: the link to a second site
 *   <li>{@code replica}: connects the parts of one group, and steps its protocol core
 *   <li>{@code node}: what the groups share, and their start and end
 *   <li>{@code extensions}: attaches the archive and continuity
 *   <li>{@code writethrough}: commits that wait for the database
 *   <li>{@code elections}: the record that keeps the notices and marks of all elections
 *   <li>{@code disposable}: the store lease and the restart of groups whose nodes have no lasting data
 * </ol>
 */
@NullMarked
package dev.handover.replication.internal;

import org.jspecify.annotations.NullMarked;
