package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.CommandRejectedException;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.replication.Consistency;
import dev.handover.simulation.Bank.Pod;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** What the callers of a {@link Bank} have submitted, and what they were told. */
final class Bookings {
    /** What a read has returned. */
    private record State(BitSet booked, long total) {}

    /** One command. */
    final class Booking {
        final int id = all.size();
        final int amount;
        final Pod pod;
        final long submittedNanos = bank.simulator.nowNanos();
        long answeredNanos;
        private long toldNanos = Long.MAX_VALUE;
        private boolean isAccepted;
        boolean isPending = true;
        private boolean isBulky;

        // What the replicas have made of it.
        private long firstAppliedNanos = Long.MAX_VALUE;
        private boolean isAcceptedSomewhere;
        private boolean isRejectedSomewhere;

        private Booking(Pod pod, int amount) {
            this.pod = pod;
            this.amount = amount;
        }

        private boolean isFinal() {
            return toldNanos != Long.MAX_VALUE;
        }

        private void tell(boolean accepted) {
            if (!isFinal()) {
                isAccepted = accepted;
                toldNanos = bank.simulator.nowNanos();
            } else if (isAccepted != accepted) {
                reversed.add(this);
            }
        }

        /** Returns whether the history has, or may get, this outcome. */
        boolean mayEnd(boolean accepted) {
            return isFinal() ? isAccepted == accepted : accepted ? isAcceptedSomewhere : isRejectedSomewhere;
        }

        @Override
        public String toString() {
            return "booking " + id + " of " + amount + ", " + (isAccepted ? "accepted" : "rejected") + " at "
                    + toldNanos / 1e9;
        }
    }

    private final Bank bank;
    private final List<Booking> all = new ArrayList<>();

    private final List<Booking> pending = new ArrayList<>();
    private final List<Booking> reversed = new ArrayList<>();

    /** The bookings on which releases disagree. */
    final List<Booking> disputed = new ArrayList<>();

    long servedNanos;

    /** When a large command was last applied for the first time. */
    long bulkAppliedNanos;

    Bookings(Bank bank) {
        this.bank = bank;
        bank.decisions = (id, isAccepted) -> {
            Booking booking = all.get(id);
            booking.firstAppliedNanos = Math.min(booking.firstAppliedNanos, bank.simulator.nowNanos());
            if (booking.isBulky) {
                bulkAppliedNanos = Math.max(bulkAppliedNanos, booking.firstAppliedNanos);
            }
            booking.isAcceptedSomewhere |= isAccepted;
            booking.isRejectedSomewhere |= !isAccepted;
        };
    }

    Booking submit(Pod pod, int amount, int bytes) {
        Booking booking = new Booking(pod, amount);
        booking.isBulky = bytes > DatabaseArchiveStore.PART_BYTES;
        all.add(booking);
        pending.add(booking);
        if (amount > Bank.SMALL) {
            disputed.add(booking);
        }
        byte[] command =
                ByteBuffer.allocate(bytes).put((byte) amount).putInt(booking.id).array();
        pod.process.whenKilled(() -> booking.isPending = false);
        pod.log.submit(command).whenComplete((answer, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (booking.isPending && (cause == null || cause instanceof CommandRejectedException)) {
                booking.tell(cause == null);
                booking.answeredNanos = bank.simulator.nowNanos();
                servedNanos = booking.answeredNanos;
            }
            booking.isPending = false;
        });
        return booking;
    }

    /** Returns the bookings whose callers still wait. */
    List<Booking> pending() {
        pending.removeIf(booking -> !booking.isPending);
        return pending;
    }

    /**
     * Reads the state of an instance, and compares it with what callers were told before. Completes with the
     * contradiction, or an empty text. What the read shows of a booking counts as told, too.
     */
    CompletableFuture<String> audit(Pod pod) {
        long askedNanos = bank.simulator.nowNanos();
        return pod.log
                .read(Consistency.LINEARIZABLE, () -> new State((BitSet) pod.account.booked.clone(), pod.account.total))
                .thenApply(state -> compare(pod, state, askedNanos));
    }

    private String compare(Pod pod, State state, long askedNanos) {
        for (Booking booking : all) {
            boolean isBooked = state.booked.get(booking.id);
            if (isBooked && !booking.isFinal()) {
                booking.tell(true);
            } else if (isBooked ? !booking.isAccepted : booking.isAccepted && booking.toldNanos < askedNanos) {
                return pod.name + " contradicts " + booking;
            }
        }
        long sum = state.booked.stream().map(id -> all.get(id).amount).sum();
        return sum == state.total ? "" : pod.name + " has applied a booking twice";
    }

    void assertComplete(Pod pod) {
        assertThat(bank.ended(audit(pod)).join()).isEmpty();
        assertThat(reversed).as("the bookings with both outcomes").isEmpty();
    }
}
