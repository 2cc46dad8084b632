package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage.Fetch;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.Late;
import dev.handover.replication.register.internal.RegisterMessage.Named;
import dev.handover.replication.register.internal.RegisterMessage.Part;
import dev.handover.replication.register.internal.RegisterMessage.Request;
import dev.handover.replication.register.internal.VoterList.Seat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How the list of voters is founded (V9) and changed (V10), and how voters catch up (V12). */
final class ListChanges {
    /** Most content in one message, which other messages wait for. */
    private static final int PART_BYTES = 256 * 1024;

    private final NodeId self;
    private final VoterState state;
    private final PromisedBallots promises;
    private final BootCheck boots;
    private final List<NodeId> setting;
    private final String settingText;
    private final boolean fresh;
    private final Supplier<UUID> ids;
    private final Consumer<VoterRecord> save;
    private final BiConsumer<NodeId, RegisterMessage> send;

    /** What other voters have said of themselves on the present connections. */
    private final Map<NodeId, Here> present = new TreeMap<>();

    private final Set<NodeId> connected = new HashSet<>();
    /** Nodes that have said nothing of a voter since the last tick, and since the one before. */
    private Set<NodeId> quiet = new HashSet<>();

    private Set<NodeId> withoutVoter = new HashSet<>();
    /** Nodes whose registers were compared with ours since they are connected. */
    private final Set<NodeId> compared = new HashSet<>();

    /** A list of which this voter has heard, and which it has no reason to record. */
    private @Nullable VoterList heard;

    private @Nullable Copy copy;
    private @Nullable Here told;
    private boolean lookedAtProposal;
    private boolean foundingPrevented;

    /** Registers of the list before, on their way to a voter that begins in the next one. */
    private static final class Copy {
        final VoterList target;
        final Map<String, Register> registers = new TreeMap<>();
        final Map<NodeId, Source> sources = new TreeMap<>();
        /** Voters of the list before that have closed it, and whose registers are complete here. */
        final Set<UUID> closed = new HashSet<>();

        Copy(VoterList target) {
            this.target = target;
        }
    }

    /**
     * How far the registers of another voter have come.
     *
     * @param after the last name that it has sent
     * @param votes whether it has voted in the target list since the first part: it is complete by itself then
     */
    private record Source(String after, boolean votes) {}

    ListChanges(
            NodeId self,
            VoterState state,
            PromisedBallots promises,
            BootCheck boots,
            List<NodeId> setting,
            boolean fresh,
            Supplier<UUID> ids,
            Consumer<VoterRecord> save,
            BiConsumer<NodeId, RegisterMessage> send) {
        this.self = self;
        this.state = state;
        this.promises = promises;
        this.boots = boots;
        this.setting = setting.stream().sorted().toList();
        settingText = this.setting.stream().map(NodeId::value).collect(Collectors.joining(","));
        this.fresh = fresh;
        this.ids = ids;
        this.save = save;
        this.send = send;
    }

    void connected(NodeId peer) {
        connected.add(peer);
        send.accept(peer, here());
    }

    void disconnected(NodeId peer) {
        connected.remove(peer);
        compared.remove(peer);
        present.remove(peer);
        quiet.remove(peer);
        withoutVoter.remove(peer);
        if (copy != null) {
            copy.sources.remove(peer);
        }
    }

    Here silence() {
        return here(false);
    }

    private Here here() {
        return here(votes());
    }

    private Here here(boolean votes) {
        return new Here(
                state.voter(),
                boots.boot(),
                boots.process(),
                settingText,
                isFresh(),
                newest(),
                votes,
                promises.floor(),
                state.digest());
    }

    void preventFounding(boolean prevented) {
        foundingPrevented = prevented;
    }

    private boolean isFresh() {
        return fresh && !foundingPrevented;
    }

    /** Returns whether this voter answers proposers. */
    boolean votes() {
        VoterList list = state.joined();
        return state.votes() && list != null && passes(list);
    }

    private boolean passes(VoterList list) {
        return boots.hasPassed(list)
                || boots.passes(list, present.values().stream().map(Here::voter).toList(), this::isAwaited);
    }

    /** Whether this voter can be expected to answer: its node is connected, and runs no other voter. */
    private boolean isAwaited(Seat seat) {
        Here here = present.get(seat.node());
        return here != null
                ? here.voter().equals(seat.voter())
                : connected.contains(seat.node()) && !withoutVoter.contains(seat.node());
    }

    private @Nullable VoterList newest() {
        VoterList recorded = state.newest();
        return recorded != null ? recorded : heard;
    }

    /** A proposer has used another list: it learns the present one, unless it is the one that is ahead. */
    void correctProposer(NodeId from, Request request) {
        VoterList newest = newest();
        if (newest != null && (!newest.store().equals(request.store()) || newest.number() > request.list())) {
            send.accept(from, here());
        }
    }

    void received(NodeId from, RegisterMessage message) {
        if (from.equals(self)) {
            return; // what this voter has told its own proposer
        }
        if (message instanceof Here here) {
            present.put(from, here);
            boots.received(from, here);
            if (here.list() != null) {
                learn(here.list());
            }
            compare(from, here);
        } else if (message instanceof RegisterMessage.Seen seen) {
            Here sender = present.get(from);
            if (sender != null) {
                boots.received(sender.voter(), seen);
            }
        } else if (message instanceof Fetch fetch) {
            answer(from, fetch);
        } else if (message instanceof Part part) {
            received(from, part);
        }
    }

    /** A list that is in force, or was chosen to be the next one. */
    void chosen(VoterList list) {
        learn(list);
    }

    private void learn(VoterList list) {
        VoterList recorded = state.newest();
        if (recorded != null) {
            if (list.follows(recorded)) {
                save.accept(new VoterRecord.Closed(list)); // V10: the end of the list in which this voter has voted
            }
        } else if (list.has(state.voter()) && list.number() == 1) {
            save.accept(new VoterRecord.Joined(list)); // V9: the first list of voters is durable before it is used
        } else if (heard == null || list.follows(heard)) {
            heard = list;
        }
    }

    /** Repeats what may have been lost. */
    void tick() {
        if (copy != null) {
            copy.sources.clear();
        }
        told = null;
        lookedAtProposal = false;
        Set<NodeId> silent = new HashSet<>(connected);
        silent.removeAll(present.keySet());
        withoutVoter = new HashSet<>(quiet);
        withoutVoter.retainAll(silent);
        quiet = silent;
    }

    /**
     * Does what is due after the events of a turn.
     *
     * @return a list to be stored by the node's proposer; null if there is none
     */
    @Nullable
    VoterList advance() {
        found();
        begin();
        Here now = here();
        if (told == null || !sameButDigest(told, now)) {
            told = now;
            lookedAtProposal = false;
            connected.forEach(peer -> send.accept(peer, now));
        }
        if (lookedAtProposal) {
            return null;
        }
        VoterList proposal = proposal();
        lookedAtProposal = proposal != null; // once, and again with the next tick
        return proposal;
    }

    private static boolean sameButDigest(Here one, Here other) {
        return one.votes() == other.votes()
                && one.fresh() == other.fresh()
                && one.counter() == other.counter()
                && (one.list() == null ? other.list() == null : one.list().equals(other.list()));
    }

    // ---- the first list

    /** V9: all voters of the setting are connected, are new on new nodes, and have the same setting. */
    private void found() {
        if (newest() != null
                || !isFresh()
                || setting.isEmpty()
                || !setting.get(0).equals(self)) {
            return;
        }
        List<Seat> seats = seatsOfSetting();
        if (seats.size() == setting.size()
                && present.values().stream()
                        .allMatch(here -> here.list() == null && (here.fresh() || !isSeat(here, seats)))) {
            save.accept(new VoterRecord.Joined(new VoterList(ids.get(), 1, seats, List.of())));
        }
    }

    private static boolean isSeat(Here here, List<Seat> seats) {
        return seats.stream().anyMatch(seat -> seat.voter().equals(here.voter()));
    }

    private boolean hasThisSetting(Here here) {
        return here.setting().equals(settingText);
    }

    /** Returns the voters of the setting that are connected and have the same setting, with this one. */
    private List<Seat> seatsOfSetting() {
        List<Seat> seats = new ArrayList<>();
        for (NodeId node : setting) {
            Here here = present.get(node);
            if (node.equals(self)) {
                seats.add(new Seat(self, state.voter()));
            } else if (here != null && hasThisSetting(here) && !isOfAnotherStore(here)) {
                seats.add(new Seat(node, here.voter()));
            }
        }
        return seats;
    }

    /** Whether a voter belongs to registers that were founded elsewhere, and would never vote with this one. */
    private boolean isOfAnotherStore(Here here) {
        VoterList list = newest();
        return list != null && here.list() != null && !here.list().store().equals(list.store());
    }

    // ---- the next list

    /** V10: the setting differs from the list, and enough voters of both are there and agree. */
    private @Nullable VoterList proposal() {
        VoterList list = newest();
        if (list == null || setting.isEmpty() || !setting.get(0).equals(self)) {
            return null;
        }
        List<Seat> wanted = seatsOfSetting();
        if (wanted.size() < setting.size() || wanted.equals(list.seats())) {
            return null;
        }
        long voting = list.seats().stream().filter(seat -> votesIn(list, seat)).count();
        return voting < list.majority() ? null : list.next(wanted);
    }

    private boolean votesIn(VoterList list, Seat seat) {
        if (seat.node().equals(self)) {
            return seat.voter().equals(state.voter()) && votes();
        }
        Here here = present.get(seat.node());
        return here != null
                && here.voter().equals(seat.voter())
                && here.votes()
                && list.equals(here.list())
                && hasThisSetting(here);
    }

    /** V10: begins in the next list when the registers of the one before are complete here. */
    private void begin() {
        VoterList target = newest();
        if (target == null || !target.has(state.voter()) || target.equals(state.joined())) {
            copy = null;
            return;
        }
        if (copy == null || !copy.target.equals(target)) {
            copy = new Copy(target);
        }
        Copy current = copy;
        VoterList joined = state.joined();
        if (joined != null && joined.number() == target.number() - 1 && passes(joined)) {
            current.closed.add(state.voter());
        }
        if (isComplete(current)) {
            join(current);
            return;
        }
        List<Seat> sources = new ArrayList<>(target.before());
        sources.addAll(target.seats());
        for (Seat source : sources) {
            if (!source.node().equals(self)
                    && connected.contains(source.node())
                    && !current.closed.contains(source.voter())
                    && current.sources.putIfAbsent(source.node(), new Source("", false)) == null) {
                send.accept(source.node(), new Fetch(target.store(), target.number(), ""));
            }
        }
    }

    private static boolean isComplete(Copy copy) {
        long closed = copy.target.before().stream()
                .filter(seat -> copy.closed.contains(seat.voter()))
                .count();
        return closed >= VoterList.majority(copy.target.before());
    }

    private void join(Copy complete) {
        complete.registers.forEach((name, register) -> {
            if (register.ballot().isAbove(state.register(name).ballot())) {
                save.accept(new VoterRecord.Saved(name, register));
            }
        });
        save.accept(new VoterRecord.Joined(complete.target));
        copy = null;
    }

    private void answer(NodeId to, Fetch fetch) {
        VoterList joined = state.joined();
        VoterList next = state.next();
        if (joined == null || !joined.store().equals(fetch.store()) || !passes(joined)) {
            return;
        }
        boolean votes = joined.number() == fetch.list();
        if (!votes && (next == null || next.number() != fetch.list() || joined.number() != fetch.list() - 1)) {
            return; // it asks again
        }
        List<Named> part = new ArrayList<>();
        boolean last = fill(part, state.after(fetch.after()), 0);
        send.accept(to, new Part(fetch.store(), fetch.list(), votes, fetch.after(), part, last));
    }

    /** Adds registers of this list and later ones until the message is large enough. */
    private static boolean fill(List<Named> part, SortedMap<String, Register> registers, long list) {
        int bytes = 0;
        for (Map.Entry<String, Register> one : registers.entrySet()) {
            if (bytes >= PART_BYTES) {
                return false;
            }
            if (one.getValue().ballot().list() >= list) {
                part.add(new Named(one.getKey(), one.getValue()));
                byte[] content = one.getValue().content();
                bytes += 100 + one.getKey().length() + (content == null ? 0 : content.length);
            }
        }
        return true;
    }

    private void received(NodeId from, Part part) {
        Copy current = copy;
        Source source = current == null ? null : current.sources.get(from);
        if (current == null
                || current.target.number() != part.list()
                || !current.target.store().equals(part.store())
                || source == null
                || !part.after().equals(source.after())) {
            return;
        }
        boolean first = part.after().isEmpty();
        if (!first && part.votes() != source.votes()) { // what it sent before did not have what it has copied since
            current.sources.put(from, new Source("", false));
            send.accept(from, new Fetch(part.store(), part.list(), ""));
            return;
        }
        for (Named one : part.registers()) {
            current.registers.merge(
                    one.name(), one.register(), (before, now) -> now.ballot().isAbove(before.ballot()) ? now : before);
        }
        if (!part.last()) {
            String last = part.registers().get(part.registers().size() - 1).name();
            current.sources.put(from, new Source(last, part.votes()));
            send.accept(from, new Fetch(part.store(), part.list(), last));
        } else if (part.votes()) {
            join(current); // it has what a majority of the list before had
        } else {
            Here sender = present.get(from);
            if (sender != null) {
                current.closed.add(sender.voter());
            }
        }
    }

    // ---- catching up

    /** V12: once for each connection, voters of one list give each other what they may lack. */
    private void compare(NodeId peer, Here here) {
        VoterList list = state.joined();
        if (!votes()
                || list == null
                || !here.votes()
                || !list.equals(here.list())
                || here.digest() == state.digest()
                || !compared.add(peer)) {
            return;
        }
        String after = "";
        boolean last = false;
        while (!last) {
            List<Named> part = new ArrayList<>();
            last = fill(part, state.after(after), list.number());
            if (!part.isEmpty()) {
                after = part.get(part.size() - 1).name();
                send.accept(peer, new Late(list.store(), list.number(), part));
            }
        }
    }
}
