package dev.handover.replication.internal.state;

import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.outbox.OutboxCodec;
import dev.handover.replication.internal.outbox.OutboxState;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.storage.internal.SnapshotSink;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * The content of a snapshot: the sessions, the outbox if it was ever used, then the state machine's bytes.
 *
 * <pre>
 * format u8 = 1 | section: sessions | section: state machine
 * format u8 = 2 | section: sessions | section: outbox | section: state machine
 * section    count x { length i32, above 0 | bytes } | 0 i32        so that its length need not be known before
 * </pre>
 */
public final class SnapshotContent {
    private static final int FORMAT = 1;
    /** The format of a snapshot with an outbox. */
    private static final int WITH_OUTBOX = 2;

    private static final int CHUNK = 64 << 10;

    private SnapshotContent() {}

    /**
     * Writes everything before the state machine's part. That is written to the result, and {@link Section#close} ends
     * it.
     */
    public static Section begin(SnapshotSink sink, List<Sessions.Kept> sessions, OutboxState.Content outbox)
            throws IOException {
        boolean used = outbox.lastId() != 0;
        sink.write(ByteBuffer.wrap(new byte[] {(byte) (used ? WITH_OUTBOX : FORMAT)}));
        try (Section section = new Section(sink)) {
            DataOutputStream out = new DataOutputStream(section);
            SessionsCodec.write(sessions, out);
            out.flush();
        }
        if (used) {
            try (Section section = new Section(sink)) {
                DataOutputStream out = new DataOutputStream(section);
                OutboxCodec.write(outbox, out);
                out.flush();
            }
        }
        return new Section(sink);
    }

    /** Writes the bytes of a section, in chunks. */
    public static final class Section extends OutputStream {
        private final SnapshotSink sink;
        private final ByteBuffer chunk = ByteBuffer.allocate(Integer.BYTES + CHUNK);
        private boolean closed;
        private final AtomicLong chunks = new AtomicLong();

        private Section(SnapshotSink sink) {
            this.sink = sink;
            chunk.position(Integer.BYTES);
        }

        /** Returns the number of chunks that were written so far. Any thread. */
        long chunks() {
            return chunks.get();
        }

        @Override
        public void write(int b) throws IOException {
            if (!chunk.hasRemaining()) {
                flush();
            }
            chunk.put((byte) b);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            int at = from;
            int left = count;
            while (left > 0) {
                if (!chunk.hasRemaining()) {
                    flush();
                }
                int some = Math.min(left, chunk.remaining());
                chunk.put(bytes, at, some);
                at += some;
                left -= some;
            }
        }

        @Override
        public void flush() throws IOException {
            if (closed) {
                throw new IOException("the snapshot's section was ended before");
            }
            int length = chunk.position() - Integer.BYTES;
            if (length > 0) {
                chunk.putInt(0, length);
                chunk.flip();
                sink.write(chunk);
                chunk.clear().position(Integer.BYTES);
                chunks.incrementAndGet();
            }
        }

        /** Ends the section, but does not close the sink. */
        @Override
        public void close() throws IOException {
            if (!closed) {
                flush();
                closed = true;
                sink.write(ByteBuffer.allocate(Integer.BYTES));
            }
        }
    }

    /**
     * Reads a snapshot: returns its sessions, and passes the state to the outbox and the state machine.
     *
     * @param newer whether the snapshot is newer than the present state
     * @param progress receives the number of bytes that have been read
     * @throws IOException if the snapshot cannot be read or verified, or if the state machine refuses it
     */
    public static Sessions restore(
            SnapshotSource source, StateMachine machine, GroupOutbox outbox, boolean newer, LongConsumer progress)
            throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(new Content(source, progress), CHUNK));
        int format = in.readUnsignedByte();
        if (format != FORMAT && format != WITH_OUTBOX) {
            throw new IOException("a snapshot of format " + format + ", this release reads " + FORMAT + " and "
                    + WITH_OUTBOX + ": a later release wrote it; start that one");
        }
        SectionInput first = new SectionInput(in);
        Sessions sessions = SessionsCodec.read(new DataInputStream(first));
        first.toItsEnd();
        if (format == WITH_OUTBOX) {
            SectionInput messages = new SectionInput(in);
            outbox.restore(OutboxCodec.read(new DataInputStream(messages)));
            messages.toItsEnd();
        } else {
            outbox.restoreNone(newer);
        }
        SectionInput last = new SectionInput(in);
        machine.restore(last);
        last.toItsEnd();
        return sessions;
    }

    /** Returns the state machine's part of a snapshot's content. */
    public static InputStream stateOf(InputStream content) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(content, CHUNK));
        int format = in.readUnsignedByte();
        if (format != FORMAT && format != WITH_OUTBOX) {
            throw new IOException("a snapshot has format " + format + ": a later release wrote it; use that one");
        }
        new SectionInput(in).toItsEnd();
        if (format == WITH_OUTBOX) {
            new SectionInput(in).toItsEnd();
        }
        return new SectionInput(in);
    }

    private static final class Content extends InputStream {
        private final SnapshotSource source;
        private final LongConsumer progress;
        private long position;

        Content(SnapshotSource source, LongConsumer progress) {
            this.source = source;
            this.progress = progress;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int from, int count) throws IOException {
            if (count == 0) {
                return 0;
            }
            int read = source.read(position, ByteBuffer.wrap(bytes, from, count));
            if (read > 0) {
                position += read;
                progress.accept(position);
            }
            return read <= 0 ? -1 : read;
        }
    }

    private static final class SectionInput extends InputStream {
        private final DataInputStream in;
        private int left;
        private boolean ended;

        SectionInput(DataInputStream in) {
            this.in = in;
        }

        private boolean more() throws IOException {
            if (left == 0 && !ended) {
                left = in.readInt();
                if (left < 0) {
                    throw new IOException("a piece of " + left + " bytes in a snapshot");
                }
                ended = left == 0;
            }
            return !ended;
        }

        @Override
        public int read() throws IOException {
            if (!more()) {
                return -1;
            }
            left--;
            return in.readUnsignedByte();
        }

        @Override
        public int read(byte[] bytes, int from, int count) throws IOException {
            if (count == 0) {
                return 0;
            }
            if (!more()) {
                return -1;
            }
            int read = in.read(bytes, from, Math.min(count, left));
            if (read < 0) {
                throw new EOFException("the snapshot ends in the middle");
            }
            left -= read;
            return read;
        }

        /** Reads what the reader has left, so that the whole section is verified. */
        void toItsEnd() throws IOException {
            byte[] unwanted = new byte[8192];
            while (read(unwanted, 0, unwanted.length) >= 0) {}
        }
    }
}
