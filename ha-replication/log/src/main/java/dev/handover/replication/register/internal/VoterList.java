package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The voters that decide at present. The setting of the nodes says who should vote; what counts is this list.
 *
 * @param store id of the registers that were founded together; voters of another store are never counted
 * @param number grows by one with each change
 * @param seats the voters, sorted by node
 * @param before the voters of the list before this one; empty for the first
 */
public record VoterList(UUID store, long number, List<Seat> seats, List<Seat> before) {
    /**
     * One voter.
     *
     * @param node the node on which it runs
     * @param voter id of its file. A voter that has lost its file has a new id, and is another voter
     */
    public record Seat(NodeId node, UUID voter) implements Comparable<Seat> {
        @Override
        public int compareTo(Seat other) {
            int byNode = node.compareTo(other.node);
            return byNode != 0 ? byNode : voter.compareTo(other.voter);
        }

        // Written out, because generating the implicit methods would slow the start.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Seat that && node.equals(that.node) && voter.equals(that.voter);
        }

        @Override
        public int hashCode() {
            return 31 * node.hashCode() + voter.hashCode();
        }
    }

    /** Sorts the voters. */
    public VoterList {
        seats = seats.stream().sorted().toList();
        before = before.stream().sorted().toList();
    }

    /** Returns the list that follows this one. */
    VoterList next(List<Seat> nextSeats) {
        return new VoterList(store, number + 1, nextSeats, seats);
    }

    /** Returns whether this is a later list of the same store. */
    boolean follows(VoterList other) {
        return store.equals(other.store) && number > other.number;
    }

    /** Returns the voter on this node. */
    public Optional<Seat> seat(NodeId node) {
        for (Seat seat : seats) {
            if (seat.node.equals(node)) {
                return Optional.of(seat);
            }
        }
        return Optional.empty();
    }

    boolean has(UUID voter) {
        for (Seat seat : seats) {
            if (seat.voter.equals(voter)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of voters that decide. */
    public int majority() {
        return majority(seats);
    }

    static int majority(List<Seat> seats) {
        return seats.size() / 2 + 1;
    }

    /** Returns the content of the register that holds the list: ASCII letters only. */
    byte[] toBytes() {
        StringBuilder text = new StringBuilder("1 ").append(store).append(' ').append(number);
        append(text, seats);
        append(text, before);
        byte[] bytes = new byte[text.length()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) text.charAt(i);
        }
        return bytes;
    }

    private static void append(StringBuilder text, List<Seat> seats) {
        text.append(' ').append(seats.size());
        for (Seat seat : seats) {
            text.append(' ').append(seat.node).append(' ').append(seat.voter);
        }
    }

    /**
     * Reads what {@link #toBytes} has written.
     *
     * @throws IllegalArgumentException if it is something else; the message has the text
     */
    public static VoterList of(byte[] bytes) {
        StringBuilder text = new StringBuilder(bytes.length);
        for (byte one : bytes) {
            text.append((char) (one & 0xff));
        }
        try {
            String[] words = text.toString().split(" ", -1);
            int first = Integer.parseInt(words[3]);
            int second = 4 + 2 * first;
            int end = second + 1 + 2 * Integer.parseInt(words[second]);
            if (!words[0].equals("1") || end != words.length) {
                throw new IllegalArgumentException("format " + words[0] + " with " + words.length + " words");
            }
            return new VoterList(
                    UUID.fromString(words[1]),
                    Long.parseLong(words[2]),
                    seats(words, 4, second),
                    seats(words, second + 1, end));
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' is no list of voters", e);
        }
    }

    private static List<Seat> seats(String[] words, int from, int to) {
        List<Seat> seats = new ArrayList<>();
        for (int i = from; i < to; i += 2) {
            seats.add(new Seat(NodeId.of(words[i]), UUID.fromString(words[i + 1])));
        }
        return seats;
    }

    @Override
    public String toString() {
        return "list " + number + " " + seats.stream().map(Seat::node).toList();
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VoterList that
                && store.equals(that.store)
                && number == that.number
                && seats.equals(that.seats)
                && before.equals(that.before);
    }

    @Override
    public int hashCode() {
        return Objects.hash(store, number, seats, before);
    }
}
