package dev.handover.replication.internal.recover;

import dev.handover.GroupId;

/**
 * What a recovery makes of one group.
 *
 * @param source where its data comes from, in words
 * @param index the last entry that is kept; 0 if no new history begins
 * @param lostAtLeast the number of acknowledged entries that are known to be lost
 * @param text all of this in sentences
 */
public record GroupOutcome(GroupId group, String source, long index, long lostAtLeast, String text) {}
