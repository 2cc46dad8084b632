package dev.handover.replication.internal.comparison;

import dev.handover.ReplicaFaultedException;
import dev.handover.event.HaEvent;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks this replica's outcomes against the records in the log (O4), and writes the records while it leads (O1). On
 * the applier thread.
 */
public final class Outcomes {
    private static final Logger LOG = Loggers.of(Outcomes.class);
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A record ends with the rejection whose reason exceeds this sum. */
    private static final int REASON_CHARS = 8192;

    private final ReplicaContext replica;
    private final Results results;
    private final MachineRelease release;
    private final Consumer<String> onContradiction;
    private final RecordsAhead ahead = new RecordsAhead();

    /** The mark of the last applied barrier; 0 if that leader records nothing. */
    private long termMark;

    /** Each command up to here was checked against its record, or never gets one. */
    private long checkedIndex;

    /** The last command that was applied before its record was known. */
    private long decidedHereIndex;

    /** The reasons of such commands that were rejected, until they are checked. */
    private final SortedMap<Long, String> reasons = new TreeMap<>();

    private long overruledIndex;
    private long lastCommandIndex;
    private long neverRecordedIndex;
    private long proposedIndex;

    /** The digest of the answer of each entry after {@link #checkedIndex}. */
    private int[] answers = new int[16];

    /** The answers up to here are unknown. */
    private long unansweredIndex;

    private long reportedNanos;
    private boolean hasWarned;
    private boolean hasWarnedOfAnswers;
    private boolean hasChangedThePast;

    Outcomes(ReplicaContext replica, Results results, MachineRelease release, Consumer<String> onContradiction) {
        this.onContradiction = onContradiction;
        this.replica = replica;
        this.results = results;
        this.release = release;
        reportedNanos = replica.environment().nanoTime() - REPEAT_NANOS;
    }

    public RecordsAhead ahead() {
        return ahead;
    }

    /** Returns the mark of the leader of the last applied entry, which a snapshot keeps. */
    public long termMark() {
        return termMark;
    }

    /** Continues after a snapshot, which contains only what was checked (O6). */
    public void restored(long index, long mark) {
        termMark = release.isOfApplication() ? mark : 0;
        checkedIndex = index;
        unansweredIndex = index;
        reasons.clear();
        readAgain();
    }

    /** Forgets what was read beyond the last applied entry. */
    public void readAgain() {
        ahead.restart(results.index(), termMark);
    }

    /** O3: returns the reason if the command is recorded as rejected, so that the state machine must not get it. */
    public @Nullable String recordedRejection(long index) {
        OutcomeRecord record = ahead.of(index);
        return record == null || !record.rejects(index)
                ? null
                : record.reasons()
                        .getOrDefault(
                                index, "the command was rejected by an earlier leader, whose reason is not known here");
    }

    /** Notes that the state machine has rejected the present command. */
    public void rejected(String reason) {
        results.rejected();
        if (termMark != 0) {
            reasons.put(results.index(), reason);
        }
    }

    /** O1: returns the index that must be checked before anything of the present state may be told. */
    public long decidedHereIndex() {
        return decidedHereIndex;
    }

    /** O1: returns whether this entry has shown that the outcomes that were decided here may not be the group's. */
    public boolean isOverruledBy(LogEntry entry) {
        return entry.index() == overruledIndex;
    }

    /**
     * Called after each entry.
     *
     * @throws ReplicaFaultedException if the state contradicts a record
     */
    public void applied(LogEntry entry) {
        long index = entry.index();
        if (entry.kind() == LogEntry.Kind.BARRIER && release.isOfApplication()) {
            termMark = entry.sequence();
            proposedIndex = 0;
            overruledIndex = termMark == 0 ? index : overruledIndex; // that leader decides again, without a record
        } else if (entry.isOutcomeRecord() && termMark == 0 && release.isOfApplication()) {
            resume(OutcomeRecord.of(entry), index);
        }
        OutcomeRecord known = ahead.of(index);
        if (known != null && known.rejects(index)) {
            results.rejected();
        } else if (known != null && results.hasRejected(index)) {
            differs(known, index);
        }
        if (entry.isCommand()) {
            lastCommandIndex = index;
            decidedHereIndex = known == null ? index : decidedHereIndex;
        }
        if (termMark == 0) {
            neverRecordedIndex = index;
            checkedIndex = index;
            return;
        }
        int at = (int) (index - checkedIndex - 1);
        if (at >= answers.length) {
            answers = Arrays.copyOf(answers, 2 * at);
        }
        answers[at] = entry.isCommand() ? results.lastAnswer() : 0;
        if (entry.isOutcomeRecord()) {
            check(OutcomeRecord.of(entry));
        }
        if (lastCommandIndex <= checkedIndex) {
            checkedIndex = index;
        }
    }

    /**
     * A snapshot that a follower of previews 1 to 10 has stored lacks its leader's mark, so only a record shows that
     * there is one. No stored sample has that form.
     */
    private void resume(OutcomeRecord record, long index) {
        termMark = record.release().mark();
        checkedIndex = Math.max(record.first() - 1, results.restoredIndex());
        neverRecordedIndex = 0;
        unansweredIndex = index;
    }

    private void check(OutcomeRecord record) {
        long first = Math.max(record.first(), checkedIndex + 1);
        if (first > record.last()) {
            return;
        }
        BitSet disputed = results.rejections(first, record.last());
        disputed.xor(record.rejections().get((int) (first - record.first()), ComparisonMessage.MAX_ENTRIES));
        if (!disputed.isEmpty()) {
            differs(record, first + disputed.nextSetBit(0));
        } else if (record.first() > unansweredIndex && sum(first, record.last()) != record.answers()) {
            answersDiffer(record);
        }
        int done = (int) (record.last() - checkedIndex);
        System.arraycopy(answers, done, answers, 0, (int) (results.index() - record.last()));
        checkedIndex = record.last();
        reasons.headMap(checkedIndex + 1).clear();
    }

    private int sum(long first, long last) {
        int sum = 0;
        for (int at = (int) (first - checkedIndex - 1); at < last - checkedIndex; at++) {
            sum += answers[at];
        }
        return sum;
    }

    private void differs(OutcomeRecord record, long index) {
        String dispute = release.dispute(
                replica.self().node(), results.hasRejected(index), index, record.release(), record.leader());
        if (release.mustAgreeWith(record.release())) {
            String difference = dispute + record.release().remedy(replica.group(), true);
            onContradiction.accept(difference);
            throw new ReplicaFaultedException(difference);
        }
        overruledIndex = results.index();
        hasChangedThePast |= release.accepts(record.release());
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("{} {}. {}", replica.label(), dispute, MachineRelease.ACCEPTED);
        }
    }

    /**
     * Equal results can have different bytes, so other answers stop no replica. Within one build, they raise no alarm
     * either: the record may be from an earlier process of this very instance, and the leader compares running ones.
     */
    private void answersDiffer(OutcomeRecord record) {
        MachineRelease other = record.release();
        if (release.isSameAs(other) && replica.standing().followsOtherSite()) {
            report(record); // no leader compares this replica
        } else if (release.isSameAs(other) && !hasWarnedOfAnswers) {
            hasWarnedOfAnswers = true;
            LOG.warn(
                    "{} answers the commands from index {} to {} with other bytes than node {} did with the same build."
                            + " That is harmless if only the order of a Set.of or Map.of in an answer differs. Otherwise,"
                            + " apply depends on a setting, the time or random numbers: correct that. This is logged once",
                    replica.label(),
                    record.first(),
                    record.last(),
                    record.leader());
        } else if (!release.isSameAs(other)
                && release.declared().equals(other.declared())
                && release.mustAgreeWith(other)) {
            report(record);
            replica.node()
                    .wantedVersions()
                    .noteDifference(replica.group(), other.difference("answers", release, replica.group()));
        }
    }

    private void report(OutcomeRecord record) {
        if (replica.environment().nanoTime() - reportedNanos >= REPEAT_NANOS) {
            reportedNanos = replica.environment().nanoTime();
            replica.publish(new HaEvent.ReplicasDiffer(
                    replica.environment().now(),
                    replica.self().node(),
                    replica.group(),
                    record.first(),
                    record.last(),
                    record.leader(),
                    HaEvent.Difference.ANSWERS));
        }
    }

    /** O1: records the commands that no record has yet. Call it only on a leader that has applied its barrier. */
    void record(long term) {
        while (lastCommandIndex > Math.max(proposedIndex, checkedIndex)) {
            long first = Math.max(proposedIndex, checkedIndex) + 1;
            long last = endOfRecord(first);
            OutcomeRecord record = new OutcomeRecord(
                    first,
                    last,
                    sum(first, last),
                    replica.self().node(),
                    release,
                    results.rejections(first, last),
                    reasons.subMap(first, last + 1));
            replica.post(new Event.ProposeRecords(List.of(record.propose(term))));
            proposedIndex = last;
        }
    }

    private long endOfRecord(long first) {
        long last = Math.min(lastCommandIndex, first + ComparisonMessage.MAX_ENTRIES - 1);
        int chars = 0;
        for (Map.Entry<Long, String> reason : reasons.subMap(first, last + 1).entrySet()) {
            chars += reason.getValue().length();
            if (chars > REASON_CHARS) {
                return reason.getKey();
            }
        }
        return last;
    }

    public long checkedIndex() {
        return checkedIndex;
    }

    /** Returns the last applied entry of a leader that recorded nothing; 0 if there is none. */
    long neverRecordedIndex() {
        return neverRecordedIndex;
    }

    /** Returns whether an operator has let the state contradict a record, and no snapshot was requested since. */
    boolean hasChangedThePast() {
        return hasChangedThePast;
    }

    void snapshotRequested() {
        hasChangedThePast = false;
    }
}
