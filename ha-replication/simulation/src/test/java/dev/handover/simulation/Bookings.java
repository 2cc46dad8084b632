package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.CommandRejectedException;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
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
    /** The stated limit of a quarter of a second, and the time for the commit of a record with a quick store. */
    private static final long UNRECORDED_NANOS = Duration.ofMillis(280).toNanos();

    /** A command may still be applied this long after its leader has failed, because messages are in transit. */
    private static final long TRANSIT_NANOS = Duration.ofMillis(30).toNanos();

    /** After this time without a fault, a command that was applied has its record. */
    private static final long SETTLED_NANOS = Duration.ofSeconds(3).toNanos();

    /** A time in which the stated limit lets a successor decide commands again. */
    private record Exposure(long fromNanos, long toNanos, long submittedBeforeNanos) {}

    /** One command. */
    final class Booking {
        final int id = all.size();
        final int amount;
        final Pod pod;
        final long submittedNanos = bank.simulator.nowNanos();
        long toldNanos = Long.MAX_VALUE;
        boolean isAccepted;
        boolean isPending = true;
        private boolean isBulky;

        // What the replicas have made of it.
        private long firstAppliedNanos = Long.MAX_VALUE;
        private boolean isAcceptedSomewhere;
        private boolean isRejectedSomewhere;

        /** Whether a read has shown the outcome, which was open until then. */
        private boolean isSettled;

        private Booking(Pod pod, int amount) {
            this.pod = pod;
            this.amount = amount;
        }

        /** Returns whether a successor may have decided it again. */
        boolean isExposed() {
            return exposures.stream()
                    .anyMatch(time -> firstAppliedNanos > time.fromNanos
                            && firstAppliedNanos < time.toNanos
                            && submittedNanos < time.submittedBeforeNanos);
        }

        private boolean isFinal() {
            return isSettled || toldNanos != Long.MAX_VALUE && (amount <= Bank.SMALL || !isExposed());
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
    private final List<Exposure> exposures = new ArrayList<>();
    private final List<Booking> pending = new ArrayList<>();

    /** The bookings on which releases disagree. */
    final List<Booking> disputed = new ArrayList<>();

    long servedNanos;

    /** When a large command was last applied for the first time. */
    long bulkAppliedNanos;

    /** How long the store takes for an answer. A record may need two. */
    long storeNanos;

    private long disturbedNanos;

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
                booking.isAccepted = cause == null;
                booking.toldNanos = bank.simulator.nowNanos();
                servedNanos = booking.toldNanos;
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

    /** Returns how long a command may lack its record. */
    long unrecordedNanos() {
        return UNRECORDED_NANOS + 2 * storeNanos;
    }

    /** Notes that the leader fails now, and may still answer during this time. */
    void leaderFails(Duration time) {
        long now = bank.simulator.nowNanos();
        exposures.add(new Exposure(now - unrecordedNanos(), now + time.toNanos() + TRANSIT_NANOS, Long.MAX_VALUE));
        disturbed(time);
    }

    /** Notes that the leader may answer commands in this time from now on, although it is already replaced. */
    void expose(Duration from, Duration to) {
        long now = bank.simulator.nowNanos();
        exposures.add(new Exposure(now + from.toNanos(), now + to.toNanos(), Long.MAX_VALUE));
    }

    /** Does the same only for the commands that a transfer which begins now cannot hold any more. */
    void exposeWaiting(Duration from, Duration to) {
        long now = bank.simulator.nowNanos();
        exposures.add(new Exposure(now + from.toNanos(), now + to.toNanos(), now + TRANSIT_NANOS));
    }

    /** Notes that records may be late during this time. */
    void disturbed(Duration time) {
        disturbedNanos = Math.max(disturbedNanos, bank.simulator.nowNanos() + time.toNanos());
    }

    /**
     * Reads the state of an instance, and compares it with what callers were told before. Completes with the
     * contradiction, or an empty text. An old booking that has no final outcome gets the one that the read shows.
     *
     * @param graceNanos disputed bookings that are younger are not compared
     */
    CompletableFuture<String> audit(Pod pod, long graceNanos) {
        long asked = bank.simulator.nowNanos();
        return pod.log.read(Consistency.LINEARIZABLE, () -> {
            BitSet booked = pod.account.booked;
            for (Booking booking : all) {
                long age = booking.amount > Bank.SMALL ? graceNanos : 0;
                if (!booking.isFinal()) {
                    settleIfOld(booking, pod, asked);
                } else if (booking.toldNanos < asked - age && booked.get(booking.id) != booking.isAccepted) {
                    return pod.name + " contradicts " + booking;
                }
            }
            long sum = booked.stream().map(id -> all.get(id).amount).sum();
            return sum == pod.account.total ? "" : pod.name + " has applied a booking twice";
        });
    }

    private void settleIfOld(Booking booking, Pod pod, long askedNanos) {
        long since = Math.max(booking.firstAppliedNanos, Math.max(disturbedNanos, pod.checkedNanos));
        if (!booking.isPending && since < askedNanos - SETTLED_NANOS) {
            booking.isSettled = true;
            booking.isAccepted = pod.account.booked.get(booking.id);
            booking.toldNanos = bank.simulator.nowNanos();
        }
    }

    void assertComplete(Pod pod) {
        assertThat(bank.ended(audit(pod, 0)).join()).isEmpty();
    }
}
