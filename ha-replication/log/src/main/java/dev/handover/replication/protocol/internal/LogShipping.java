package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.Map;

/**
 * Replicates a leader's log: finds where the log of each replica agrees with it (R3), and sends the entries after that.
 */
final class LogShipping {
    /** R29: each standby adds this to the time between two batches, so that more of them cost no more messages. */
    private static final long BATCH_NANOS = 10_000_000;

    private static final long LONGEST_BATCH_NANOS = 100_000_000;

    /** R29: a batch is sent early when it has this size, so that its entries are still in memory. */
    private static final long BATCH_BYTES = 32 << 10;

    private final ReplicaState state;
    private final Map<ReplicaId, FollowerProgress> followers;
    private final SnapshotFeed feed;
    private final InSyncPolicy policy;
    private final ReadConfirmation reads;
    private final MemberSelection selection;
    /** R29: size of the entries that were appended since the last batch. */
    private long heldBytes;

    private long nextBatchNanos = Long.MIN_VALUE / 2;
    /** The log is complete, and has the barrier. Nothing is sent before (R26). */
    private boolean begun;

    LogShipping(
            ReplicaState state,
            Map<ReplicaId, FollowerProgress> followers,
            SnapshotFeed feed,
            InSyncPolicy policy,
            ReadConfirmation reads,
            MemberSelection selection) {
        this.state = state;
        this.followers = followers;
        this.feed = feed;
        this.policy = policy;
        this.reads = reads;
        this.selection = selection;
    }

    /** The barrier was appended. What was assumed about the replicas' logs before may refer to another log. */
    void begin() {
        begun = true;
        for (FollowerProgress follower : followers.values()) {
            follower.next = state.log.lastIndex();
            follower.probing = false;
        }
    }

    /** Returns whether this replica can be reached, as far as is known, and this leader is not isolated itself. */
    boolean canReach(FollowerProgress follower) {
        // R7: a leader that hears nothing falls silent
        return begun && state.reachable(follower.id) && !policy.isDeaf();
    }

    void replicateToAll() {
        for (FollowerProgress follower : followers.values()) {
            replicate(follower);
        }
    }

    /** Sends new entries of this size: at once to the members, and to standbys with the next batch (R29). */
    void appended(long bytes) {
        if (!selection.isLimited()) {
            replicateToAll();
            return;
        }
        for (FollowerProgress follower : followers.values()) {
            if (!getsBatches(follower)) {
                replicate(follower);
            } else {
                follower.wake(state.now, state.now); // R21: the batch needs a tick
            }
        }
        heldBytes += bytes;
        if (heldBytes >= BATCH_BYTES) {
            sendBatch();
        }
    }

    /** R29: returns whether this is a standby on which no caller waits. */
    boolean getsBatches(FollowerProgress follower) {
        return selection.standsBy(follower) && follower.awaitedIndex <= follower.sentCommit;
    }

    /** R29: sends the standbys what they lack, unless the last batch was sent a moment ago. */
    void tick() {
        if (selection.isLimited() && state.now - nextBatchNanos >= 0) {
            sendBatch();
        }
    }

    private void sendBatch() {
        heldBytes = 0;
        long pause = 0;
        for (FollowerProgress follower : followers.values()) {
            if (getsBatches(follower) && (follower.next <= state.log.lastIndex() || lacksCommit(follower))) {
                pause = Math.min(pause + BATCH_NANOS, LONGEST_BATCH_NANOS);
                nextBatchNanos = state.now + pause;
                flush(follower);
            }
        }
    }

    /** Sends what was held back for this replica: entries, or else the commit index. */
    void flush(FollowerProgress follower) {
        replicate(follower);
        if (lacksCommit(follower)) {
            heartbeat(follower);
        }
    }

    private boolean lacksCommit(FollowerProgress follower) {
        return follower.sentCommit < state.commitIndex && !follower.resting && !follower.probing;
    }

    /** Continues after an acknowledgement. A standby gets only the rest of a batch that has begun (R29). */
    void acknowledged(FollowerProgress follower) {
        if (follower.next <= follower.batchEnd || follower.next <= follower.awaitedIndex || !getsBatches(follower)) {
            replicate(follower);
        }
    }

    void replicate(FollowerProgress follower) {
        follower.batchEnd = state.log.lastIndex();
        // R2: no message before its epoch is durable
        if (!state.epochIsDurable() || !canReach(follower) || feed.instead(follower)) {
            return;
        }
        while (!follower.probing
                && follower.fetchId == 0
                && follower.next <= state.log.lastIndex()
                && follower.inFlightBytes < state.options.maxInFlightBytes()
                && follower.window.hasRoomFor(state.options.maxAppendBytes(), state.now)) { // R35
            List<LogEntry> entries =
                    state.log.entries(follower.next, state.log.lastIndex(), state.options.maxAppendBytes());
            if (entries.isEmpty()) {
                follower.fetchId = state.apply.nextFetchId();
                state.effects.add(new Effect.Fetch(
                        follower.fetchId, follower.next, state.log.lastIndex(), state.options.maxAppendBytes()));
            } else {
                sendEntries(follower, entries);
            }
        }
    }

    private void sendEntries(FollowerProgress follower, List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.size();
        }
        send(follower, entries);
        follower.busyNanos = state.now;
        follower.sentFrom = follower.sentFrom == 0 ? follower.next : follower.sentFrom;
        follower.next += entries.size();
        follower.sent(follower.next - 1, bytes, state.now);
        if (follower.inFlightBytes > FailureDetector.LONG_MESSAGE_BYTES) {
            state.detector.carriesLongMessage(follower.id.node(), follower.inFlightBytes, state.now);
        }
    }

    private void send(FollowerProgress follower, List<LogEntry> entries) {
        long prevIndex = feed.prevIndex(follower);
        follower.wake(state.now, state.now); // R21: any message ends the rest
        // R3: only an answer about this index counts. The log may have been compacted since the last message.
        follower.probePrev = prevIndex;
        follower.lastSentNanos = state.now;
        follower.sentCommit = state.commitIndex;
        state.send(
                follower.id.node(),
                new Message.Append(
                        state.highestEpoch,
                        prevIndex,
                        state.log.epochAt(prevIndex),
                        entries,
                        state.commitIndex,
                        reads.round()));
    }

    /**
     * Sends a message without entries. It shows that the leader is alive, contains the leader's position, and asks for
     * the follower's.
     */
    void heartbeat(FollowerProgress follower) {
        if (state.epochIsDurable() && canReach(follower)) { // R2: no message before its epoch is durable
            send(follower, List.of());
        }
    }

    void probe(FollowerProgress follower) {
        follower.forgetInFlight();
        follower.probing = true;
        follower.busyNanos = state.now;
        ask(follower);
    }

    /**
     * Asks whether the logs agree before the next entry. Also sends the entries after it, because the logs probably
     * agree.
     */
    void ask(FollowerProgress follower) {
        if (!state.epochIsDurable() || !canReach(follower)) { // R2: no message before its epoch is durable
            return;
        }
        List<LogEntry> entries = feed.needs(follower) || follower.next > state.log.lastIndex()
                ? List.of()
                : state.log.entries(follower.next, state.log.lastIndex(), state.options.maxAppendBytes());
        if (entries.isEmpty()) {
            send(follower, entries);
        } else {
            sendEntries(follower, entries);
        }
    }

    /** Handles entries that had to be read from disk because they were no longer in memory. */
    void fetched(Event.Fetched event) {
        for (FollowerProgress follower : followers.values()) {
            if (follower.fetchId == event.fetchId()) {
                follower.fetchId = 0;
                boolean wanted =
                        !follower.probing && state.epochIsDurable() && canReach(follower) && !feed.needs(follower);
                if (wanted && state.log.matches(follower.next, event.entries())) {
                    sendEntries(follower, event.entries());
                }
                replicate(follower);
                return;
            }
        }
    }

    /** R3: the logs do not agree where they were expected to. Searches farther back. */
    void mismatch(FollowerProgress follower, Message.Mismatch mismatch) {
        if (follower.probing ? mismatch.prevIndex() != follower.probePrev : mismatch.prevIndex() < follower.match) {
            return; // answer to an older message
        }
        long agreed = state.log.lastNotAbove(mismatch.hintIndex(), mismatch.hintEpoch()); // R3: by index and epoch
        follower.next = Math.max(follower.match, Math.min(agreed, mismatch.prevIndex() - 1)) + 1;
        if (feed.instead(follower)) {
            follower.probing = false; // asking again would bring the same answer
            follower.forgetInFlight(); // it was refused, and would keep later entries from being sent
        } else {
            probe(follower);
        }
    }

    /** A replica has reported where its log ends. */
    void joined(FollowerProgress follower, Message.Join join) {
        long agreed = state.log.lastNotAbove(join.lastIndex(), join.lastEpoch());
        boolean fits = follower.sentFrom > 0 && follower.sentFrom <= agreed + 1; // sent while the report was in transit
        if (!fits) {
            follower.next = Math.max(follower.match, agreed) + 1;
            probe(follower);
        }
    }

    /** There is a new connection. Everything that was in transit on the previous one is lost. */
    void connected(FollowerProgress follower) {
        follower.fetchId = 0;
        follower.window.restart();
        follower.next = follower.match > 0 ? follower.match + 1 : follower.next;
        probe(follower);
    }

    /** R29: sends entries at once to a node on which a caller waits for this index. */
    void awaitedOn(NodeId node, long index) {
        ReplicaId id = state.heard.get(node);
        FollowerProgress follower = id == null ? null : followers.get(id);
        if (follower != null) {
            follower.awaitedIndex = Math.max(follower.awaitedIndex, index);
            flush(follower);
        }
    }
}
