/**
 * Internal: lets new instances continue an election whose members are all gone, on any configuration store. No release
 * promises this package.
 *
 * <p>An election is a group without data, which only chooses the leader of a job. It fails over like any other group,
 * in the protocol core. Its log is usually in memory, so a member that has ended never returns. The package
 * {@code disposable}, which you should read first, solves that problem: a new instance stores a <i>notice</i>, waits
 * until the old leader's lease has ended, and replaces the members. For that, notice and configuration must be one
 * value, a <i>register</i>, that changes atomically. Only disposable nodes on a database have such registers.
 *
 * <p>This package imitates them for all other nodes. The notices of all elections are in one record beside the
 * configurations, so one read renews all leases of a node. Two steps replace the atomic change. A replica first
 * <i>seals</i> its notice, so that no member can remove it, and then replaces the configuration by compare-and-set. A
 * member that is still alive changes the configuration too, and only one of the two succeeds.
 *
 * <p>Begin with {@code ElectionView}, which has these steps. {@code ElectionRecord} is the format of the record, and
 * {@code ElectionRegisters} does the I/O. The exact rule is E4 in {@code docs/internals/protocol.md}.
 */
@NullMarked
package dev.handover.replication.internal.elections;

import org.jspecify.annotations.NullMarked;
