package dev.handover.examples.sharded;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of one partition, which is a counter for each of its keys. The command {@code KEY N} increments the counter
 * of KEY if N is its next value. A client may therefore repeat an unanswered command.
 */
final class Counters implements StateMachine {
    private final Map<String, Long> counters = new HashMap<>();

    @Override
    public byte[] apply(Command command) {
        String[] words = text(command.payload()).split(" ");
        long next = next(words);
        long count = counters.getOrDefault(words[0], 0L);
        if (next == count + 1) {
            count++;
            counters.put(words[0], count);
        }
        return bytes(String.valueOf(count));
    }

    /**
     * Parses the number of a command. A malformed command must be rejected: any other exception would stop this replica
     * and all others.
     */
    private static long next(String[] words) {
        try {
            return Long.parseLong(words[1]);
        } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
            throw new CommandRejectedException("the command is not KEY N, with N a whole number");
        }
    }

    @Override
    public byte[] query(byte[] key) {
        return bytes(String.valueOf(counters.getOrDefault(text(key), 0L)));
    }

    @Override
    public StateSnapshot snapshot() {
        Map<String, Long> copy = new TreeMap<>(counters); // commands continue while the snapshot is written
        return (StateSnapshot.Handle) out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(copy.size());
            for (Map.Entry<String, Long> counter : copy.entrySet()) {
                byte[] key = bytes(counter.getKey());
                data.writeInt(key.length);
                data.write(key);
                data.writeLong(counter.getValue());
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        counters.clear();
        for (int left = data.readInt(); left > 0; left--) {
            counters.put(text(data.readNBytes(data.readInt())), data.readLong());
        }
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
