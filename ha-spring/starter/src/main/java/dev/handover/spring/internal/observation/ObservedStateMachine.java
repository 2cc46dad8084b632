package dev.handover.spring.internal.observation;

import dev.handover.CommandRejectedException;
import dev.handover.GroupId;
import dev.handover.replication.Command;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Unwraps commands from their envelopes and continues the traces in them. The application's state machine receives the
 * command as it was submitted.
 */
public final class ObservedStateMachine implements StateMachine {
    static final String APPLY = "handover.apply";

    /**
     * Age in milliseconds from which a command is applied without a trace. Such a command is replayed from the log at a
     * start, and is no longer part of its trace.
     */
    private static final long FRESH_MILLIS = 60_000;

    private final GroupId group;
    private final StateMachine machine;
    private final Supplier<ObservationRegistry> registries;

    public ObservedStateMachine(GroupId group, StateMachine machine, Supplier<ObservationRegistry> registries) {
        this.group = group;
        this.machine = machine;
        this.registries = registries;
    }

    @Override
    public byte[] apply(Command command) {
        if (!CommandEnvelope.is(command.payload())) {
            return machine.apply(command);
        }
        CommandEnvelope envelope = open(command.payload());
        Command inner = new Command(command.index(), command.epoch(), command.timestampMillis(), envelope.command());
        ObservationRegistry registry = registries.get();
        if (registry.isNoop()
                || envelope.trace().isEmpty()
                || System.currentTimeMillis() - command.timestampMillis() > FRESH_MILLIS) {
            return machine.apply(inner);
        }
        return Objects.requireNonNull(
                Observation.createNotStarted(APPLY, () -> TraceHeaders.received(envelope.trace()), registry)
                        .lowCardinalityKeyValue("group", group.value())
                        .observe(() -> machine.apply(inner)));
    }

    /**
     * Unwraps a command. A command that was submitted without the application's log can begin like an envelope without
     * being one. It is rejected, so that it does not stop the replicas.
     */
    private static CommandEnvelope open(byte[] command) {
        try {
            return CommandEnvelope.open(command);
        } catch (UncheckedIOException e) {
            throw new CommandRejectedException(e.getMessage() + ". Submit it to the ReplicatedLog bean");
        }
    }

    @Override
    public @Nullable Consumer<byte[]> commandCheck() {
        Consumer<byte[]> check = machine.commandCheck();
        return check == null
                ? null
                : bytes -> check.accept(CommandEnvelope.is(bytes) ? open(bytes).command() : bytes);
    }

    @Override
    public @Nullable Outbox outbox() {
        return machine.outbox();
    }

    @Override
    public StateMachine unwrap() {
        return machine.unwrap();
    }

    @Override
    public OptionalLong stateDigest() {
        return machine.stateDigest();
    }

    @Override
    public String implementationVersion() {
        return machine.implementationVersion();
    }

    @Override
    public boolean recordsOutcomes() {
        return machine.recordsOutcomes();
    }

    @Override
    public byte[] query(byte[] query) {
        return machine.query(query);
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
    }

    @Override
    public void onLeader(long epoch) {
        machine.onLeader(epoch);
    }

    @Override
    public void onFollower(long epoch) {
        machine.onFollower(epoch);
    }
}
