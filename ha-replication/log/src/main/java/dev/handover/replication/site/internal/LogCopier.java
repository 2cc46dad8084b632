package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.site.internal.SiteMessage.Pull;
import dev.handover.replication.site.internal.SiteMessage.PullChunk;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** W2, W3: copies the committed entries of the other site, or its snapshot, with one question at a time. */
final class LogCopier {
    private static final long TIMEOUT_NANOS = millis(10_000);
    private static final long BLOCKED_NANOS = millis(1000);
    private static final long AGAIN_NANOS = millis(50);

    /** The question that is not answered yet, and the epoch of this site when it was asked. */
    private record Asked(NodeId node, SiteMessage question, long epoch, long atNanos) {}

    private enum Stage {
        /** Chunks are missing. */
        PARTIAL,
        /** The replica was given the last chunk. It ignores that one if it has abandoned the transfer meanwhile. */
        WHOLE,
        /** The replica has acknowledged all bytes, and will report the outcome. */
        ACKNOWLEDGED
    }

    /** A snapshot that is being copied. */
    private record Copied(NodeId node, SnapshotInfo info, long movedNanos, Stage stage) {}

    private final LinkState state;
    private final RemoteLeader leaderProxy;
    private @Nullable Asked asked;
    private @Nullable Copied snapshot;
    private long notBeforeNanos;
    private long frozenUntilNanos;
    /** The next question waits until the log is durable up to here, so that a slow disk limits the memory. */
    private long awaitedIndex;
    /** The last entry is one that this site wrote and never committed, and the other site has another one. */
    private boolean fromCommitted;

    /** A refusal of the last {@link Pull} cannot be due to a deposed leader that has missed the newest commits. */
    private boolean isComparable;
    /** W3: the other site has another history. After it has compacted its log, it cannot detect that any more. */
    private boolean isApart;

    private @Nullable UUID agreed;
    private String blocked = "";

    LogCopier(LinkState state, RemoteLeader leaderProxy) {
        this.state = state;
        this.leaderProxy = leaderProxy;
    }

    /** Returns the lineage of the log that agreed with this one in the last answer; null if none did. */
    @Nullable
    UUID agreed() {
        return agreed;
    }

    /** Returns why nothing can be copied, with the remedy; empty if copying is not blocked. */
    String blocked() {
        return blocked;
    }

    /** Returns whether a snapshot has arrived completely, and is about to replace the log. */
    boolean installs() {
        return snapshot != null && snapshot.stage != Stage.PARTIAL;
    }

    /** W7: copies nothing for a while, so that the end of the log stays as it is reported. */
    void freeze() {
        frozenUntilNanos = state.now() + TIMEOUT_NANOS;
        asked = null;
        snapshot = installs() ? snapshot : null;
    }

    /** Forgets everything, because this site does not follow. */
    void reset() {
        asked = null;
        snapshot = null;
        agreed = null;
        blocked = "";
        isApart = false;
        frozenUntilNanos = 0;
    }

    /** Ends the wait for a node whose connection was lost or is new, because the question may be lost. */
    void connectionChanged(NodeId node) {
        if (asked != null && asked.node.equals(node)) {
            asked = null;
            snapshot = null;
        }
    }

    /** W2: returns whether a report is from the turn that this site copies, or has given the group to this site. */
    private boolean isSource(Report report) {
        return CopyServer.canSupply(report)
                && (report.leads() ? report.turn() == state.turn() - 1 : report.follows(state.configuration()));
    }

    void tick() {
        List<LinkState.Heard> sources = state.fresh(this::isSource);
        if (snapshot != null
                && snapshot.stage != Stage.ACKNOWLEDGED
                && state.now() - snapshot.movedNanos > 2 * TIMEOUT_NANOS) {
            snapshot = null;
        }
        if (asked != null && isInVain(asked, sources)) {
            asked = null;
            snapshot = null;
        }
        if (asked == null
                && snapshot == null
                && !sources.isEmpty()
                && state.now() >= Math.max(notBeforeNanos, frozenUntilNanos)
                && state.core.durableIndex() >= Math.min(awaitedIndex, state.core.lastIndex())) {
            long index = fromCommitted ? state.core.commitIndex() : state.core.lastIndex();
            long timestamp = leaderProxy.endsWithCopy() && !fromCommitted ? state.core.lastTimestamp() : 0;
            UUID lineage = state.configuration().leader().logId();
            Report source = sources.get(0).report();
            isComparable = state.core.epochAt(index) < source.site().epoch()
                    || source.copy() != null && source.copy().commitIndex() >= index;
            ask(
                    sources.get(0).node(),
                    new Pull(state.nextId(), index, state.core.epochAt(index), timestamp, lineage, agreed != null));
        }
    }

    /** A large answer keeps the reports of its node waiting, so only another leader ends the wait early. */
    private boolean isInVain(Asked question, List<LinkState.Heard> sources) {
        return question.epoch != state.core.epoch()
                || state.now() - question.atNanos > TIMEOUT_NANOS
                || question.question instanceof Pull
                        && !sources.isEmpty()
                        && !sources.get(0).node().equals(question.node);
    }

    private void ask(NodeId node, SiteMessage question) {
        asked = new Asked(node, question, state.core.epoch(), state.now());
        state.host.send(node, question);
    }

    void answered(NodeId from, SiteMessage answer) {
        Asked was = asked;
        if (was == null || was.question.id() != answer.id() || was.epoch != state.core.epoch()) {
            return;
        }
        asked = null;
        if (answer instanceof SiteMessage.Entries entries && was.question instanceof Pull pull) {
            isApart = false;
            if (entries.entries().stream().allMatch(entry -> entry.epoch() < was.epoch) // else this site leads already
                    && accepts(entries.report(), entries.skipped())) {
                awaitedIndex = pull.index();
                leaderProxy.append(pull.index(), pull.epoch(), entries.entries());
            }
        } else if (answer instanceof SiteMessage.Snapshot && isApart) {
            notBeforeNanos = state.now() + BLOCKED_NANOS;
        } else if (answer instanceof SiteMessage.Snapshot offered) {
            if (offered.info().position().epoch() < was.epoch && accepts(offered.report(), offered.skipped())) {
                offer(from, offered.info());
            }
        } else if (answer instanceof SiteMessage.Chunk chunk && was.question instanceof PullChunk pull) {
            if (snapshot != null) {
                boolean isWhole = pull.offset() + chunk.data().length == snapshot.info.bytes();
                snapshot = new Copied(from, snapshot.info, state.now(), isWhole ? Stage.WHOLE : Stage.PARTIAL);
                state.host.install(new Message.SnapshotChunk(pull.snapshot(), pull.offset(), chunk.data()));
            }
        } else if (answer instanceof SiteMessage.Refusal refusal) {
            refused(from, refusal);
        }
    }

    private boolean accepts(Report report, List<String> skipped) {
        String obstacle = isSource(report) ? leaderProxy.obstacle(report, skipped) : "";
        fromCommitted = false;
        block(obstacle == null ? "" : obstacle);
        agreed = obstacle == null ? report.site().lineage() : null;
        notBeforeNanos = obstacle == null ? 0 : state.now() + AGAIN_NANOS;
        return obstacle == null;
    }

    private void refused(NodeId from, SiteMessage.Refusal refusal) {
        snapshot = null;
        notBeforeNanos = state.now() + AGAIN_NANOS;
        if (!refusal.differs()) {
            return;
        }
        agreed = null;
        fromCommitted = !fromCommitted && state.core.commitIndex() < state.core.lastIndex();
        if (!fromCommitted) { // W3
            isApart |= isComparable;
            notBeforeNanos = state.now() + BLOCKED_NANOS;
            block("node " + from + " of the other site lacks entry " + state.core.commitIndex() + " of this replica: "
                    + refusal.reason() + ". This may be the better copy, so it is kept. Take the group over here"
                    + " ('ha-admin site take-over'), or give this copy up ('ha-admin site follow')");
        }
    }

    private void block(String why) {
        if (blocked.isEmpty() != why.isEmpty()) {
            state.host.note(!why.isEmpty(), why.isEmpty() ? "copies again" : "copying is blocked: " + why);
        }
        blocked = why;
    }

    private void offer(NodeId from, SnapshotInfo info) {
        snapshot = new Copied(from, info, state.now(), info.bytes() == 0 ? Stage.WHOLE : Stage.PARTIAL);
        state.host.install(new Message.SnapshotOffer(
                state.core.epoch(),
                info.id(),
                info.position().index(),
                info.position().epoch(),
                info.position().timestamp(),
                state.configuration().lineage(),
                info.featureLevel(),
                info.createdAtMillis(),
                info.bytes(),
                info.contentChecksum()));
    }

    /** Handles what the replica answers to an offer or a chunk of the snapshot. */
    void acknowledged(Message.SnapshotAck ack) {
        Copied now = snapshot;
        if (now == null || !now.info.id().equals(ack.id())) {
            return;
        }
        if (ack.answer() == Message.SnapshotAnswer.DONE || ack.answer() == Message.SnapshotAnswer.REFUSED) {
            snapshot = null;
            notBeforeNanos = state.now() + (ack.answer() == Message.SnapshotAnswer.DONE ? 0 : BLOCKED_NANOS);
        } else if (ack.position() < now.info.bytes()) {
            snapshot = new Copied(now.node, now.info, state.now(), Stage.PARTIAL);
            ask(now.node, new PullChunk(state.nextId(), ack.id(), ack.position()));
        } else {
            snapshot = new Copied(now.node, now.info, state.now(), Stage.ACKNOWLEDGED);
        }
    }
}
