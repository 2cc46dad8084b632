package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Consistency;
import dev.handover.simulation.Bank.Pod;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** What the callers of a {@link Bank} have submitted, and what they were told. */
final class Bookings {
    /** The stated limit of a quarter of a second, and the time for the commit of a record. */
    static final long UNRECORDED_NANOS = Duration.ofMillis(280).toNanos();

    /** An answer may be in transit for this long when its leader is killed. */
    private static final long TRANSIT_NANOS = Duration.ofMillis(30).toNanos();

    /** One command. */
    final class Booking {
        final int id = all.size();
        final int amount;
        long toldNanos = Long.MAX_VALUE;
        boolean isAccepted;
        boolean isPending = true;

        private Booking(int amount) {
            this.amount = amount;
        }

        /** Returns whether a successor may have decided it again. */
        boolean isExposed() {
            return killedLeaders.stream()
                    .anyMatch(kill -> toldNanos > kill - UNRECORDED_NANOS && toldNanos < kill + TRANSIT_NANOS);
        }

        boolean isFinal() {
            return toldNanos != Long.MAX_VALUE && !isExposed();
        }

        @Override
        public String toString() {
            return "booking " + id + " of " + amount + ", " + (isAccepted ? "accepted" : "rejected") + " at "
                    + toldNanos / 1e9;
        }
    }

    private final Bank bank;
    private final List<Booking> all = new ArrayList<>();
    private final List<Long> killedLeaders = new ArrayList<>();

    /** The bookings on which releases disagree. */
    final List<Booking> disputed = new ArrayList<>();

    long servedNanos;

    Bookings(Bank bank) {
        this.bank = bank;
    }

    void submit(Pod pod, int amount, int bytes) {
        Booking booking = new Booking(amount);
        all.add(booking);
        if (amount > Bank.SMALL) {
            disputed.add(booking);
        }
        byte[] command =
                ByteBuffer.allocate(bytes).put((byte) amount).putInt(booking.id).array();
        pod.process.whenKilled(() -> booking.isPending = false);
        pod.log.submit(command).whenComplete((answer, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (booking.isPending && (cause == null || cause instanceof CommandRejectedException)) {
                booking.isAccepted = cause == null;
                booking.toldNanos = bank.simulator.nowNanos();
                servedNanos = booking.toldNanos;
            }
            booking.isPending = false;
        });
    }

    void leaderIsKilled() {
        killedLeaders.add(bank.simulator.nowNanos());
    }

    /**
     * Reads the state of an instance, and compares it with what callers were told before. Completes with the
     * contradiction, or an empty text.
     *
     * @param graceNanos disputed bookings that are younger are not compared
     */
    CompletableFuture<String> audit(Pod pod, long graceNanos) {
        long asked = bank.simulator.nowNanos();
        return pod.log.read(Consistency.LINEARIZABLE, () -> {
            BitSet booked = pod.account.booked;
            for (Booking booking : all) {
                boolean isDisputed = booking.amount > Bank.SMALL;
                if (booking.toldNanos < asked - (isDisputed ? graceNanos : 0)
                        && booked.get(booking.id) != booking.isAccepted
                        && !(isDisputed && booking.isExposed())) {
                    return pod.name + " contradicts " + booking;
                }
            }
            long sum = booked.stream().map(id -> all.get(id).amount).sum();
            return sum == pod.account.total ? "" : pod.name + " has applied a booking twice";
        });
    }

    void assertComplete(Pod pod) {
        assertThat(bank.ended(audit(pod, 0)).join()).isEmpty();
    }
}
