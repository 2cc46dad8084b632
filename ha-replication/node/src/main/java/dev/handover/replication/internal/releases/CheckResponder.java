package dev.handover.replication.internal.releases;

import dev.handover.CommandRejectedException;
import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.CrossCheck;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.releases.CheckMessage.Question;
import dev.handover.replication.internal.releases.CheckMessage.Verdict;
import dev.handover.replication.internal.releases.CheckMessage.Veto;
import dev.handover.replication.protocol.internal.Message;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports a replica's build to other nodes, and answers whether it can read their commands. On the event loop. */
public final class CheckResponder {
    private static final Logger LOG = Loggers.of(CheckResponder.class);
    private static final int MAX_REASON_CHARS = 500;
    private static final int MAX_BYTES_PER_CHAR = 3;
    private static final int PART_HEADER_BYTES = 6;

    /** Limits the memory that a hanging codec holds. Further questions are dropped, and their senders repeat them. */
    private static final int MAX_OPEN = 64;

    private record Open(NodeId from, long id) {}

    private final ReplicaContext replica;
    private final CheckHost host;
    private final @Nullable Consumer<byte[]> check;
    private final Build build;
    private final Set<Open> open = new HashSet<>();
    private boolean ended;

    CheckResponder(ReplicaContext replica, CheckHost host, StateMachine machine) {
        this.replica = replica;
        this.host = host;
        check = machine.commandCheck();
        build = check == null
                ? Build.NONE
                : Build.of(machine, replica.node().options().attributes());
    }

    /** Returns the answer of a node that has not joined the group; null if the message is no question. Any thread. */
    public static @Nullable Message answerWithoutReplica(Message message) {
        return message instanceof Message.SnapshotChunk chunk
                        && chunk.id().equals(CheckMessage.CHUNK_ID)
                        && CheckMessage.decode(chunk.data()) instanceof Question question
                ? new Verdict(question.id(), Veto.NONE, Build.NONE, Map.of()).encode()
                : null;
    }

    /** Any thread. */
    public Build build() {
        return build;
    }

    /** Returns whether this replica's colour is not live. Any thread. */
    public boolean isWaived() {
        return host.vetoes().isWaived(replica.group());
    }

    /** Reports build and veto to the connected nodes, which may read the announcement only seconds later. */
    public void greetAll() {
        if (check != null) {
            for (NodeId peer : replica.node().connected()) {
                greet(peer);
            }
        }
    }

    /** An announcement with several builds does not say which of them this group has. */
    public void greet(NodeId peer) {
        if (check != null
                && !build.fingerprint().equals(Build.announcedBy(replica.node().memberOf(peer), replica.group()))) {
            answer(peer, CheckMessage.GREETING);
        }
    }

    /** Gives up the veto, because this replica applies nothing more. */
    public void end() {
        ended = true;
        greetAll();
    }

    /** Decodes on another thread, because a codec must not delay the event loop, and the applier may be busy. */
    void asked(NodeId from, Question question) {
        Consumer<byte[]> reads = check;
        if (reads == null || ended) {
            answer(from, question.id());
            return;
        }
        Open key = new Open(from, question.id());
        if (open.size() == MAX_OPEN || !open.add(key)) {
            return;
        }
        try {
            host.checkThreads().execute(() -> {
                Map<Integer, byte[]> known = new TreeMap<>();
                Map<Integer, String> refusals = refusals(question.commands(), reads, known);
                replica.node().loop().tryRun(() -> {
                    open.remove(key);
                    replica.send(from, new Verdict(question.id(), veto(), build, refusals, known).encode());
                });
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("{} does not answer node {}, because this node has ended", replica.label(), from, e);
        }
    }

    /** @param known gets the understood part of commands, as far as these fit into the message beside the reasons */
    private Map<Integer, String> refusals(List<byte[]> commands, Consumer<byte[]> reads, Map<Integer, byte[]> known) {
        Map<Integer, String> refusals = new TreeMap<>();
        long roomBytes = host.maxMessageBytes();
        for (int i = 0; i < commands.size(); i++) {
            String reason;
            try {
                CrossCheck cross = CrossCheck.run(reads, commands.get(i), null);
                reason = cross.objection();
                byte[] part = cross.known();
                if (part != null) {
                    known.put(i, part);
                    roomBytes -= part.length + PART_HEADER_BYTES;
                }
            } catch (Throwable e) { // a missing class, for example, would stop the replica as well
                reason = e instanceof CommandRejectedException ? String.valueOf(e.getMessage()) : e.toString();
            }
            if (reason != null) {
                int fitting = host.maxMessageBytes() / commands.size() / MAX_BYTES_PER_CHAR;
                reason = CheckMessage.cut(Passwords.masked(reason), Math.min(MAX_REASON_CHARS, fitting));
                refusals.put(i, reason);
                roomBytes -= (long) reason.length() * MAX_BYTES_PER_CHAR;
            }
        }
        for (Iterator<byte[]> parts = known.values().iterator(); roomBytes < 0 && parts.hasNext(); parts.remove()) {
            roomBytes += parts.next().length + PART_HEADER_BYTES; // its command stays refused
        }
        return refusals;
    }

    /** Returns whether this build reads a command like the part that another build knows. Not on the loop. */
    boolean readsAlike(byte[] command, byte[] part) {
        try {
            return CrossCheck.run(Objects.requireNonNull(check), command, part).objection() == null;
        } catch (Throwable e) { // the missing field may be required
            LOG.debug("{} cannot read what another build knows of a command: {}", replica.label(), e.getClass());
            return false;
        }
    }

    void answer(NodeId to, long id) {
        replica.send(to, new Verdict(id, veto(), build, Map.of()).encode());
    }

    private Veto veto() {
        if (check == null || ended) {
            return Veto.NONE;
        }
        return isWaived() ? Veto.WAIVED : Veto.HELD;
    }
}
