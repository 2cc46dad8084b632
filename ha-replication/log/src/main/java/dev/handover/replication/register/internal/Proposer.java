package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.Operation.Phase;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.register.internal.RegisterMessage.Answer;
import dev.handover.replication.register.internal.RegisterMessage.Ask;
import dev.handover.replication.register.internal.RegisterMessage.Has;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.No;
import dev.handover.replication.register.internal.RegisterMessage.Write;
import dev.handover.replication.register.internal.VoterList.Seat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes and reads registers for one process. It is given messages and the time, and {@link #turn} returns what is to
 * be sent and what has ended. Changes of one register are made one after the other.
 *
 * <p>Pure: time, chance and messages come from outside. Not thread-safe.
 */
public final class Proposer {
    private static final long MILLI = 1_000_000;
    /**
     * A request that no majority has answered is sent again after this time, and after twice as long each further time.
     */
    private static final long ATTEMPT_NANOS = 50 * MILLI;

    private static final long LONGEST_ATTEMPT_NANOS = 800 * MILLI;
    /** Longest pause after the first attempt that another proposer has prevented (V1). */
    private static final long PAUSE_NANOS = 2 * MILLI;

    private static final long LONGEST_PAUSE_NANOS = 512 * MILLI;

    private final UUID process;
    private final long timeoutNanos;
    private final LongUnaryOperator dice;
    private final Map<String, Deque<Operation<?>>> changes = new TreeMap<>();
    private final Map<Long, Operation<?>> active = new LinkedHashMap<>();
    private final Map<Long, Listing> listings = new LinkedHashMap<>();
    private final Set<NodeId> connected = new HashSet<>();
    private @Nullable VoterList list;
    private long counter;
    private long numbers;
    /** Begins at random: a voter may send the answer to an earlier process of this node over a new connection. */
    private long requests;

    private List<VotingNode.Send> sends = new ArrayList<>();
    private List<Ended<?>> ended = new ArrayList<>();

    /** How an operation has ended. */
    public sealed interface Ended<T> {
        /** Returns the number that {@link #change} or {@link #read} has returned. */
        long number();
    }

    /**
     * The result is stored, and everybody will see it.
     *
     * @param register the value of the register then
     */
    public record Stored<T>(long number, Register register, T result) implements Ended<T> {}

    /**
     * There was no answer in time, or a later change hides whether this one was stored (V6).
     *
     * @param mayBeStored whether it can have been stored, or still be
     * @param cause in words
     */
    public record Unknown<T>(long number, boolean mayBeStored, String cause) implements Ended<T> {}

    /** The names of registers, in answer to {@link #names}. */
    public record Listed<T>(long number, SortedSet<String> names) implements Ended<T> {}

    private static final class Listing {
        final long number;
        final String prefix;
        final long deadline;
        final SortedSet<String> names = new TreeSet<>();
        final Set<NodeId> answered = new HashSet<>();
        long dueNanos;

        Listing(long number, String prefix, long deadline) {
            this.number = number;
            this.prefix = prefix;
            this.deadline = deadline;
        }
    }

    /** What is to be sent, and what has ended. */
    public record Turn(List<VotingNode.Send> sends, List<Ended<?>> ended) {}

    /**
     * Creates a proposer.
     *
     * @param process new for each process
     * @param timeoutNanos after which an operation ends without a result
     * @param dice returns a random number from 0 up to and without its argument
     */
    public Proposer(UUID process, long timeoutNanos, LongUnaryOperator dice) {
        this.process = process;
        this.timeoutNanos = timeoutNanos;
        this.dice = dice;
        numbers = process.getMostSignificantBits() >>> 2;
        requests = numbers;
    }

    /** Returns the voters that decide; null while none has told. */
    public @Nullable VoterList list() {
        return list;
    }

    /**
     * Changes a register.
     *
     * @return number of the operation
     */
    public <T> long change(String name, RegisterChange<T> change, long now) {
        Operation<T> operation = new Operation<>(++numbers, name, change, false, now + timeoutNanos, now);
        Deque<Operation<?>> waiting = changes.computeIfAbsent(name, key -> new ArrayDeque<>());
        waiting.add(operation);
        if (waiting.size() == 1) {
            begin(operation, now);
        }
        return operation.number;
    }

    /**
     * Reads a register: the result includes everything that was stored before.
     *
     * @return number of the operation, whose result is the register itself
     */
    public long read(String name, long now) {
        Operation<Register> operation = new Operation<>(++numbers, name, Decision::keep, true, now + timeoutNanos, now);
        begin(operation, now);
        return operation.number;
    }

    /**
     * Lists the names of registers that have a value and begin so. One that is created or deleted meanwhile may be
     * missing or there.
     *
     * @return number of the operation
     */
    public long names(String prefix, long now) {
        Listing listing = new Listing(++numbers, prefix, now + timeoutNanos);
        listings.put(listing.number, listing);
        ask(listing, now);
        return listing.number;
    }

    private void ask(Listing listing, long now) {
        listing.dueNanos = now + LONGEST_ATTEMPT_NANOS / 4;
        VoterList present = list;
        if (present != null) {
            for (Seat seat : present.seats()) {
                if (!listing.answered.contains(seat.node())) {
                    send(
                            seat.node(),
                            new RegisterMessage.Names(
                                    -listing.number, present.store(), present.number(), listing.prefix));
                }
            }
        }
    }

    private void answered(Listing listing, VoterList present, NodeId from, List<String> names) {
        listing.names.addAll(names);
        listing.answered.add(from);
        if (listing.answered.size() >= present.majority()) {
            listings.remove(listing.number);
            ended.add(new Listed<>(listing.number, listing.names));
        }
    }

    // ---- events

    /** A connection to another node is there. */
    public void connected(NodeId peer) {
        connected.add(peer);
    }

    /** The connection to another node is gone, with all answers that were on their way. */
    public void disconnected(NodeId peer, long now) {
        connected.remove(peer);
        for (Operation<?> operation : List.copyOf(active.values())) {
            if (operation.phase != Phase.WAITING && !operation.agreed.contains(peer)) {
                operation.refused.add(peer);
                if (isHopeless(operation)) {
                    pause(operation, now);
                }
            }
        }
    }

    /** A message has come from a voter. */
    public void received(NodeId from, RegisterMessage message, long now) {
        if (message instanceof Here here) {
            counter = Math.max(counter, here.counter());
            if (here.list() != null) {
                learn(here.list(), now);
            }
        } else if (message instanceof RegisterMessage.NamesAre names) {
            Listing listing = listings.get(-names.id());
            if (listing != null && list != null && list.seat(from).isPresent()) {
                answered(listing, list, from, names.names());
            }
        } else if (message instanceof Answer answer) {
            Operation<?> operation = active.get(answer.id());
            if (operation != null
                    && operation.phase != Phase.WAITING
                    && list != null
                    && list.seat(from).isPresent()) {
                answered(operation, list, from, answer, now);
            }
        }
    }

    /** A newer list: everything under way begins again in it (V10). */
    private void learn(VoterList newest, long now) {
        if (list != null && !newest.follows(list)) {
            return;
        }
        list = newest;
        for (Operation<?> operation : List.copyOf(active.values())) {
            begin(operation, now);
        }
        for (Listing listing : listings.values()) {
            listing.answered.clear();
            ask(listing, now);
        }
    }

    /** Time has passed. Call it after {@link #nanosUntilDue}, or more often. */
    public void tick(long now) {
        if (active.isEmpty() && changes.isEmpty() && listings.isEmpty()) {
            return;
        }
        Set<Operation<?>> all = new LinkedHashSet<>(active.values());
        changes.values().forEach(all::addAll);
        for (Operation<?> operation : all) {
            if (now - operation.deadline >= 0) {
                end(operation, unknown(operation, whyLate(operation)), now);
            } else if (now - operation.dueNanos >= 0 && active.get(operation.request) == operation) {
                repeat(operation, now);
            }
        }
        for (Listing listing : List.copyOf(listings.values())) {
            if (now - listing.deadline >= 0) {
                listings.remove(listing.number);
                ended.add(new Unknown<>(listing.number, false, noAnswer("names of registers")));
            } else if (now - listing.dueNanos >= 0) {
                ask(listing, now);
            }
        }
    }

    /** Returns the time after which {@link #tick} has something to do; {@link Long#MAX_VALUE} while it is idle. */
    public long nanosUntilDue(long now) {
        long nanos = Long.MAX_VALUE;
        for (Operation<?> operation : active.values()) {
            nanos = Math.min(nanos, Math.min(operation.deadline - now, operation.dueNanos - now));
        }
        for (Iterable<Operation<?>> queued : changes.values()) {
            for (Operation<?> operation : queued) {
                nanos = Math.min(nanos, operation.deadline - now);
            }
        }
        for (Listing listing : listings.values()) {
            nanos = Math.min(nanos, Math.min(listing.deadline - now, listing.dueNanos - now));
        }
        return nanos;
    }

    /** Returns whether nothing is under way. */
    public boolean isIdle() {
        return active.isEmpty() && changes.isEmpty() && listings.isEmpty();
    }

    /** Returns what follows from all calls since the last turn. */
    public Turn turn() {
        Turn turn = new Turn(sends, ended);
        sends = new ArrayList<>();
        ended = new ArrayList<>();
        return turn;
    }

    // ---- one operation

    private void begin(Operation<?> operation, long now) {
        active.remove(operation.request);
        VoterList present = list;
        boolean light = operation.reads && operation.attempts == 0;
        await(operation, now);
        operation.begin(
                present == null ? Phase.WAITING : light ? Phase.READING : Phase.ASKING,
                ++requests,
                present == null || light ? Ballot.NONE : new Ballot(present.number(), ++counter, process));
        active.put(operation.request, operation);
        if (present != null) {
            request(operation, present);
        }
    }

    /** Sets the time at which the operation is looked at again, if no majority has answered until then. */
    private static void await(Operation<?> operation, long now) {
        operation.dueNanos = now + Math.min(ATTEMPT_NANOS << Math.min(operation.attempts, 10), LONGEST_ATTEMPT_NANOS);
        operation.attempts++;
    }

    /** Sends the request of the present phase to the voters that have not agreed to it. */
    private void request(Operation<?> operation, VoterList present) {
        RegisterMessage request = operation.phase == Phase.WRITING
                ? new Write(operation.request, present.store(), present.number(), operation.name, operation.next)
                : new Ask(operation.request, present.store(), present.number(), operation.name, operation.ballot);
        for (Seat seat : present.seats()) {
            if (!operation.agreed.contains(seat.node())) {
                send(seat.node(), request);
            }
        }
    }

    /**
     * V1: an attempt that only lacks answers continues. A new one would discard the answers that wait for a slow sync,
     * and would need another sync itself.
     */
    private void repeat(Operation<?> operation, long now) {
        VoterList present = list;
        if (present == null
                || operation.phase == Phase.WAITING
                || !operation.refused.isEmpty()
                || operation.agreed.size() >= present.majority()) { // a read whose answers differ
            begin(operation, now);
        } else {
            await(operation, now);
            request(operation, present);
        }
    }

    private void send(NodeId to, RegisterMessage message) {
        sends.add(new VotingNode.Send(to, message));
    }

    private <T> void answered(Operation<T> operation, VoterList present, NodeId from, Answer answer, long now) {
        if (answer instanceof No no) {
            counter = Math.max(counter, no.counter());
            if (operation.agreed.contains(from)) {
                return; // the answer to a request that was sent again
            }
            operation.outbid = true;
            operation.refused.add(from);
            if (isHopeless(operation)) {
                pause(operation, now);
            }
            return;
        }
        if (!operation.agreed.add(from)) {
            return;
        }
        if (answer instanceof Has has) {
            operation.seen.add(has.register());
        }
        if (operation.agreed.size() < present.majority()) {
            return;
        }
        switch (operation.phase) {
            case READING -> read(operation, present, now);
            case ASKING -> write(operation, present, now);
            case WRITING -> stored(operation, now);
            case WAITING -> throw new IllegalStateException("an answer to no question about " + operation.name);
        }
    }

    /** V7: a majority that has the same ballot of this list, or nothing, is enough. */
    private <T> void read(Operation<T> operation, VoterList present, long now) {
        Register common = operation.common(present.majority(), present.number());
        if (common != null) {
            end(
                    operation,
                    new Stored<>(
                            operation.number,
                            common,
                            operation.change.apply(common).result()),
                    now);
        } else if (present.seats().stream()
                .map(Seat::node)
                .allMatch(node -> operation.agreed.contains(node) || !connected.contains(node))) {
            begin(operation, now); // nobody is left who could agree with one of them
        }
    }

    /** V1: applies the change to the newest value, and has the result accepted. */
    private <T> void write(Operation<T> operation, VoterList present, long now) {
        Register newest = operation.newest();
        Decision<T> decision;
        T own = newest.isMadeBy(process, operation.number) ? operation.proposed.get(newest.version()) : null;
        if (own != null) {
            decision = Decision.keep(own); // V5: an earlier attempt has succeeded
        } else if (!operation.proposed.headMap(newest.version()).isEmpty()) {
            end(operation, unknown(operation, "later changes hide whether it was stored"), now);
            return;
        } else {
            try {
                decision = operation.change.apply(newest);
            } catch (IllegalArgumentException e) { // of a later release
                end(operation, unknown(operation, String.valueOf(e.getMessage())), now);
                return;
            }
        }
        if (decision.store()) {
            operation.next = newest.changed(operation.ballot, operation.number, decision.content());
            operation.proposed.put(operation.next.version(), decision.result());
        } else {
            operation.next = newest.in(operation.ballot); // V5: what contradicts is confirmed before it is reported
        }
        operation.decision = decision;
        active.remove(operation.request);
        operation.begin(Phase.WRITING, ++requests, operation.ballot);
        active.put(operation.request, operation);
        request(operation, present);
    }

    private <T> void stored(Operation<T> operation, long now) {
        Decision<T> decision = operation.decision;
        if (decision == null) {
            throw new IllegalStateException("nothing was proposed for " + operation.name);
        }
        end(operation, new Stored<>(operation.number, operation.next, decision.result()), now);
    }

    private boolean isHopeless(Operation<?> operation) {
        VoterList present = list;
        if (present == null) {
            return false;
        }
        long against = present.seats().stream()
                .filter(seat -> operation.refused.contains(seat.node()))
                .count();
        return present.seats().size() - against < present.majority();
    }

    /** Others are at it, or gone: begins again after a random time. */
    private void pause(Operation<?> operation, long now) {
        long longest = Math.min(PAUSE_NANOS << Math.min(operation.attempts - 1, 10), LONGEST_PAUSE_NANOS);
        operation.phase = Phase.WAITING;
        operation.dueNanos = now + dice.applyAsLong(longest);
    }

    private String whyLate(Operation<?> operation) {
        VoterList present = list;
        boolean reachable = present != null
                && present.seats().stream()
                                .filter(seat -> connected.contains(seat.node()))
                                .count()
                        >= present.majority();
        if (!reachable) {
            return noAnswer(operation.name);
        }
        return (operation.outbid
                        ? "other nodes have used " + operation.name
                                + " at the same time, and this request did not get its turn"
                        : noAnswer(operation.name))
                + ". Most voters are connected: look at their logs, disks and CPU load, and at the CPU load of this node";
    }

    private String noAnswer(String what) {
        VoterList present = list;
        if (present == null) {
            return "no voter has answered yet";
        }
        List<NodeId> missing = present.seats().stream()
                .map(Seat::node)
                .filter(node -> !connected.contains(node))
                .toList();
        return "fewer than " + present.majority() + " of " + present.seats().size() + " voters have answered about "
                + what + (missing.isEmpty() ? "" : "; not connected: " + missing);
    }

    private static <T> Unknown<T> unknown(Operation<T> operation, String cause) {
        return new Unknown<>(operation.number, !operation.proposed.isEmpty(), cause);
    }

    private void end(Operation<?> operation, Ended<?> result, long now) {
        active.remove(operation.request);
        ended.add(result);
        if (operation.reads) {
            return;
        }
        Deque<Operation<?>> waiting = changes.get(operation.name);
        if (waiting != null) {
            boolean first = waiting.peek() == operation;
            waiting.remove(operation);
            if (waiting.isEmpty()) {
                changes.remove(operation.name);
            } else if (first) {
                begin(waiting.element(), now);
            }
        }
    }
}
