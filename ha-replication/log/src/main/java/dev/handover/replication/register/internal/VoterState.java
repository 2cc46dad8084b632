package dev.handover.replication.register.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a voter has on its disk: the sum of its {@link VoterRecord}s. Not thread-safe. */
public final class VoterState {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final UUID voter;
    private final TreeMap<String, Register> registers = new TreeMap<>();
    private @Nullable VoterList joined;
    private @Nullable VoterList next;
    private final TreeMap<UUID, VoterRecord.Seen> seen = new TreeMap<>();
    private long limit;
    private long boot;
    private long digest;

    /** Creates the state of a new voter. */
    public VoterState(UUID voter) {
        this.voter = voter;
    }

    /** Returns the id of the voter's file. */
    public UUID voter() {
        return voter;
    }

    /** Adds a record. */
    public void apply(VoterRecord record) {
        if (record instanceof VoterRecord.Saved saved) {
            Register before = registers.put(saved.name(), saved.register());
            if (before != null) {
                digest ^= hash(saved.name(), before.ballot());
            }
            digest ^= hash(saved.name(), saved.register().ballot());
        } else if (record instanceof VoterRecord.Joined list) {
            joined = list.list();
            next = null;
        } else if (record instanceof VoterRecord.Closed closed) {
            next = closed.next();
        } else if (record instanceof VoterRecord.Limit raised) {
            limit = raised.counter();
        } else if (record instanceof VoterRecord.Started started) {
            boot = started.boot();
        } else if (record instanceof VoterRecord.Seen other) {
            seen.put(other.voter(), other);
        }
    }

    /** Returns records that make this state, for a new file. */
    public List<VoterRecord> records() {
        List<VoterRecord> all = new ArrayList<>();
        all.add(new VoterRecord.Limit(limit));
        all.add(new VoterRecord.Started(boot));
        all.addAll(seen.values());
        if (joined != null) {
            all.add(new VoterRecord.Joined(joined));
        }
        if (next != null) {
            all.add(new VoterRecord.Closed(next));
        }
        registers.forEach((name, register) -> all.add(new VoterRecord.Saved(name, register)));
        return all;
    }

    /** Returns the value of a register; {@link Register#NONE} if it was never written here. */
    public Register register(String name) {
        return registers.getOrDefault(name, Register.NONE);
    }

    /** Returns the names of the registers that have a value and begin so, sorted. */
    List<String> names(String prefix) {
        return registers.tailMap(prefix, true).entrySet().stream()
                .takeWhile(one -> one.getKey().startsWith(prefix))
                .filter(one -> one.getValue().content() != null)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the registers with names after this one, sorted. */
    SortedMap<String, Register> after(String name) {
        return registers.tailMap(name, false);
    }

    /** Returns the list in which the voter votes, or voted last; null if it never did. */
    @Nullable
    VoterList joined() {
        return joined;
    }

    /** Returns the list that ended {@link #joined}; null while that is in force. */
    @Nullable
    VoterList next() {
        return next;
    }

    /** Returns the newest list of voters that is recorded here; null if there is none. */
    public @Nullable VoterList newest() {
        return next != null ? next : joined;
    }

    /** Returns whether the voter votes. */
    public boolean votes() {
        return joined != null && next == null;
    }

    long limit() {
        return limit;
    }

    /** Returns after how many starts the voter has voted. */
    long boot() {
        return boot;
    }

    /** Returns the last start of another voter that is recorded here. */
    VoterRecord.@Nullable Seen seen(UUID other) {
        return seen.get(other);
    }

    /** Returns a number that differs where names or ballots of registers do. */
    long digest() {
        return digest;
    }

    private static long hash(String name, Ballot ballot) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * FNV_PRIME;
        }
        hash = (hash ^ ballot.list()) * FNV_PRIME;
        hash = (hash ^ ballot.counter()) * FNV_PRIME;
        hash = (hash ^ ballot.process().getMostSignificantBits()) * FNV_PRIME;
        hash = (hash ^ ballot.process().getLeastSignificantBits()) * FNV_PRIME;
        return hash ^ (hash >>> 32);
    }
}
