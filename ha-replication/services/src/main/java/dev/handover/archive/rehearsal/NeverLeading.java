package dev.handover.archive.rehearsal;

import dev.handover.replication.Command;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that does not learn that its replica leads. External work begins in {@link StateMachine#onLeader},
 * and the leader of the live group has already done it.
 */
class NeverLeading implements StateMachine {
    private final StateMachine machine;
    private final @Nullable Outbox outbox;

    private NeverLeading(StateMachine machine) {
        this.machine = machine;
        Outbox live = machine.outbox();
        outbox = live == null ? null : live.withoutDelivery();
    }

    static StateMachine of(StateMachine machine) {
        return machine instanceof InPlaceStateMachine inPlace ? new InPlace(inPlace) : new NeverLeading(machine);
    }

    private static final class InPlace extends NeverLeading implements InPlaceStateMachine {
        private final InPlaceStateMachine machine;

        InPlace(InPlaceStateMachine machine) {
            super(machine);
            this.machine = machine;
        }

        @Override
        public byte[] apply(long index, long epoch, long timestampMillis, ByteBuffer command) {
            return machine.apply(index, epoch, timestampMillis, command);
        }

        @Override
        public byte[] apply(Command command) {
            return machine.apply(command);
        }
    }

    @Override
    public byte[] apply(Command command) {
        return machine.apply(command);
    }

    /** Returns the messages without what delivers them, because the live group delivers them. */
    @Override
    public @Nullable Outbox outbox() {
        return outbox;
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
    public @Nullable Consumer<byte[]> commandCheck() {
        return machine.commandCheck();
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
}
