package dev.handover.jmh.sites;

import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Recorder;

/** Remembers the numbers of the commands that were applied, and how long after their submission. */
final class Numbers implements StateMachine {
    private static final int COMMAND_BYTES = 256;
    private static final byte[] NOTHING = {};
    /** Stands for the state of an application in each snapshot. */
    private static final byte[] BALLAST = new byte[8 << 20];

    /** Nanoseconds from the submission of a command until it was applied here. */
    final Recorder lag = new Recorder(2);

    final AtomicInteger restores = new AtomicInteger();
    private Ranges applied = new Ranges();

    static byte[] command(long number, long nowNanos) {
        return ByteBuffer.allocate(COMMAND_BYTES)
                .putLong(number)
                .putLong(nowNanos)
                .array();
    }

    @Override
    public synchronized byte[] apply(Command command) {
        ByteBuffer bytes = ByteBuffer.wrap(command.payload());
        long number = bytes.getLong();
        if (!applied.add(number)) {
            throw new IllegalStateException("command " + number + " is applied twice");
        }
        lag.recordValue(System.nanoTime() - bytes.getLong());
        return NOTHING;
    }

    synchronized Ranges applied() {
        return applied.copy();
    }

    @Override
    public StateSnapshot snapshot() {
        Ranges state = applied();
        return (StateSnapshot.Handle) out -> {
            ObjectOutputStream objects = new ObjectOutputStream(out);
            objects.writeObject(state);
            objects.writeObject(BALLAST);
            objects.flush();
        };
    }

    @Override
    public synchronized void restore(InputStream in) throws IOException {
        try {
            ObjectInputStream objects = new ObjectInputStream(in);
            applied = (Ranges) objects.readObject();
            objects.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
        restores.incrementAndGet();
    }
}
