package dev.handover.replication.recovery;

/**
 * The epoch with which a new history of a group begins. Lock tokens and outbox ids are derived from it, so it must be
 * above the epochs of all earlier histories. Later releases may add components.
 *
 * @param epoch above all known ones, and so are its tokens
 * @param displacesOtherSite whether the epoch is also above those that another site may have had. If that site still
 *     runs, it gives way, and sets its logs aside
 * @param explanation how the epoch was chosen and what that assumes, in sentences for an operator
 */
public record FirstEpoch(long epoch, boolean displacesOtherSite, String explanation) {}
