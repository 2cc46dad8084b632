package dev.handover.replication.register.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What most voters have accepted, as only a simulation can know it. Each value must rest on the one that was chosen
 * before: so each register has one history, whoever looks at it.
 */
public final class ChosenValues {
    private record Attempt(String name, Ballot ballot) {}

    private final Map<Attempt, Set<UUID>> accepted = new HashMap<>();
    /** Contents, which are never copied here, and the value from which each was made. */
    private final Map<byte[], Register> origins = new IdentityHashMap<>();

    private final Map<String, TreeMap<Integer, Register>> histories = new HashMap<>();

    /** Returns the same change, which tells from what its result was made. */
    public <T> RegisterChange<T> traced(RegisterChange<T> change) {
        return present -> {
            RegisterChange.Decision<T> decision = change.apply(present);
            if (decision.store() && decision.content() != null) {
                origins.put(decision.content(), present);
            }
            return decision;
        };
    }

    /**
     * A voter has accepted a value in a ballot of this list.
     *
     * @return the values that have become part of the register's history by that, in their order
     */
    public List<Register> accepted(UUID voter, String name, Register register, VoterList list) {
        if (!list.has(voter)) {
            throw new IllegalStateException("V11: voter " + voter + " accepts " + name + " and is not in " + list);
        }
        Attempt attempt = new Attempt(name, register.ballot());
        Set<UUID> voters = accepted.computeIfAbsent(attempt, key -> new HashSet<>());
        if (!voters.add(voter) || voters.size() != list.majority()) {
            return List.of();
        }
        TreeMap<Integer, Register> history = histories.computeIfAbsent(name, key -> new TreeMap<>());
        int last = history.isEmpty() ? -1 : history.lastKey();
        Deque<Register> chosen = new ArrayDeque<>();
        Register one = register;
        while (one != null && one.version() > last) {
            chosen.addFirst(one);
            one = one.content() == null ? null : origins.get(one.content());
        }
        Register before = one == null ? null : history.get(one.version());
        if (before != null && before.content() != one.content()) {
            throw new IllegalStateException("version " + one.version() + " of " + name + " was chosen as "
                    + before.ballot() + ", and is now " + one.ballot());
        }
        chosen.forEach(value -> history.put(value.version(), value));
        return List.copyOf(chosen);
    }

    /** Returns the newest value of a register; {@link Register#NONE} before the first. */
    public Register newest(String name) {
        TreeMap<Integer, Register> history = histories.get(name);
        return history == null || history.isEmpty()
                ? Register.NONE
                : history.lastEntry().getValue();
    }
}
