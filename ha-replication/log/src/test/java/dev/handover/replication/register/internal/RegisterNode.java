package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.register.internal.Proposer.Ended;
import dev.handover.replication.register.internal.Proposer.Stored;
import dev.handover.replication.register.internal.RegisterMessage.Answer;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A node of a simulation: a disk that stays, and one process after the other that runs a voter and a proposer on it, as
 * {@code VoterStore} does. Messages that arrive during a sync wait for the next turn.
 */
public final class RegisterNode {
    private static final long MILLI = 1_000_000;

    /** Time, chance and connections. */
    public interface World {
        /** Returns the time in nanoseconds. */
        long now();

        /** Runs something later, on the node's thread. */
        void after(RegisterNode node, long nanos, Runnable action);

        /** Returns a random number from 0 up to and without the bound. */
        long below(long bound);

        /** Sends to another node. */
        void send(RegisterNode from, NodeId to, RegisterMessage message);

        /** Returns how long the next sync of the node takes. */
        long syncNanos(RegisterNode node);

        /** A voter of the list has a value on its disk, in a ballot of that list. */
        void accepted(UUID voter, String name, Register register, VoterList list);

        /** A voter has told all nodes that these registers have changed. */
        default void changed(RegisterNode node, List<String> names) {}

        /** Passes a message between the voter and the proposer of one node. */
        default void sendToItself(RegisterNode node, RegisterMessage message) {
            node.received(node.id(), message);
        }

        /** Returns whether the proposer of the node may learn the list of voters (V17). */
        default boolean mayUseVoters(RegisterNode node) {
            return true;
        }
    }

    private final World world;
    private final NodeId id;
    private final TreeSet<NodeId> connected = new TreeSet<>();
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    private final Map<Long, Consumer<Ended<?>>> waiting = new HashMap<>();
    private VoterState disk;
    /** Id of a voter whose file is an old copy: it must not vote again (V13). */
    private UUID old;

    private VotingNode voter;
    private Proposer proposer;
    private List<VoterRecord> syncing;
    private List<NodeId> setting = List.of();
    private boolean running;
    private boolean fresh;
    private boolean hasFile;
    private boolean ticking;
    private int process;
    private int listChanges;
    private int oldCopies;

    /** Creates a node that does not run yet. */
    public RegisterNode(World world, NodeId id) {
        this.world = world;
        this.id = id;
        disk = new VoterState(uuid());
    }

    private UUID uuid() {
        return new UUID(
                world.below(Long.MAX_VALUE) << 1 | world.below(2), world.below(Long.MAX_VALUE) << 1 | world.below(2));
    }

    public NodeId id() {
        return id;
    }

    /** Returns the number of the process, from 1. */
    public int process() {
        return process;
    }

    public boolean isRunning() {
        return running;
    }

    public List<NodeId> setting() {
        return setting;
    }

    /** Returns how many lists this node has stored or found. */
    public int listChanges() {
        return listChanges;
    }

    /** Returns how often an old copy was recognised. */
    public int oldCopies() {
        return oldCopies;
    }

    /** Returns the boot counter of a replica in the register of its group; 0 if there is none. */
    public static long recordedBoot(Register group, ReplicaId replica) {
        byte[] content = group.content();
        GroupRecord.Boot boot =
                content == null ? null : GroupRecord.of(content).boots().get(replica);
        return boot == null ? 0 : boot.counter();
    }

    VoterState disk() {
        return disk;
    }

    // ---- processes

    /**
     * Starts a process.
     *
     * @param voters by its configuration; the node runs a voter if it is one of them, or has been one
     * @param fresh whether the node has no data of groups
     * @param timeoutNanos after which operations have no result
     */
    public void start(List<NodeId> voters, boolean fresh, long timeoutNanos) {
        if (running) {
            throw new IllegalStateException(id + " is running");
        }
        running = true;
        ticking = false;
        process++;
        setting = voters;
        this.fresh = fresh;
        proposer = new Proposer(uuid(), timeoutNanos, world::below);
        hasFile |= voters.contains(id);
        voter = hasFile ? begin() : null;
        connected(id);
        if (voter != null) {
            later(world.below(1000 * MILLI), this::tickVoter);
        }
    }

    private VotingNode begin() {
        VoterState copy = new VoterState(disk.voter());
        disk.records().forEach(copy::apply);
        return new VotingNode(id, copy, setting, fresh, this::uuid);
    }

    private void tickVoter() {
        act(() -> voter.tick());
        later(1000 * MILLI, this::tickVoter);
    }

    /** The process is gone. Of the records that were being synced, the first ones may be on the disk. */
    public void crash() {
        if (syncing != null) {
            syncing.subList(0, (int) world.below(syncing.size() + 1)).forEach(this::save);
        }
        running = false;
        syncing = null;
        inbox.clear();
        waiting.clear();
        connected.clear();
    }

    private void later(long nanos, Runnable action) {
        int mine = process;
        world.after(this, nanos, () -> {
            if (running && process == mine) {
                action.run();
            }
        });
    }

    // ---- disks

    /** The file is lost while the process is down. */
    public void loseFile() {
        hasFile = false;
        disk = new VoterState(uuid());
    }

    /** Returns a copy of the file. */
    public VoterState backup() {
        VoterState copy = new VoterState(disk.voter());
        disk.records().forEach(copy::apply);
        return copy;
    }

    /** The file becomes an old copy while the process is down. */
    public void restore(VoterState copy) {
        disk = copy;
        old = copy.voter();
    }

    /** Whether a voter here, if there is one, remembers a later start than the copy does. */
    boolean knowsLaterStart(VoterState copy) {
        VoterRecord.Seen seen = disk.seen(copy.voter());
        return !hasFile || seen != null && seen.boot() > copy.boot();
    }

    /** Returns the list in which the voter of this file votes; null if there is none, or the file is an old copy. */
    public VoterList votesIn() {
        return disk.votes() && !disk.voter().equals(old) ? disk.joined() : null;
    }

    /** Whether the voter of this node answers proposers. */
    public boolean votes() {
        return running && voter != null && voter.votes();
    }

    // ---- events

    /** A connection to another node is there. */
    public void connected(NodeId peer) {
        connected.add(peer);
        proposer.connected(peer);
        if (voter != null) {
            act(() -> voter.connected(peer));
        }
    }

    /** The connection to another node is gone. */
    public void disconnected(NodeId peer) {
        connected.remove(peer);
        proposer.disconnected(peer, world.now());
        flush();
        if (voter != null) {
            act(() -> voter.disconnected(peer));
        }
    }

    /** Sets whether a connected node has a history (V9). */
    public void preventFounding(boolean prevented) {
        if (voter != null) {
            act(() -> voter.preventFounding(prevented));
        }
    }

    /** A message has come. */
    public void received(NodeId from, RegisterMessage message) {
        boolean answer = message instanceof Answer;
        if (voter != null && !answer) {
            act(() -> voter.received(from, message));
        }
        if (running && (answer || message instanceof Here && world.mayUseVoters(this))) {
            proposer.received(from, message, world.now());
            flush();
        }
    }

    private void send(VotingNode.Send send) {
        if (send.to().equals(id)) {
            later(0, () -> world.sendToItself(this, send.message()));
        } else {
            world.send(this, send.to(), send.message());
        }
    }

    // ---- the voter's thread

    private void act(Runnable task) {
        inbox.add(task);
        if (syncing == null) {
            turn();
        }
    }

    private void turn() {
        while (!inbox.isEmpty()) {
            inbox.remove().run();
        }
        VotingNode.Turn turn = voter.turn();
        if (turn.isOldCopy()) {
            oldCopies++;
            disk = new VoterState(uuid());
            voter = begin();
            connected.forEach(voter::connected);
            turn();
        } else if (turn.records().isEmpty()) {
            leave(turn);
        } else {
            syncing = turn.records();
            later(world.syncNanos(this), () -> synced(turn));
        }
    }

    private void synced(VotingNode.Turn turn) {
        syncing = null;
        boolean begins = turn.records().stream().anyMatch(VoterRecord.Joined.class::isInstance);
        for (VoterRecord record : turn.records()) {
            if (record instanceof VoterRecord.Saved && disk.newest() != null && !disk.votes() && !begins) {
                throw new IllegalStateException("V10: " + id + " accepts a value in a list that has ended");
            }
            save(record);
        }
        leave(turn);
        List<String> names = voter.takeChanged();
        if (!names.isEmpty()) {
            world.changed(this, names);
        }
        if (!inbox.isEmpty()) {
            turn();
        }
    }

    private void save(VoterRecord record) {
        disk.apply(record);
        VoterList list = votesIn();
        if (list != null && record instanceof VoterRecord.Saved saved) {
            tell(saved.name(), saved.register(), list);
        } else if (list != null && record instanceof VoterRecord.Joined) {
            disk.after("").forEach((name, register) -> tell(name, register, list)); // copied from a voter of this list
        }
    }

    private void tell(String name, Register register, VoterList list) {
        if (register.ballot().list() == list.number()) {
            world.accepted(disk.voter(), name, register, list);
        }
    }

    private void leave(VotingNode.Turn turn) {
        if (disk.voter().equals(old) && voter.votes()) {
            throw new IllegalStateException("V13: " + id + " votes with an old copy of its file");
        }
        turn.sends().forEach(this::send);
        turn.behind().forEach(name -> change(name, RegisterChange.confirm(), end -> {}));
        if (turn.proposal() != null) {
            change(RegisterChange.LIST, RegisterChange.list(turn.proposal()), end -> {
                if (end instanceof Stored<?> stored && stored.result() instanceof VoterList next) {
                    listChanges++;
                    act(() -> voter.chosen(next));
                }
            });
        }
    }

    // ---- the proposer's thread

    /** Returns the number of operations that have not ended. */
    int waiting() {
        return waiting.size();
    }

    /** Changes a register. */
    public <T> void change(String name, RegisterChange<T> change, Consumer<Ended<?>> end) {
        waiting.put(proposer.change(name, change, world.now()), end);
        flush();
    }

    /** Reads a register. */
    public void read(String name, Consumer<Ended<?>> end) {
        waiting.put(proposer.read(name, world.now()), end);
        flush();
    }

    private void flush() {
        Proposer.Turn turn = proposer.turn();
        turn.sends().forEach(this::send);
        for (Ended<?> end : turn.ended()) {
            Consumer<Ended<?>> waiter = waiting.remove(end.number());
            if (waiter != null) {
                waiter.accept(end);
            }
        }
        if (running && !ticking && !proposer.isIdle()) {
            ticking = true;
            later(2 * MILLI, () -> {
                ticking = false;
                proposer.tick(world.now());
                flush();
            });
        }
    }

    @Override
    public String toString() {
        String voting = voter == null ? "no voter" : votes() ? "votes" : "does not vote";
        return id + " (" + (running ? voting : "dead") + ", " + disk.newest() + ")";
    }
}
