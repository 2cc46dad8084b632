package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import dev.handover.replication.register.internal.RegisterMessage.Changed;
import dev.handover.replication.register.internal.TurnThread;
import dev.handover.replication.register.internal.VoterList;
import dev.handover.replication.register.internal.VotingNode;
import dev.handover.replication.storage.internal.VoterFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the voter of a node: a turn's messages share one sync, and its answers leave afterwards. After a failed write
 * the voter is silent until the node is started again.
 */
final class VoterThread extends TurnThread {
    private static final Logger LOG = Loggers.of(VoterThread.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeId self;
    private final List<NodeId> setting;
    private final boolean fresh;
    private final Path directory;
    private final BiConsumer<NodeId, RegisterMessage> send;
    private final Consumer<VoterList> propose;
    private final Consumer<String> confirm;
    private final MemberBoard board = new MemberBoard();
    private final Set<NodeId> connected = new HashSet<>();
    private VoterFile file;
    private VotingNode voter;
    private long tickedNanos;
    private boolean silent;
    private boolean foundingPrevented;

    /** Checks the voter's file, but changes nothing. Tasks wait until {@link #open}. */
    @SuppressWarnings("NullAway.Init") // open sets the missing fields before the thread starts
    VoterThread(
            NodeId self,
            List<NodeId> setting,
            boolean fresh,
            Path directory,
            BiConsumer<NodeId, RegisterMessage> send,
            Consumer<VoterList> propose,
            Consumer<String> confirm)
            throws IOException {
        super(Environment.of(directory), "handover-" + self + "-voter");
        this.self = self;
        this.setting = setting;
        this.fresh = fresh;
        this.send = send;
        this.propose = propose;
        this.confirm = confirm;
        this.directory = directory;
        tickedNanos = environment.nanoTime();
        VoterFile.check(directory, self);
    }

    /** Opens or creates the voter's file, and starts the thread. Returns the list in the file; null if it has none. */
    @Nullable
    VoterList open() throws IOException {
        file = VoterFile.open(directory, self);
        voter = begin();
        voter.connected(self);
        connected.add(self);
        VoterList recorded = file.state().newest();
        start();
        return recorded;
    }

    private VotingNode begin() {
        VotingNode begun = new VotingNode(self, file.state(), setting, fresh, environment::randomUuid);
        begun.preventFounding(foundingPrevented);
        return begun;
    }

    void preventFounding(boolean prevented) {
        run(() -> {
            foundingPrevented = prevented;
            voter.preventFounding(prevented);
        });
    }

    /** Notes a new or a lost connection. Both share a lambda, so that a failover does not have to link one. */
    void connectionChanged(NodeId peer, boolean isConnected) {
        run(() -> {
            if (isConnected) {
                connected.add(peer);
                voter.connected(peer);
                board.connected(peer);
                send.accept(peer, board.members());
            } else {
                connected.remove(peer);
                voter.disconnected(peer);
                board.disconnected(peer, environment.nanoTime());
            }
        });
    }

    void received(NodeId from, RegisterMessage message) {
        receive(() -> {
            if (message instanceof Announced announced) {
                if (board.announced(announced)) {
                    broadcastMembers();
                }
            } else {
                voter.received(from, message);
            }
        });
    }

    /** The node's proposer has stored this list, or has found it. */
    void chosen(VoterList chosen) {
        run(() -> voter.chosen(chosen));
    }

    private void broadcastMembers() {
        sendToAll(board.members());
    }

    private void sendToAll(RegisterMessage message) {
        for (NodeId peer : connected) {
            send.accept(peer, message);
        }
    }

    @Override
    protected long timeoutNanos() {
        return TICK_NANOS;
    }

    @Override
    protected void endTurn() {
        long now = environment.nanoTime();
        if (now - tickedNanos >= TICK_NANOS) {
            tickedNanos = now;
            voter.tick();
            if (board.forget(now)) {
                broadcastMembers();
            }
        }
        VotingNode.Turn turn = voter.turn();
        List<String> changed = voter.takeChanged();
        if (silent) {
            return;
        }
        if (turn.isOldCopy()) {
            becomeNew();
            return;
        }
        if (!turn.records().isEmpty()) {
            try {
                file.write(turn.records(), voter.state());
            } catch (IOException e) {
                silence(IoErrors.reason(e));
                return;
            }
        }
        for (VotingNode.Send one : turn.sends()) {
            send.accept(one.to(), one.message());
        }
        broadcastChanges(changed);
        turn.behind().forEach(confirm);
        if (turn.proposal() != null) {
            propose.accept(turn.proposal());
        }
    }

    private void broadcastChanges(List<String> names) {
        if (!names.isEmpty()) {
            sendToAll(new Changed(names));
        }
    }

    private void becomeNew() {
        try {
            file.replace();
            voter = begin();
            connected.forEach(voter::connected);
        } catch (IOException e) {
            silence(IoErrors.reason(e));
        }
    }

    private void silence(String reason) {
        silent = true;
        LOG.error(
                "[{}] the voter of this node is silent: {}. Groups continue while most voters answer. Mend the disk, and start the node again",
                self,
                reason);
        sendToAll(voter.silence());
    }

    @Override
    protected void failed(Throwable e) {
        LOG.error("[{}] the voter has a defect; please report this", self, e);
        silence(e.toString());
    }

    @Override
    protected void ended() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("[{}] the voter's file could not be closed: {}", self, IoErrors.reason(e));
        }
    }
}
