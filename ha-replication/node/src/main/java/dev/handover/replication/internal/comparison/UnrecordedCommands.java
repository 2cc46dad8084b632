package dev.handover.replication.internal.comparison;

/**
 * The rule for commands that have no record of outcomes. On the applier thread.
 *
 * <p>Also needed for preview-10/stored-killed.zip: previews 1 to 10 wrote no records.
 */
final class UnrecordedCommands {
    /** The last command without a record, as this replica knew it when it began to judge. */
    private long neverRecordedIndex;

    /** The outcomes of this replica were compared, or have served, up to here. */
    private long comparedIndex;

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
     * record, its own outcome was never compared, and the member accepts the command.
     */
    boolean leaderYields(long index, boolean leaderAccepts) {
        return !isRecorded(index) && index > comparedIndex && !leaderAccepts;
    }
}
