package dev.handover.examples.archive;

import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Gets the numbers from 1 on, and knows whether one was missing, came twice or in another order. */
final class Numbers implements StateMachine {
    private volatile long last;
    private volatile boolean inOrder = true;
    private final NavigableMap<Long, Long> indexes = new ConcurrentSkipListMap<>();

    /** Returns a command with a number and these other bytes. */
    static byte[] command(long number, byte[] rest) {
        return ByteBuffer.allocate(Long.BYTES + rest.length)
                .putLong(number)
                .put(rest)
                .array();
    }

    @Override
    public byte[] apply(Command command) {
        long number = ByteBuffer.wrap(command.payload()).getLong();
        inOrder &= number == last + 1;
        last = number;
        indexes.put(command.index(), number);
        return new byte[0];
    }

    /** The last number; -1 if the numbers were not in order. */
    long last() {
        return inOrder ? last : -1;
    }

    /** The last number up to an entry of the log; 0 if it is not known any more. */
    long upTo(long index) {
        var entry = indexes.floorEntry(index);
        return entry == null ? 0 : entry.getValue();
    }

    @Override
    public StateSnapshot snapshot() {
        long now = last;
        boolean order = inOrder;
        return (StateSnapshot.Handle) out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(now);
            data.writeBoolean(order);
            data.flush();
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        last = data.readLong();
        inOrder = data.readBoolean();
        indexes.clear();
    }
}
