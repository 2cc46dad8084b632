package dev.handover.shared;

import dev.handover.replication.internal.RestoreCleanup;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sets a counter in a restored shared state. Not thread-safe.
 */
final class CounterAmendment implements RestoreCleanup {
    private final Request.Reset request;
    private final Consumer<Map<String, Long>> check;
    /** It includes additions that the replicas have not applied, such as those of a failed transaction. */
    private final Map<String, Long> counters = new TreeMap<>();

    private boolean isSharedState;

    /**
     * Creates the command, which is refused for a group that shows no sign of shared state.
     *
     * @param isSharedState whether the group is known to be one
     * @param check gets the present counters, and throws to refuse the command
     */
    CounterAmendment(String counter, long value, boolean isSharedState, Consumer<Map<String, Long>> check) {
        request = new Request.Reset(counter, value);
        this.isSharedState = isSharedState;
        this.check = check;
    }

    @Override
    public void snapshot(InputStream state) throws IOException {
        if (hasHeader(state.readNBytes(Integer.BYTES))) {
            isSharedState = true;
            ContentCodec.skimCounters(new DataInputStream(state), counters::put);
        }
    }

    private static boolean hasHeader(byte[] bytes) {
        return bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == RequestCodec.HEADER;
    }

    @Override
    public void command(byte[] command) throws IOException {
        isSharedState |= hasHeader(command);
        SharedCleanup.read(command, this::note);
    }

    private void note(Request logged) {
        if (logged instanceof Request.Cached cached) {
            note(cached.change());
        } else if (logged instanceof Request.Reset reset) {
            counters.put(reset.counter(), reset.value());
        } else if (logged instanceof Request.Add add) {
            counters.merge(add.counter(), add.delta(), Long::sum);
        } else if (logged instanceof Request.Atomic atomic) {
            for (Batch.Change change : atomic.batch().changes()) {
                if (change instanceof Batch.Add add) {
                    counters.merge(add.counter(), add.delta(), Long::sum);
                }
            }
        }
    }

    @Override
    public Stream<byte[]> commands(long firstIndex) {
        if (!isSharedState) {
            throw new IllegalArgumentException("the group has no shared state, and so no counters; check --group");
        }
        check.accept(counters);
        return Stream.of(request.toBytes());
    }
}
