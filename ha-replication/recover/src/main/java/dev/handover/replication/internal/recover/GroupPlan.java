package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.archive.RestoreLoss;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.Succession;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery does with one group.
 *
 * @param copies all that were found, the best one first
 * @param otherSite what the second site has; null if none answers
 */
record GroupPlan(StoredGroup stored, Action action, List<Copy> copies, OtherSiteCopies.@Nullable Found otherSite) {
    enum Action {
        /** The group continues as it is. */
        KEEP,
        /** A new history begins with the best copy. */
        RENEW,
        /** The other site leads, and this one copies the group again. */
        FOLLOW,
        /** Nothing is left, and the group begins without data. */
        BEGIN_EMPTY
    }

    GroupId group() {
        return stored.group();
    }

    Copy source() {
        return copies.get(0);
    }

    /** Returns the highest epoch that was found anywhere. */
    long knownEpoch() {
        return Math.max(
                stored.epoch(),
                copies.stream().mapToLong(Copy::highestEpoch).max().orElse(0));
    }

    /** Returns what is lost with the best copy. */
    RestoreLoss loss() {
        Copy source = source();
        Instant time = Instant.ofEpochMilli(source.lastMillis());
        CommittedPosition noted = stored.committed();
        return noted != null
                        && Succession.isRelated(noted.lineage(), source.lineage())
                        && noted.index() > source.lastIndex()
                ? new RestoreLoss(source.lastIndex(), time, noted.index(), noted.at())
                : new RestoreLoss(source.lastIndex(), time, source.lastIndex(), null);
    }

    GroupOutcome outcome() {
        String name = "Group " + group();
        return switch (action) {
            case KEEP -> new GroupOutcome(group(), "unchanged", 0, 0, name + " continues as it is.");
            case FOLLOW ->
                new GroupOutcome(
                        group(), "other site", 0, 0, name + " is copied again from the other site, which leads it.");
            case BEGIN_EMPTY ->
                new GroupOutcome(
                        group(),
                        "nothing",
                        0,
                        stored.committed() == null ? 0 : stored.committed().index(),
                        name + " has no copy, and begins empty: all its data is lost.");
            case RENEW ->
                new GroupOutcome(group(), source().place(), source().lastIndex(), loss().entries(), name + renewal());
        };
    }

    private String renewal() {
        List<String> others =
                new ArrayList<>(copies.stream().skip(1).map(Copy::toString).toList());
        if (otherSite != null) {
            others.add("the other site (entry " + otherSite.lastIndex() + ")");
        }
        RestoreLoss loss = loss();
        return " continues from " + source() + ", "
                + (others.isEmpty() ? "the only copy" : "which loses no more than " + String.join(", ", others)) + ". "
                + (loss.entries() == 0
                        ? "Everything up to entry " + source().lastIndex() + " is kept, and nothing that was compared"
                                + " shows a later one. It cannot be known whether later writes were acknowledged: there"
                                + " may be none or many, and they would be lost. Check the clients' records."
                        : "Lost: at least " + loss.entries() + (loss.entries() == 1 ? " entry" : " entries")
                                + ", counting commands and Handover's own records, acknowledged until "
                                + loss.knownUntil()
                                + ". It cannot be known how many more followed.");
    }
}
