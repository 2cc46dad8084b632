package dev.handover.shared;

import dev.handover.replication.Command;
import dev.handover.replication.site.internal.Turns;
import dev.handover.shared.internal.inspection.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The locks of a {@link SharedContent}. Changes return a new object, or this one if nothing changes.
 *
 * @param all the locks that are held, by name
 * @param lastToken the highest token that any lock has had
 * @param processes those with locks or requests for locks, by id
 */
record LockTable(Trie<LockState> all, long lastToken, Trie<Process> processes) {
    /** One call of {@link SharedState#tryLock}. */
    record Claim(UUID process, long request) {}

    /**
     * A lock that is held.
     *
     * @param token fencing token of the holder
     * @param sinceMillis when the holder got it, in log time
     * @param waiting in the order in which they get the lock
     */
    record LockState(Claim holder, long token, long sinceMillis, List<Claim> waiting) {
        private LockState waitedFor(List<Claim> claims) {
            return new LockState(holder, token, sinceMillis, List.copyOf(claims));
        }
    }

    /**
     * A process that has locks or waits for them.
     *
     * @param node the name of its node
     * @param seen index of its last command about locks
     * @param claims how often it has each lock or waits for it, by the lock's name
     */
    record Process(String node, long seen, Trie<Integer> claims) {
        private Process with(String lock, int more) {
            Integer before = claims.get(lock);
            int now = (before == null ? 0 : before) + more;
            return new Process(node, seen, now == 0 ? claims.remove(lock) : claims.put(lock, now));
        }

        private Process seen(long index) {
            return new Process(node, index, claims);
        }
    }

    /** The moment of a command: its place and time in the log. */
    record Moment(long index, long epoch, long millis) {
        static Moment of(Command command) {
            return new Moment(command.index(), command.epoch(), command.timestampMillis());
        }
    }

    Item describe(String name, LockState lock) {
        List<String> next = lock.waiting.stream()
                .limit(Item.Lock.MAX_NEXT)
                .map(this::nodeOf)
                .toList();
        return new Item.Lock(name, ownerOf(lock), lock.sinceMillis, lock.token, lock.waiting.size(), next);
    }

    /** Returns the name of the node that has the lock. */
    String ownerOf(LockState lock) {
        return nodeOf(lock.holder);
    }

    private String nodeOf(Claim claim) {
        return Objects.requireNonNull(processes.get(claim.process.toString())).node;
    }

    /** Gives the lock to the claim, or lets it wait. */
    LockTable claim(String name, Claim claim, String node, boolean queued, Moment now) {
        LockState lock = all.get(name);
        if (lock != null && (!queued || isKnown(lock, claim))) {
            return this;
        }
        String id = claim.process.toString();
        Process before = processes.get(id);
        Process owner = (before == null ? new Process(node, now.index, processes.cleared()) : before.seen(now.index));
        LockTable counted = new LockTable(all, lastToken, processes.put(id, owner.with(name, 1)));
        if (lock == null) {
            return counted.grant(name, claim, List.of(), now);
        }
        List<Claim> waiting = new ArrayList<>(lock.waiting);
        waiting.add(claim);
        return new LockTable(all.put(name, lock.waitedFor(waiting)), lastToken, counted.processes);
    }

    /** Returns whether the claim has the lock or waits for it. */
    boolean knows(String name, Claim claim) {
        LockState lock = all.get(name);
        return lock != null && isKnown(lock, claim);
    }

    private static boolean isKnown(LockState lock, Claim claim) {
        return lock.holder.equals(claim) || lock.waiting.contains(claim);
    }

    private LockTable grant(String name, Claim claim, List<Claim> waiting, Moment now) {
        long token = Math.max(lastToken + 1, Turns.firstToken(now.epoch));
        return new LockTable(all.put(name, new LockState(claim, token, now.millis, waiting)), token, processes);
    }

    /** Releases the lock, or removes the claim from those that wait. */
    LockTable release(String name, Claim claim, Moment now) {
        LockState lock = all.get(name);
        if (lock == null || !isKnown(lock, claim)) {
            return this;
        }
        String id = claim.process.toString();
        Process owner = Objects.requireNonNull(processes.get(id)).with(name, -1);
        Trie<Process> left = owner.claims.size() == 0 ? processes.remove(id) : processes.put(id, owner);
        List<Claim> waiting = new ArrayList<>(lock.waiting);
        if (!lock.holder.equals(claim)) {
            waiting.remove(claim);
            return new LockTable(all.put(name, lock.waitedFor(waiting)), lastToken, left);
        }
        if (waiting.isEmpty()) {
            return new LockTable(all.remove(name), lastToken, left);
        }
        Claim next = waiting.remove(0);
        return new LockTable(all, lastToken, left).grant(name, next, List.copyOf(waiting), now);
    }

    /** Notes a sign of life. */
    LockTable alive(UUID process, long index) {
        String id = process.toString();
        Process owner = processes.get(id);
        return owner == null ? this : new LockTable(all, lastToken, processes.put(id, owner.seen(index)));
    }

    /** Takes all locks from a process if its last sign of life is still this one. */
    LockTable gone(UUID process, long seen, Moment now) {
        Process owner = processes.get(process.toString());
        if (owner == null || owner.seen != seen) {
            return this;
        }
        TreeSet<String> names = new TreeSet<>(); // sorted, because tokens depend on the order
        owner.claims.forEach((name, times) -> names.add(name));
        LockTable result = this;
        for (String name : names) {
            LockState lock = Objects.requireNonNull(all.get(name));
            List<Claim> claims = new ArrayList<>(lock.waiting); // first, so that none of them gets the lock
            claims.add(lock.holder);
            for (Claim claim : claims) {
                if (claim.process.equals(process)) {
                    result = result.release(name, claim, now);
                }
            }
        }
        return result;
    }

    /** Adds a lock of a snapshot, whose processes were added before. */
    LockTable withLock(String name, LockState lock) {
        List<Claim> claims = new ArrayList<>(lock.waiting);
        claims.add(lock.holder);
        Trie<Process> owners = processes;
        for (Claim claim : claims) {
            String id = claim.process.toString();
            Process owner = owners.get(id);
            if (owner == null) {
                throw new IllegalArgumentException("lock '" + name + "' belongs to an unknown process, " + id);
            }
            owners = owners.put(id, owner.with(name, 1));
        }
        return new LockTable(all.put(name, lock), lastToken, owners);
    }

    /** Adds a process of a snapshot. */
    LockTable withProcess(String id, String node, long seen) {
        return new LockTable(all, lastToken, processes.put(id, new Process(node, seen, processes.cleared())));
    }

    LockTable withLastToken(long token) {
        return new LockTable(all, token, processes);
    }
}
