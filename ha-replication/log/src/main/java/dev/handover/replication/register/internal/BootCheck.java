package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.Seen;
import dev.handover.replication.register.internal.VoterList.Seat;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds out whether this voter's file is an old copy: each voter remembers how often the others have started, and one
 * that has just started votes when they have confirmed that (V13).
 */
final class BootCheck {
    private final VoterState state;
    private final UUID process;
    /**
     * The number of this start. It counts when the voter votes: if a refused start did, the next one would have a
     * number that nobody knows.
     */
    private final long boot;

    private final Consumer<VoterRecord> save;
    private final BiConsumer<NodeId, RegisterMessage> send;
    private final Set<UUID> confirmed = new HashSet<>();
    /** Number of the newest list whose voters have confirmed enough. */
    private long passed;

    private boolean isOldCopy;

    BootCheck(VoterState state, UUID process, Consumer<VoterRecord> save, BiConsumer<NodeId, RegisterMessage> send) {
        this.state = state;
        this.process = process;
        this.save = save;
        this.send = send;
        boot = state.boot() + 1;
    }

    UUID process() {
        return process;
    }

    long boot() {
        return boot;
    }

    /** Another voter has said which start of it this is. */
    void received(NodeId from, Here here) {
        VoterRecord.Seen before = state.seen(here.voter());
        boolean known = before != null
                && (before.boot() > here.boot()
                        || before.boot() == here.boot() && !before.process().equals(here.process()));
        if (here.votes() && !known && (before == null || before.boot() < here.boot())) {
            save.accept(new VoterRecord.Seen(here.voter(), here.boot(), here.process()));
        }
        if (known || !here.votes()) {
            send.accept(from, new Seen(here.voter(), here.boot(), known));
        }
    }

    /** The answer of another voter, which has this id. */
    void received(UUID from, Seen seen) {
        if (seen.voter().equals(state.voter()) && seen.boot() == boot) {
            isOldCopy |= seen.known();
            confirmed.add(from);
        }
    }

    /**
     * Returns whether this voter may vote in the list, as far as its file is concerned. A voter that has lost its own
     * file knows nothing, so only voters of the list count.
     *
     * @param connected voters that are connected, of this list or not: the file may be older than the present list
     * @param awaited whether a voter of the list can be expected to answer
     */
    boolean passes(VoterList list, Collection<UUID> connected, Predicate<Seat> awaited) {
        if (passed < list.number() && !isOldCopy && confirmed.containsAll(connected)) {
            long others = list.seats().stream()
                    .filter(seat -> confirmed.contains(seat.voter()))
                    .count();
            if (others >= list.majority() - 1
                    && list.seats().stream()
                            .allMatch(seat -> seat.voter().equals(state.voter())
                                    || confirmed.contains(seat.voter())
                                    || !awaited.test(seat))) {
                passed = list.number();
                if (state.boot() < boot) {
                    save.accept(new VoterRecord.Started(boot));
                }
            }
        }
        return hasPassed(list);
    }

    /** Returns whether {@link #passes} has returned true for this list, and still would. */
    boolean hasPassed(VoterList list) {
        return passed >= list.number() && !isOldCopy;
    }

    /** Returns whether the file is an old copy, so that this voter must never vote again. */
    boolean isOldCopy() {
        return isOldCopy;
    }
}
