package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/** Appends what a leader has accepted: its barrier, commands, and records of their outcomes. */
final class LeaderAppends {
    private final ReplicaState state;
    private final GroupView group;
    private final Quorum quorum;
    private final LogShipping shipping;
    private final CatchUpThrottle catchUpThrottle;
    private final LogClock clock;

    // O2: the last command of this leadership, the last command that has a record, and the index of that record.
    private long commandIndex;
    private long recordedIndex;
    private long recordIndex;

    LeaderAppends(
            ReplicaState state, GroupView group, Quorum quorum, LogShipping shipping, CatchUpThrottle catchUpThrottle) {
        this.state = state;
        this.group = group;
        this.quorum = quorum;
        this.shipping = shipping;
        this.catchUpThrottle = catchUpThrottle;
        clock = new LogClock(state);
    }

    void appendBarrier() {
        Configuration configuration = group.configuration;
        long barrierIndex = state.log.lastIndex() + 1;
        quorum.begins(barrierIndex);
        long timestamp = clock.timestamp(); // R19: log time never decreases
        state.log.append(List.of(LogEntry.barrier(
                        barrierIndex, configuration.epoch(), timestamp, FeatureLevels.barrierPayload(configuration))
                .withMark(state.outcomes.mark())));
        shipping.begin();
    }

    /** Appends both lists as one batch, which costs one write to each disk and to the database. */
    void append(List<? extends Proposed> records, List<? extends Proposed> commands) {
        int count = records.size() + commands.size();
        if (count == 0) {
            return;
        }
        long first = state.log.lastIndex() + 1;
        long timestamp = clock.timestamp(); // R19: log time never decreases
        List<LogEntry> entries = new ArrayList<>(count);
        long bytes = 0;
        LogEntry last = null;
        for (int i = 0; i < count; i++) {
            Proposed proposal = i < records.size() ? records.get(i) : commands.get(i - records.size());
            last = LogEntry.after(last, first + i, group.configuration.epoch(), timestamp, proposal);
            entries.add(last);
            bytes += last.size();
            if (last.isCommand()) {
                commandIndex = last.index();
            } else if (last.isOutcomeRecord()) {
                recordIndex = last.index();
                recordedIndex = last.sequence();
            }
        }
        state.log.append(entries);
        state.leases.demanded();
        quorum.appended(bytes);
        catchUpThrottle.appended(count);
        if (!commands.isEmpty()) {
            state.effects.add(new Effect.Accepted(commands, first + records.size(), group.configuration.epoch()));
        }
        shipping.appended(bytes);
    }

    /** O2: returns whether commands of this leadership have no record of their outcomes in the log. */
    boolean lacksRecord() {
        return state.records() && commandIndex > recordedIndex;
    }

    /** O2: returns whether the last record is committed, and that replica has it. */
    boolean isRecordedOn(FollowerProgress heir) {
        return !lacksRecord() && Math.min(state.commitIndex, heir.match) >= recordIndex;
    }

    /** R29: a caller on that node waits until its replica has applied everything that was appended so far. */
    void awaitedOn(NodeId node) {
        shipping.awaitedOn(node, state.log.lastIndex());
    }

    /** R33: callers on these nodes wait for the last entries. */
    void acknowledgeTo(List<NodeId> nodes) {
        boolean isDirect = !state.lent.haveEnded(state.now) && !state.isStopping() && quorum.acknowledgeTo(nodes);
        for (NodeId node : nodes) {
            ReplicaId id = state.heard.get(node);
            if (!isDirect || id == null || !state.lent.holders().contains(id)) {
                awaitedOn(node);
            }
        }
    }
}
