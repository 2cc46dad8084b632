package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.internal.context.ReplicaContext;
import org.jspecify.annotations.Nullable;

/**
 * The rules for nodes of previews 1 to 10, which record no outcomes, and for the commands that such a leader has
 * answered. Skip this class unless a group has them. On the applier thread.
 */
public final class Previews {
    /** Announces that a node answers reports. No replica waits for a leader of an earlier release, which lacks it. */
    public static final String ATTRIBUTE = "handover.compares";

    /** The value of that attribute on a node that also reads records. */
    public static final String WITH_RECORDS = "2";

    private final ReplicaContext replica;

    /** The last command without a record, as this replica knew it when it began to judge. */
    private long neverRecordedIndex;

    /** The outcomes of this replica were compared, or have served, up to here. */
    private long comparedIndex;

    Previews(ReplicaContext replica) {
        this.replica = replica;
    }

    /** Returns whether the node sends reports and rulings. */
    static boolean takesPart(@Nullable Member member) {
        return member != null && member.attributes().containsKey(ATTRIBUTE);
    }

    void beginsToJudge(long lastWithoutRecord) {
        neverRecordedIndex = lastWithoutRecord;
    }

    void compared(long index) {
        comparedIndex = Math.max(comparedIndex, index);
    }

    boolean isRecorded(long index) {
        return index > neverRecordedIndex;
    }

    /**
     * Returns whether this leader stops instead of a member that has another outcome. It does so if the command has no
     * record, its own outcome was never compared, and the member runs a preview or accepts the command.
     */
    boolean leaderYields(NodeId follower, long index, boolean leaderAccepts) {
        Member member = replica.node().memberOf(follower);
        boolean readsRecords =
                member != null && WITH_RECORDS.equals(member.attributes().get(ATTRIBUTE));
        return !isRecorded(index) && index > comparedIndex && !(leaderAccepts && readsRecords);
    }
}
