package dev.handover.jmh.sites;

import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.HdrHistogram.Recorder;

/** Remembers the numbers of the commands that were applied, and how long after their submission. */
final class Numbers implements StateMachine {
    private static final int COMMAND_BYTES = 256;
    private static final byte[] NOTHING = {};

    /** Nanoseconds from the submission of a command, in this JVM, until it was applied here. */
    final Recorder lag = new Recorder(2);

    private BitSet applied = new BitSet();

    static byte[] command(int number) {
        return ByteBuffer.allocate(COMMAND_BYTES)
                .putInt(number)
                .putLong(System.nanoTime())
                .array();
    }

    @Override
    public synchronized byte[] apply(Command command) {
        ByteBuffer bytes = ByteBuffer.wrap(command.payload());
        int number = bytes.getInt();
        if (applied.get(number)) {
            throw new IllegalStateException("command " + number + " is applied twice");
        }
        applied.set(number);
        lag.recordValue(System.nanoTime() - bytes.getLong());
        return NOTHING;
    }

    synchronized BitSet applied() {
        return (BitSet) applied.clone();
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] bytes = applied().toByteArray();
        return (StateSnapshot.Handle) out -> out.write(bytes);
    }

    @Override
    public synchronized void restore(InputStream in) throws IOException {
        applied = BitSet.valueOf(in.readAllBytes());
    }
}
