package dev.handover.shared;

import dev.handover.replication.internal.RestoreCleanup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/** Sets a counter in a restored shared state. Not thread-safe. */
final class CounterAmendment implements RestoreCleanup {
    private final Request.Reset request;
    private boolean isSharedState;

    CounterAmendment(String counter, long value, boolean isSharedState) {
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
