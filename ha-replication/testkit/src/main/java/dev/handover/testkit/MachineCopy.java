package dev.handover.testkit;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.typed.TypedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One copy of a state machine, called as a replica calls it. */
final class MachineCopy<M extends StateMachine> {
    /** Number of commands that are applied between {@code snapshot()} and the writing of a handle. */
    private static final int MEANWHILE = 10;

    private final M machine;
    private final @Nullable Function<? super M, ?> view;
    private final CheckedOutbox outbox;

    MachineCopy(M machine, @Nullable Function<? super M, ?> view) {
        this.machine = Objects.requireNonNull(machine, "the factory of state machines returned null");
        this.view = view;
        outbox = new CheckedOutbox(machine);
    }

    String name() {
        return machine.getClass().getName();
    }

    Outcome apply(CheckedCommand command) {
        byte[] answer;
        outbox.applies(command.entry());
        try {
            answer = machine instanceof InPlaceStateMachine inPlace
                    ? applyInPlace(inPlace, command.entry())
                    : machine.apply(command.entry());
        } catch (CommandRejectedException e) {
            outbox.takeBack();
            return new Outcome(true, String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8), List.of());
        } catch (RuntimeException | Error e) {
            throw new AssertionError(
                    name() + " threw " + e + " on command " + command.number() + ", " + command.description()
                            + ". This would stop every replica, at each restart again. Refuse what cannot be carried out"
                            + " with a CommandRejectedException before anything is changed",
                    e);
        }
        if (answer == null) { // possible: applications need not check for null
            throw new AssertionError(name() + " returned null on command " + command.number() + ", "
                    + command.description() + ", which stops every replica. Return an empty array for nothing");
        }
        return new Outcome(false, answer.clone(), outbox.keep());
    }

    /** Applies the command, and then overwrites its memory, as the log does when it reuses the memory. */
    private static byte[] applyInPlace(InPlaceStateMachine machine, Command entry) {
        byte[] memory = new byte[entry.payload().length + 2];
        System.arraycopy(entry.payload(), 0, memory, 1, entry.payload().length);
        ByteBuffer command = ByteBuffer.wrap(memory).asReadOnlyBuffer();
        command.position(1).limit(memory.length - 1);
        try {
            return machine.apply(entry.index(), entry.epoch(), entry.timestampMillis(), command);
        } finally {
            Arrays.fill(memory, (byte) '?');
        }
    }

    /** Returns the state as a snapshot; null if the state machine takes none. */
    byte @Nullable [] snapshotBytes() {
        return snapshotWhileApplying(List.of());
    }

    /**
     * Returns the present state, written while further commands are applied; null if the state machine takes no
     * snapshots.
     */
    byte @Nullable [] snapshotWhileApplying(List<CheckedCommand> later) {
        Iterator<CheckedCommand> next = later.iterator();
        StateSnapshot snapshot = machine.snapshot();
        if (snapshot == null) {
            return null;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            if (snapshot instanceof StateSnapshot.Handle handle) {
                for (int i = 0; i < MEANWHILE && next.hasNext(); i++) {
                    apply(next.next());
                }
                handle.write(out);
            } else if (snapshot instanceof StateSnapshot.Pieces pieces) {
                while (pieces.writeNext(out)) {
                    if (next.hasNext()) {
                        apply(next.next());
                    }
                }
            }
            return out.toByteArray();
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(name() + " cannot write its snapshot: " + e, e);
        } finally {
            snapshot.close();
        }
    }

    /**
     * Restores a snapshot.
     *
     * @param source a copy with the state of the snapshot
     */
    void restore(byte[] snapshot, MachineCopy<M> source, String what) {
        outbox.restoreFrom(source.outbox);
        try {
            machine.restore(new ByteArrayInputStream(snapshot));
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(
                    name() + " cannot restore a snapshot of " + snapshot.length + " bytes (" + what + "): " + e, e);
        }
    }

    /** Returns a description of the difference; null if the states are equal as far as can be determined. */
    @Nullable
    String differenceTo(MachineCopy<M> other) {
        if (view != null) {
            Object mine = view.apply(machine);
            Object its = view.apply(other.machine);
            return Objects.deepEquals(mine, its) ? null : difference(String.valueOf(mine), String.valueOf(its));
        }
        OptionalLong digest = machine.stateDigest();
        OptionalLong itsDigest = other.machine.stateDigest();
        byte[] mine = snapshotBytes();
        byte[] its = other.snapshotBytes();
        if (mine != null && its != null && !sameContent(mine, its)) {
            return difference(CheckedCommand.text(mine), CheckedCommand.text(its));
        }
        return digest.equals(itsDigest) ? null : difference("stateDigest " + digest, "stateDigest " + itsDigest);
    }

    private static String difference(String one, String other) {
        return "  one:   " + one + "\n  other: " + other;
    }

    /**
     * Returns whether two snapshots have the same bytes in any order, because equal states may write the entries of a
     * hash map in another order.
     */
    static boolean sameContent(byte[] one, byte[] other) {
        return Arrays.equals(one, other)
                || one.length == other.length && Arrays.equals(frequencies(one), frequencies(other));
    }

    private static int[] frequencies(byte[] bytes) {
        int[] counts = new int[256];
        for (byte b : bytes) {
            counts[b & 0xff]++;
        }
        return counts;
    }

    String describe(Outcome outcome) {
        if (outcome.rejected()) {
            return "rejected, " + CheckedCommand.text(outcome.answer());
        }
        String messages = outcome.messages().stream().map(CheckedCommand::text).collect(Collectors.joining(", "));
        return describeAnswer(outcome) + (messages.isEmpty() ? "" : ", and in the outbox " + messages);
    }

    private String describeAnswer(Outcome outcome) {
        if (machine instanceof TypedStateMachine<?, ?> typed) {
            try {
                return String.valueOf(typed.resultOf(outcome.answer()));
            } catch (IOException | RuntimeException e) {
                return CheckedCommand.text(outcome.answer()) + ", which the codec of results cannot decode: " + e;
            }
        }
        return CheckedCommand.text(outcome.answer());
    }

    /** Waits for the next millisecond, so that two copies that read the clock get different times. */
    static void awaitNextMillisecond() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() == now) {
            LockSupport.parkNanos(100_000);
        }
    }
}
