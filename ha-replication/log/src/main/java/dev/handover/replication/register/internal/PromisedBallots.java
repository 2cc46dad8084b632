package dev.handover.replication.register.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The ballots that a voter has promised not to go below. They are in memory only: the disk has a limit above all of
 * them, up to which everything counts as promised after a restart (V3).
 */
final class PromisedBallots {
    /** Attempts between two limits. */
    static final long STEP = 1_000_000;

    private final VoterState state;
    private final Consumer<VoterRecord> save;
    private final Map<String, Ballot> promised = new HashMap<>();
    private final Ballot floor;

    PromisedBallots(VoterState state, Consumer<VoterRecord> save) {
        this.state = state;
        this.save = save;
        VoterList joined = state.joined();
        floor = joined == null ? Ballot.NONE : Ballot.highest(joined.number(), state.limit());
        save.accept(new VoterRecord.Limit(state.limit() + STEP)); // so that the first attempt needs no sync for it
    }

    /** Returns the lowest ballot that may be accepted; a promise needs a higher one. */
    Ballot of(String name) {
        Ballot promise = promised.getOrDefault(name, floor);
        Ballot accepted = state.register(name).ballot();
        Ballot highest = accepted.isAbove(promise) ? accepted : promise;
        return floor.isAbove(highest) ? floor : highest;
    }

    /** Everything up to this counter may have been promised before the last start. */
    long floor() {
        return floor.counter();
    }

    /** Notes that nothing below this ballot is accepted any more. */
    void raise(String name, Ballot ballot) {
        promised.put(name, ballot);
        if (ballot.counter() > state.limit() - STEP / 2) {
            save.accept(new VoterRecord.Limit(ballot.counter() + STEP));
        }
    }
}
