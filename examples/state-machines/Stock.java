import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

class Stock implements StateMachine {
    private final Map<String, Long> counts = new TreeMap<>();
    private long digest;

    @Override
    public byte[] apply(Command command) { // the name of an article, of which one more is there
        String article = new String(command.payload(), UTF_8);
        set(article, counts.getOrDefault(article, 0L) + 1);
        return new byte[0];
    }

    private void set(String article, long count) {
        Long before = counts.put(article, count);
        digest += hash(article, count) - (before == null ? 0 : hash(article, before));
    }

    private static long hash(String article, long count) {
        long product = (31L * article.hashCode() + count) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32); // otherwise one more here and one less there would cancel out
    }

    @Override
    public OptionalLong stateDigest() {
        return OptionalLong.of(digest);
    }

    @Override
    public StateSnapshot snapshot() {
        Map<String, Long> now = new TreeMap<>(counts);
        return (StateSnapshot.Handle) out -> {
            for (Map.Entry<String, Long> entry : now.entrySet()) {
                out.write((entry.getValue() + " " + entry.getKey() + "\n").getBytes(UTF_8));
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        counts.clear();
        digest = 0; // not from the snapshot: so the comparison shows whether that is complete
        for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
            String[] parts = line.split(" ", 2);
            set(parts[1], Long.parseLong(parts[0]));
        }
    }
}
