package dev.handover.replication.internal.releases;

import dev.handover.CommandRejectedException;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.RedundancyException;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.releases.CheckMessage.Question;
import dev.handover.replication.internal.releases.CheckMessage.Verdict;
import dev.handover.replication.internal.releases.CheckMessage.Veto;
import dev.handover.replication.internal.releases.OtherBuilds.Peer;
import dev.handover.replication.protocol.internal.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Has the other builds of a group check this node's commands before they are first sent to a leader. One question is
 * open at a time, with the oldest commands that wait. A command that may be in a log is never refused. On the event
 * loop.
 */
public final class CommandChecks {
    private static final int MAX_QUESTION_BYTES = 256 * 1024;

    /**
     * An open question, and the builds that have answered it.
     *
     * @param comparing the nodes whose known parts are being compared with the commands
     */
    private record Round(
            long id,
            long beganNanos,
            List<Submission> commands,
            List<byte[]> payloads,
            Message question,
            List<Build> answered,
            Set<NodeId> comparing) {}

    private final ReplicaContext replica;
    private final CheckHost host;
    private final CheckResponder responder;
    private final OtherBuilds others;
    private final BiConsumer<Submission, HandoverException> refuse;
    private final boolean isActive;
    private final long heartbeatNanos;
    private final long repeatNanos;

    /** For how much longer the first commands wait to learn the builds of the in-sync set. */
    private long startNanos;

    private long advancedNanos;
    private @Nullable Round round;

    /** Creates the checks on the thread that joins the group, because it may read files. */
    public CommandChecks(
            ReplicaContext replica,
            CheckHost host,
            StateMachine machine,
            BiConsumer<Submission, HandoverException> refuse) {
        this.replica = replica;
        this.host = host;
        this.refuse = refuse;
        responder = new CheckResponder(replica, host, machine);
        others = new OtherBuilds(replica, host, responder.build());
        isActive = !responder.build().fingerprint().isEmpty();
        heartbeatNanos = replica.node().options().protocol().heartbeatNanos();
        repeatNanos = replica.node().options().timeouts().failure().toNanos();
        startNanos = isActive ? repeatNanos : 0;
    }

    /** Returns whether the state machine has a check. */
    public boolean isActive() {
        return isActive;
    }

    /** Any thread. */
    public CheckResponder responder() {
        return responder;
    }

    public void start() {
        nodesChanged();
        responder.greetAll();
    }

    public void nodesChanged() {
        if (isActive) {
            others.refresh();
        }
    }

    public void connected(NodeId peer) {
        others.connected(peer, round != null);
        responder.greet(peer);
    }

    /** Returns whether the chunk is a message for {@link #received}, and no part of a snapshot. */
    public static boolean isIn(Message.SnapshotChunk chunk) {
        return chunk.id().equals(CheckMessage.CHUNK_ID);
    }

    public void received(NodeId from, Message.SnapshotChunk chunk) {
        CheckMessage message = CheckMessage.decode(chunk.data());
        if (message instanceof Question question) {
            responder.asked(from, question);
        } else if (message instanceof Verdict verdict && isActive) {
            Peer peer = others.reported(from, verdict);
            if (verdict.id() == CheckMessage.GREETING) {
                responder.answer(from, CheckMessage.NOTICE);
            } else if (round != null && round.id == verdict.id() && others.hasVeto(peer)) {
                answered(round, from, verdict);
            }
            if (round != null) {
                replica.touch();
            }
        }
    }

    private void answered(Round open, NodeId from, Verdict verdict) {
        open.answered.add(verdict.build());
        if (verdict.known().isEmpty()) {
            refuse(open, from, verdict, verdict.refusals());
        } else if (open.comparing.add(from)) {
            try {
                host.checkThreads().execute(() -> compare(open, from, verdict));
            } catch (RejectedExecutionException e) { // this node has ended
                refuse(open, from, verdict, verdict.refusals());
            }
        }
    }

    /** Overrules a refusal if the fields that the other build lacks make no difference. Not on the event loop. */
    private void compare(Round open, NodeId from, Verdict verdict) {
        Map<Integer, String> refusals = new HashMap<>(verdict.refusals());
        verdict.known().forEach((i, part) -> {
            if (i < open.payloads.size()
                    && responder.readsAlike(open.payloads.get(i).clone(), part)) {
                refusals.remove(i);
            }
        });
        replica.node().loop().tryRun(() -> {
            open.comparing.remove(from);
            refuse(open, from, verdict, refusals);
            replica.touch();
        });
    }

    private void refuse(Round open, NodeId from, Verdict verdict, Map<Integer, String> refusals) {
        for (int i = 0; i < open.commands.size(); i++) {
            String reason = refusals.get(i);
            Submission command = open.commands.get(i);
            if (reason != null && command.isUnchecked()) {
                host.checkLog().refused(replica.label(), from, verdict.build());
                String remedy = verdict.veto() == Veto.HELD
                        ? "that release has been replaced, or the switch from it is committed"
                        : "that release neither leads the group nor is needed for minInSync";
                refuse.accept(
                        command,
                        new CommandRejectedException(replica.label()
                                + " the command was not applied, because "
                                + verdict.build().release() + " on node " + from
                                + " cannot read it. Submit it when " + remedy + ". That node reports: " + reason));
            }
        }
    }

    /**
     * Continues or ends the open question. Called before commands are sent, and with each tick while they wait.
     *
     * @return whether unchecked commands must wait
     */
    public boolean advance(long nowNanos) {
        if (round == null && startNanos == 0 && others.all().isEmpty()) {
            return false;
        }
        // A pause of this process is not the silence of another one.
        long elapsedNanos = Math.min(nowNanos - advancedNanos, heartbeatNanos);
        advancedNanos = nowNanos;
        if (startNanos > 0) {
            startNanos = others.knowsInSyncSet() ? 0 : Math.max(0, startNanos - elapsedNanos);
        }
        if (round != null) {
            pursue(round, nowNanos, elapsedNanos);
        }
        List<Peer> awaited = others.awaited(List.of());
        for (Peer peer : others.all()) {
            // A lost message must not exempt a replica for good.
            if (!awaited.contains(peer) && nowNanos - peer.askedNanos >= repeatNanos) {
                if (others.isGivenUp(peer) && others.hasVeto(peer) && !host.hasEnded(peer.node)) {
                    host.checkLog().silent(replica.label(), peer.node);
                }
                peer.askedNanos = nowNanos;
                replica.send(peer.node, new Question(CheckMessage.PROBE, List.of()).encode());
            }
        }
        return startNanos > 0 || !awaited.isEmpty() || (round != null && !round.comparing.isEmpty());
    }

    /** Asks about the unchecked commands of this list, which is ordered by deadline, unless a question is open. */
    public void ask(@Nullable Submission firstDue, long nowNanos) {
        if (round != null || startNanos > 0) {
            return;
        }
        List<Submission> commands = new ArrayList<>();
        List<byte[]> payloads = new ArrayList<>();
        long roomBytes = Math.min(MAX_QUESTION_BYTES, host.maxMessageBytes());
        for (Submission s = firstDue; s != null && commands.size() < CheckMessage.MAX_COMMANDS; s = s.nextDue) {
            if (s.isUnchecked()) {
                roomBytes -= s.payloadLength();
                if (roomBytes < 0 && !commands.isEmpty()) {
                    break;
                }
                commands.add(s);
                payloads.add(s.payload());
            }
        }
        long id = replica.nextTag();
        Message question = new Question(id, payloads).encode();
        round = new Round(id, nowNanos, commands, payloads, question, new ArrayList<>(), new HashSet<>());
        pursue(round, nowNanos, 0);
    }

    /** Asks one replica of each build, and all of them when the answer is late. */
    private void pursue(Round open, long nowNanos, long elapsedNanos) {
        List<Peer> awaited = others.awaited(open.answered);
        if ((awaited.isEmpty() && open.comparing.isEmpty())
                || open.commands.stream().noneMatch(Submission::isUnchecked)) {
            open.commands.forEach(command -> command.checked = true);
            round = null;
            return;
        }
        boolean isLate = nowNanos - open.beganNanos >= heartbeatNanos;
        for (Peer peer : awaited) {
            boolean wasAsked = peer.askedId == open.id;
            if (wasAsked || isLate) {
                peer.silentNanos += elapsedNanos;
            }
            boolean isDue = wasAsked
                    ? nowNanos - peer.askedNanos >= repeatNanos
                    : isLate || awaited.stream().noneMatch(other -> other.askedId == open.id && other.hasBuildOf(peer));
            if (isDue && replica.send(peer.node, open.question)) {
                peer.askedId = open.id;
                peer.askedNanos = nowNanos;
            }
        }
    }

    /** Returns the exception for a command whose time has ended while it waited for an answer; null for any other. */
    public @Nullable HandoverException unanswered(Submission late) {
        List<Peer> awaited = round == null || !late.isUnchecked() ? List.of() : others.awaited(round.answered);
        if (awaited.isEmpty()) {
            return null;
        }
        return new RedundancyException(replica.label() + " the command was not applied, because nodes "
                + awaited.stream().map(peer -> peer.node).sorted().toList()
                + " run another build and have not answered whether they can read it. Restore the connection to"
                + " them or stop them, and try again (" + replica.situation() + ")");
    }
}
