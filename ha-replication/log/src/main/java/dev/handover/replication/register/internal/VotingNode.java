package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage.Ask;
import dev.handover.replication.register.internal.RegisterMessage.Done;
import dev.handover.replication.register.internal.RegisterMessage.Has;
import dev.handover.replication.register.internal.RegisterMessage.Late;
import dev.handover.replication.register.internal.RegisterMessage.Named;
import dev.handover.replication.register.internal.RegisterMessage.No;
import dev.handover.replication.register.internal.RegisterMessage.Request;
import dev.handover.replication.register.internal.RegisterMessage.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A voter. It is given messages and events, and {@link #turn} returns what must be synced and what may be sent then.
 * Several messages can share one sync.
 *
 * <p>Pure: time, chance and messages come from outside. Not thread-safe.
 */
public final class VotingNode {
    /** Above it, a counter comes from a defect, and would leave no room for further attempts. */
    private static final long HIGHEST_COUNTER = 1L << 62;

    private final VoterState state;
    private final PromisedBallots promises;
    private final BootCheck boots;
    private final ListChanges lists;
    private List<VoterRecord> records = new ArrayList<>();
    private List<Send> sends = new ArrayList<>();
    private @Nullable VoterList proposal;
    private List<String> behind = new ArrayList<>();
    private List<String> changed = new ArrayList<>();
    /** The newest value of each register that this voter was behind. */
    private final Map<String, Ballot> missed = new HashMap<>();

    /** A message to another node, or to the proposer of the same one. */
    public record Send(NodeId to, RegisterMessage message) {}

    /**
     * What follows from the messages and events since the last turn.
     *
     * @param records to be synced first
     * @param sends to be sent afterwards, and never if the sync has failed
     * @param proposal a list of voters that the node's proposer shall store ({@link RegisterChange#list}); null if none
     * @param behind registers of which other voters have newer values that this one must not accept any more, because
     *     of its promises. The node's proposer shall confirm them with {@link RegisterChange#confirm} (V12)
     * @param isOldCopy whether the file is an old copy of this voter's (V13): it must be replaced by that of a new one
     */
    public record Turn(
            List<VoterRecord> records,
            List<Send> sends,
            @Nullable VoterList proposal,
            List<String> behind,
            boolean isOldCopy) {}

    /**
     * Starts a voter.
     *
     * @param state what it has on its disk; owned by this object from now on
     * @param setting the nodes that should vote
     * @param fresh whether the node has no data of groups; only then the voters may be founded with it (V9)
     * @param ids returns a new random id
     */
    public VotingNode(NodeId self, VoterState state, List<NodeId> setting, boolean fresh, Supplier<UUID> ids) {
        this.state = state;
        BootCheck boots = new BootCheck(state, ids.get(), this::save, this::send);
        this.boots = boots;
        promises = new PromisedBallots(state, this::save);
        lists = new ListChanges(self, state, promises, boots, setting, fresh, ids, this::save, this::send);
    }

    private void save(VoterRecord record) {
        if (record instanceof VoterRecord.Saved saved && isNews(saved)) {
            changed.add(saved.name());
        }
        state.apply(record);
        records.add(record);
    }

    private boolean isNews(VoterRecord.Saved saved) {
        Register before = state.register(saved.name());
        Register now = saved.register();
        return before.version() != now.version() || !before.isMadeBy(now.process(), now.change());
    }

    private void send(NodeId to, RegisterMessage message) {
        sends.add(new Send(to, message));
    }

    /** A connection to another node is there. */
    public void connected(NodeId peer) {
        lists.connected(peer);
    }

    /** The connection to another node is gone. */
    public void disconnected(NodeId peer) {
        lists.disconnected(peer);
    }

    /** A message has come. */
    public void received(NodeId from, RegisterMessage message) {
        if (message instanceof Request request) {
            if (isForThisList(request)) {
                answer(from, request);
            } else {
                lists.correctProposer(from, request);
            }
        } else if (message instanceof Late late) {
            VoterList list = state.joined();
            if (lists.votes() && list != null && list.store().equals(late.store()) && list.number() == late.list()) {
                late.registers().forEach(this::acceptLate);
            }
        } else {
            lists.received(from, message);
        }
    }

    private boolean isForThisList(Request request) {
        VoterList list = state.joined();
        return lists.votes()
                && list != null
                && list.number() == request.list()
                && list.store().equals(request.store());
    }

    private void answer(NodeId from, Request request) {
        if (request instanceof Ask ask) {
            if (ask.ballot().equals(Ballot.NONE)) {
                send(from, new Has(ask.id(), state.register(ask.name())));
            } else if (isValid(ask.ballot(), ask) && ask.ballot().isAbove(promises.of(ask.name()))) {
                // V2: a voter promises only a higher ballot
                promises.raise(ask.name(), ask.ballot());
                send(from, new Has(ask.id(), state.register(ask.name()))); // V4: leaves after the sync of this turn
            } else {
                send(from, new No(ask.id(), promises.of(ask.name()).counter()));
            }
        } else if (request instanceof RegisterMessage.Names names) {
            send(from, new RegisterMessage.NamesAre(names.id(), state.names(names.prefix())));
        } else if (request instanceof Write write) {
            boolean accepted = isValid(write.register().ballot(), write) && accept(write.name(), write.register());
            send(
                    from,
                    accepted
                            ? new Done(write.id())
                            : new No(write.id(), promises.of(write.name()).counter()));
        }
    }

    private static boolean isValid(Ballot ballot, Request request) {
        return ballot.list() == request.list() && ballot.counter() > 0 && ballot.counter() < HIGHEST_COUNTER;
    }

    /** V2: accepts what is not below the promise. */
    private boolean accept(String name, Register register) {
        if (promises.of(name).isAbove(register.ballot())) {
            return false;
        }
        if (register.ballot().isAbove(state.register(name).ballot())) {
            promises.raise(name, register.ballot());
            save(new VoterRecord.Saved(name, register));
        }
        return true;
    }

    private void acceptLate(Named late) {
        VoterList list = state.joined();
        Ballot ballot = late.register().ballot();
        if (list != null
                && ballot.list() == list.number() // V12: a ballot counts only under its own list of voters
                && !accept(late.name(), late.register())
                && ballot.isAbove(state.register(late.name()).ballot())
                && ballot.isAbove(missed.getOrDefault(late.name(), Ballot.NONE))) {
            missed.put(late.name(), ballot);
            behind.add(late.name());
        }
    }

    /** The node's proposer has stored this list of voters, or has found it stored. */
    public void chosen(VoterList list) {
        lists.chosen(list);
    }

    /** Sets whether a connected node has a history, so that no voters may be founded (V9). */
    public void preventFounding(boolean prevented) {
        lists.preventFounding(prevented);
    }

    /** Time has passed: repeats what may have been lost. To be called about once a second. */
    public void tick() {
        lists.tick();
    }

    /** Returns what follows from all calls since the last turn. */
    public Turn turn() {
        VoterList proposed = lists.advance();
        if (proposed != null) {
            proposal = proposed;
        }
        Turn turn = new Turn(records, sends, proposal, behind, boots.isOldCopy());
        records = new ArrayList<>();
        sends = new ArrayList<>();
        proposal = null;
        behind = new ArrayList<>();
        return turn;
    }

    /**
     * Returns the registers that got another value since the last call. A value that was only confirmed in a new ballot
     * is left out: watchers would read it again, and with slow voters each read can be a further confirmation.
     */
    public List<String> takeChanged() {
        List<String> names = changed;
        changed = new ArrayList<>();
        return names;
    }

    /** Returns what tells the others that this voter is silent from now on. */
    public RegisterMessage silence() {
        return lists.silence();
    }

    /** Returns whether this voter answers proposers at present. */
    public boolean votes() {
        return lists.votes();
    }

    /** Returns the state, for a new file. */
    public VoterState state() {
        return state;
    }
}
