package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers a new leader that asks for the end of this replica's log, and sends it the entries that it lacks (R26).
 * {@link TailRecovery} is the other side.
 */
final class Promises {
    private record Question(NodeId from, Message.Prepare prepare) {}

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    /** The question that waits for the disk; null if there is none. */
    private @Nullable Question open;

    private Message.@Nullable Prepare last;
    /** Number of the pending {@link Effect.Fetch}; 0 if there is none. */
    private long fetchId;

    Promises(ReplicaState state, ConfigurationAgent agent) {
        this.state = state;
        this.agent = agent;
    }

    /** Handles a question in the adopted epoch. Returns whether it differs from the one before. */
    boolean asked(NodeId from, Message.Prepare prepare) {
        Message.Prepare before = last;
        last = prepare;
        open = new Question(from, prepare);
        answer(List.of());
        return before == null || before.epoch() != prepare.epoch() || before.index() != prepare.index();
    }

    void persisted() {
        answer(List.of());
    }

    void fetched(Event.Fetched event) {
        if (event.fetchId() == fetchId) {
            fetchId = 0;
            answer(event.entries());
        }
    }

    /** @param fetched entries from the disk, which may be those that were asked for */
    private void answer(List<LogEntry> fetched) {
        Question question = open;
        if (question == null || question.prepare.epoch() != state.highestEpoch) {
            open = null;
            fetchId = 0;
            return;
        }
        if (!state.epochIsDurable()) { // R26: a restart must not take the promise back
            return;
        }
        Message.Prepare prepare = question.prepare;
        ReplicaLog log = state.log;
        if (!LogMatching.isAfter(log.lastEpoch(), log.lastIndex(), prepare.indexEpoch(), prepare.index())) {
            promise(question, log.lastIndex(), List.of());
            return;
        }
        // R3: logs are matched by index and epoch
        long agreed = log.lastNotAbove(prepare.index(), prepare.indexEpoch());
        if (agreed < log.firstIndex() - 1) {
            promise(question, Message.Promise.COMPACTED, List.of());
            return;
        }
        long bytes = state.options.maxAppendBytes();
        List<LogEntry> entries =
                log.matches(agreed + 1, fetched) ? fetched : log.entries(agreed + 1, log.lastIndex(), bytes);
        if (!entries.isEmpty()) {
            promise(question, agreed, entries);
        } else if (fetchId == 0) {
            fetchId = state.apply.nextFetchId();
            state.effects.add(new Effect.Fetch(fetchId, agreed + 1, log.lastIndex(), state.options.maxAppendBytes()));
        }
    }

    private void promise(Question question, long prevIndex, List<LogEntry> entries) {
        open = null;
        Configuration configuration = agent.configuration();
        long period = configuration == null ? LeaseOptions.LONGEST_NANOS : configuration.leaseNanos();
        long lentNanos = state.lent.remainingNanos(state.now); // R30: the new leader may have granted nothing
        state.send(
                question.from,
                new Message.Promise(
                        state.highestEpoch,
                        state.log.lastIndex(),
                        state.log.lastEpoch(),
                        Math.max(state.grants.remainingNanos(state.now, period), lentNanos),
                        prevIndex,
                        prevIndex == Message.Promise.COMPACTED ? 0 : state.log.epochAt(prevIndex),
                        // a former leader's entries share memory, which the shell holds only for appends in transit
                        entries.stream().map(LogEntry::withOwnPayload).toList()));
    }
}
