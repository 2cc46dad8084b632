/*
 * The rules, which the code cites by number. docs/internals/design/second-site.md has the reasons.
 *
 * W1 Founding. A site creates a group only after the other site has answered that it has none (`Turns`, and the node).
 * W2 Copying. Only committed entries are copied, and only from the turn before the own one. A confirmed read index of
 *    the other site's leader proves until when a copy is complete (`LogCopier`, `Excerpts`, `Completeness`).
 * W3 Another history. A copy whose last entry the other site lacks is kept, and copying is blocked (`LogCopier`).
 * W4 Formats. Feature level and skipped entries are stored here before the entries that need them (`RemoteLeader`).
 *    A leader does not raise its group to level 4 while a node of the other site reports less (`SiteLink`).
 * W5 Switch. The leader stops at an end that the other site holds durably, gives the group away by compare-and-set, and
 *    serves nothing until it knows the outcome (`SiteSwitch`).
 * W6 Beginning. A replica that holds the end of a group that was given to its site in this turn leads
 *    (`SitePromotion`).
 * W7 Take-over. After a person's confirmation, the replica with the most recent log leads (`SitePromotion`).
 * W8 Giving way. A site that hears the other one serve in a later turn serves nothing, and follows with a new log
 *    (`GivingWay`).
 * W9 Return. After all its replicas were away, a site waits up to ten seconds for the other one's answer (`GivingWay`).
 * W10 Stragglers. A replica that has copied more than its site took over neither acknowledges nor reads (`ForkPoint`).
 *
 * Traps:
 *
 * - "The group is yours" counts only in its turn. A late message would start a site again after it has given the group
 *   back.
 * - Logs are compared by index, epoch and timestamp, because a site that was rebuilt empty repeats indexes and epochs.
 * - A snapshot replaces a log without a comparison. So it is refused to a copy that goes beyond the take-over, and to
 *   one that is known to differ.
 * - Reports wait behind large answers on the same connection. So answers are sized to take 0.75 s, and a read on the
 *   following site is not repeated after the failure time-out.
 * - The first node of a returning site has no majority of voters. So it gives up its log on the other site's report
 *   alone, or on the note `gave-way` of its last process. A following copy with entries that the other site lacks is
 *   never given up that way.
 */
/**
 * Internal: the link between two sites. The configuration of a following site names the replica {@code other-site} as
 * leader, and a {@code SiteLink} plays that leader towards each protocol core. Like the
 * core, the link has no clock, thread or socket of its own.
 */
@NullMarked
package dev.handover.replication.site.internal;

import org.jspecify.annotations.NullMarked;
