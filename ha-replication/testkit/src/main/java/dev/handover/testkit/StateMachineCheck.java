package dev.handover.testkit;

import dev.handover.replication.StateMachine;
import dev.handover.replication.typed.Codec;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds state machines whose replicas would reach different states. It runs a log of commands through several copies of
 * a state machine, compares their results and states, and fails with an {@link AssertionError} that names the first
 * command that made a difference.
 *
 * <pre>{@code
 * @Test
 * void shouldBeDeterministic() {
 *     StateMachineCheck.of(OrderBook::new).run(List.of(bytes("tea 2"), bytes("tea 900"), bytes("x"), bytes("cup 1")));
 * }
 * }</pre>
 *
 * <p>It compares:
 *
 * <ol>
 *   <li><b>Two copies side by side</b>, after every command, with what it adds to the {@linkplain StateMachine#outbox
 *       outbox}. This finds clocks, random numbers, static state, hash
 *       codes of objects, and commands that are rejected after they have changed something.
 *   <li><b>A copy that is restored from a snapshot</b>, taken at several points while further commands are applied.
 *       This finds missing parts of a snapshot, later changes in it, and old state that {@link StateMachine#restore}
 *       does not remove. It is left out if the state machine takes no snapshots.
 *   <li><b>A copy in a new JVM</b> with another locale and time zone. This finds the order of {@code Set.of} and {@code
 *       Map.of}, default locales and zones, and clocks that are read in seconds.
 * </ol>
 *
 * <p>It finds only what the commands reveal. Choose some hundred that reach every branch, including rejections.
 *
 * @param <M> the state machine
 */
public final class StateMachineCheck<M extends StateMachine> {
    private static final int SNAPSHOTS = 5;

    /**
     * Creates state machines. Use a constructor reference or a lambda that captures nothing, so that a new JVM can use
     * it.
     */
    @FunctionalInterface
    public interface Factory<M> extends Supplier<M>, Serializable {}

    private final Factory<? extends M> factory;
    private final @Nullable Factory<? extends M> nextRelease;
    private @Nullable Function<? super M, ?> view;
    private boolean newJvm = true;

    private StateMachineCheck(Factory<? extends M> factory, @Nullable Factory<? extends M> nextRelease) {
        this.factory = Objects.requireNonNull(factory, "factory");
        this.nextRelease = nextRelease;
    }

    /** Returns a check of one state machine. */
    public static <M extends StateMachine> StateMachineCheck<M> of(Factory<M> factory) {
        return new StateMachineCheck<>(factory, null);
    }

    /**
     * Returns a check that two releases of a state machine can run side by side during a rolling upgrade: both must
     * give the same results, and the new one must restore snapshots of the old one. States are not compared, because
     * their formats may differ.
     */
    public static StateMachineCheck<StateMachine> ofUpgrade(
            Factory<? extends StateMachine> oldRelease, Factory<? extends StateMachine> newRelease) {
        return new StateMachineCheck<>(oldRelease, Objects.requireNonNull(newRelease, "newRelease")).inThisJvmOnly();
    }

    /**
     * Compares the states by the result of this function, with {@link Objects#deepEquals}. By default, the bytes of
     * snapshots are compared, whose order may differ. Use this if equal states give different snapshots, or if the
     * state machine takes none.
     */
    public StateMachineCheck<M> comparing(Function<? super M, ?> state) {
        if (nextRelease != null) {
            throw new IllegalStateException("states of two releases are not compared");
        }
        view = Objects.requireNonNull(state, "state");
        return this;
    }

    /** Starts no new JVM. Use this for state machines that need something that exists only in this one. */
    public StateMachineCheck<M> inThisJvmOnly() {
        newJvm = false;
        return this;
    }

    /**
     * Runs the commands, in the form in which they are passed to {@link
     * dev.handover.replication.ReplicatedLog#submit(byte[])}.
     */
    public void run(List<byte[]> commands) {
        List<CheckedCommand> log = new ArrayList<>();
        for (byte[] command : commands) {
            log.add(new CheckedCommand(log.size() + 1, command.clone(), CheckedCommand.text(command)));
        }
        runAll(log);
    }

    /**
     * Encodes the commands with the codec and runs them. Also checks that the codec decodes them to the same commands.
     */
    public <C> void run(Codec<C> codec, List<? extends C> commands) {
        List<CheckedCommand> log = new ArrayList<>();
        for (C command : commands) {
            try {
                byte[] encoded = codec.encode(command);
                byte[] again = codec.encode(codec.decode(encoded.clone()));
                if (!Arrays.equals(encoded, again)) {
                    throw new AssertionError("the codec loses something of " + command + ": "
                            + CheckedCommand.text(encoded) + " is decoded and encoded again as "
                            + CheckedCommand.text(again));
                }
                log.add(new CheckedCommand(log.size() + 1, encoded, String.valueOf(command)));
            } catch (IOException | RuntimeException e) {
                throw new AssertionError("the codec cannot encode and decode " + command + ": " + e, e);
            }
        }
        runAll(log);
    }

    private void runAll(List<CheckedCommand> log) {
        if (log.isEmpty()) {
            throw new IllegalArgumentException("no commands: nothing would be checked");
        }
        List<Outcome> outcomes = sideBySide(log);
        for (int i = 1; i <= SNAPSHOTS; i++) {
            int at = Math.max(1, log.size() * i / SNAPSHOTS);
            if (!throughSnapshot(log, outcomes, at, false) || !throughSnapshot(log, outcomes, at, true)) {
                break;
            }
        }
        if (newJvm) {
            inNewJvm(log, outcomes);
        }
    }

    private MachineCopy<M> copy() {
        return new MachineCopy<>(factory.get(), view);
    }

    private MachineCopy<M> other() {
        return nextRelease == null ? copy() : new MachineCopy<>(nextRelease.get(), null);
    }

    private List<Outcome> sideBySide(List<CheckedCommand> log) {
        MachineCopy<M> one = copy();
        MachineCopy<M> two = other();
        List<Outcome> outcomes = new ArrayList<>();
        byte[] before = one.snapshotBytes();
        for (CheckedCommand command : log) {
            Outcome first = one.apply(command);
            MachineCopy.awaitNextMillisecond();
            Outcome second = two.apply(command);
            outcomes.add(first);
            if (!first.equals(second) && nextRelease != null) {
                throw new AssertionError("The new release answers " + command.in(log) + " differently\n  old, "
                        + one.name() + ": " + one.describe(first) + "\n  new, " + two.name() + ": "
                        + two.describe(second) + "\n" + causes());
            } else if (!first.equals(second)) {
                throw new AssertionError(one.name() + " is not deterministic: two copies that had applied the same"
                        + " commands answered " + command.in(log) + " differently\n  one:   " + one.describe(first)
                        + "\n  other: " + two.describe(second) + "\n" + causes());
            }
            String difference = nextRelease == null ? one.differenceTo(two) : null;
            if (difference != null) {
                throw new AssertionError(one.name() + " is not deterministic: two copies that had applied the same"
                        + " commands have different states after " + command.in(log) + "\n" + difference + "\n"
                        + causes());
            }
            byte[] after = one.snapshotBytes();
            if (first.rejected() && before != null && after != null && !MachineCopy.sameContent(before, after)) {
                throw new AssertionError(one.name() + " rejected " + command.in(log)
                        + " after it had changed its state: " + one.describe(first)
                        + "\nCheck everything before the first change");
            }
            before = after;
        }
        return outcomes;
    }

    private String causes() {
        return nextRelease == null
                ? "Look for a clock other than Command.timestampMillis, random numbers, static fields, and results that"
                        + " depend on the order of a HashMap or HashSet"
                : "In a rolling upgrade both releases apply the same commands, so let the new one behave as the old one"
                        + " until a command says otherwise";
    }

    /**
     * Takes a snapshot after a command while later ones are applied, as a replica does. Returns false if the state
     * machine takes none.
     */
    private boolean throughSnapshot(List<CheckedCommand> log, List<Outcome> outcomes, int at, boolean used) {
        MachineCopy<M> source = copy();
        log.subList(0, at).forEach(source::apply);
        byte[] snapshot = source.snapshotWhileApplying(log.subList(at, log.size()));
        if (snapshot == null) {
            return false;
        }
        MachineCopy<M> reference = copy();
        log.subList(0, at).forEach(reference::apply);
        MachineCopy<M> restored = other();
        if (used) {
            log.subList(0, (at + 1) / 2).forEach(restored::apply);
        }
        String where = "a copy that " + (used ? "held an older state and " : "")
                + "was restored from a snapshot behind command " + at;
        restored.restore(snapshot, reference, where);
        String difference = nextRelease == null ? reference.differenceTo(restored) : null;
        for (CheckedCommand command : log.subList(at, log.size())) {
            Outcome expected = outcomes.get(command.number() - 1);
            Outcome actual = restored.apply(command);
            if (!expected.equals(actual)) {
                throw new AssertionError(restored.name() + ": " + where + " answered " + command.in(log)
                        + " differently\n  without the snapshot: " + reference.describe(expected)
                        + "\n  with the snapshot:    " + restored.describe(actual) + "\n" + snapshotCauses());
            }
        }
        if (difference != null) {
            throw new AssertionError(
                    restored.name() + ": " + where + " has another state\n" + difference + "\n" + snapshotCauses());
        }
        return true;
    }

    private static String snapshotCauses() {
        return "Either the snapshot lacks a part of the state, or it shows commands that were applied after snapshot()"
                + " was called because it shares a collection with the state machine, or restore() keeps something of"
                + " the old state. Otherwise, look for a clock other than Command.timestampMillis";
    }

    private void inNewJvm(List<CheckedCommand> log, List<Outcome> outcomes) {
        MachineCopy<M> here = copy();
        log.forEach(here::apply);
        NewJvm.Run there = NewJvm.run(factory, log);
        for (CheckedCommand command : log) {
            Outcome expected = outcomes.get(command.number() - 1);
            Outcome actual = there.outcomes().get(command.number() - 1);
            if (!expected.equals(actual)) {
                throw new AssertionError(here.name() + " is not deterministic: a copy in a new JVM answered "
                        + command.in(log) + " differently\n  here:       " + here.describe(expected)
                        + "\n  in the JVM: " + here.describe(actual) + "\n" + jvmCauses());
            }
        }
        byte[] mine = here.snapshotBytes();
        if (view == null && mine != null && !MachineCopy.sameContent(mine, there.snapshot())) {
            throw new AssertionError(here.name() + " is not deterministic: a copy in a new JVM has another state after "
                    + log.size() + " commands\n  here:       " + CheckedCommand.text(mine) + "\n  in the JVM: "
                    + CheckedCommand.text(there.snapshot()) + "\n" + jvmCauses());
        }
    }

    private static String jvmCauses() {
        return "The new JVM has " + String.join(" ", NewJvm.SETTINGS)
                + ". Look for the order of Set.of, Map.of and enums in a HashMap, for methods that use the default"
                + " locale or time zone, and for clocks";
    }
}
