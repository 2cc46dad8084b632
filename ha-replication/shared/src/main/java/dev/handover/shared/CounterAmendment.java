package dev.handover.shared;

import dev.handover.replication.internal.RestoreCleanup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * Internal: sets a counter in a restored shared state. No release promises this class. Not thread-safe.
 *
 * @hidden
 */
public final class CounterAmendment implements RestoreCleanup {
    private final Request.Reset request;
    private boolean isSharedState;

    /**
     * Creates the command, which is refused for a group that shows no sign of shared state.
     *
     * @param isSharedState whether the group is known to be one
     */
    public CounterAmendment(String counter, long value, boolean isSharedState) {
        request = new Request.Reset(counter, value);
        this.isSharedState = isSharedState;
    }

    @Override
    public void snapshot(InputStream state) throws IOException {
        command(state.readNBytes(Integer.BYTES));
    }

    @Override
    public void command(byte[] command) {
        isSharedState |=
                command.length >= Integer.BYTES && ByteBuffer.wrap(command).getInt() == RequestCodec.HEADER;
    }

    @Override
    public Stream<byte[]> commands(long firstIndex) {
        if (!isSharedState) {
            throw new IllegalArgumentException("the group has no shared state, and so no counters; check --group");
        }
        return Stream.of(request.toBytes());
    }
}
