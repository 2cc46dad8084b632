package dev.handover.simulation;

import dev.handover.replication.Command;
import dev.handover.replication.Outbox;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Remembers the number in each command, and puts it into its outbox. */
final class MailMachine implements StateMachine {

    static final long POISON = Long.MIN_VALUE;

    /** Whether this release throws on {@link #POISON}. */
    boolean failsOnPoison;

    final List<Long> numbers = new ArrayList<>();

    /** The epochs in which this replica began to lead. */
    final List<Long> terms = new ArrayList<>();

    private final Outbox outbox = new Outbox();

    @Override
    public void onLeader(long epoch) {
        terms.add(epoch);
    }

    static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long decode(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    @Override
    public byte[] apply(Command command) {
        if (failsOnPoison && decode(command.payload()) == POISON) {
            throw new IllegalStateException("poison");
        }
        long id = outbox.add(command.payload());
        numbers.add(decode(command.payload()));
        return encode(id);
    }

    @Override
    public Outbox outbox() {
        return outbox;
    }

    @Override
    public StateSnapshot snapshot() {
        ByteBuffer copy = ByteBuffer.allocate(Long.BYTES * numbers.size());
        numbers.forEach(copy::putLong);
        return (StateSnapshot.Handle) out -> out.write(copy.array());
    }

    @Override
    public void restore(InputStream in) throws IOException {
        numbers.clear();
        for (ByteBuffer all = ByteBuffer.wrap(in.readAllBytes()); all.hasRemaining(); ) {
            numbers.add(all.getLong());
        }
    }
}
