package dev.handover.netty;

import dev.handover.GroupId;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.ReferenceCountUtil;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait to be written on one connection. Any thread may add one; the event loop encodes and writes
 * them. What was added during one turn of the loop is written with one flush. Only about 1 MiB is encoded ahead of the
 * socket. The rest waits as objects, whose payloads the sender holds anyway. Both count towards the bound until the
 * kernel has taken them.
 */
final class SendQueue {
    /**
     * Number of bytes that are counted for each message in addition to its size, so that the bound also holds for many
     * small messages.
     */
    private static final int OVERHEAD = 64;

    private static final int BATCH_BYTES = 64 << 10;
    private static final int KEPT_BYTES = 4 << 10;
    private static final int FLUSHES_PER_TURN = 16;

    private record Numbered(int number, UUID logId) {}

    /** A message with its size, which is stored because its calculation looks at every entry. */
    private record Waiting(Envelope envelope, long messageBytes, @Nullable Runnable copied) {}

    private final Channel channel;
    private final long maxBytes;
    private final Consumer<RuntimeException> onFailure;
    private final Queue<Waiting> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Runnable writer = this::writable;

    // Used only on the event loop.
    private final Map<GroupId, Numbered> groups = new HashMap<>();
    private @Nullable ByteBuf kept;
    private int groupsNumbered;
    private long encodedBytes;
    private boolean draining;
    private boolean closed;
    private boolean wrote;
    private @Nullable Runnable whenEmpty;

    /**
     * Creates an outbox. {@code onFailure} is called on the event loop if a message could not be encoded; the
     * connection must then be closed.
     */
    SendQueue(Channel channel, long maxBytes, Consumer<RuntimeException> onFailure) {
        this.channel = channel;
        this.maxBytes = maxBytes;
        this.onFailure = onFailure;
    }

    /**
     * Adds a message from any thread. Returns false if too much is waiting already, or if the loop has ended. Runs
     * {@code copied} on the event loop when the message is encoded, and so perhaps never.
     */
    boolean offer(Envelope envelope, long messageBytes, @Nullable Runnable copied) {
        long cost = cost(messageBytes);
        if (bytes.addAndGet(cost) > maxBytes) {
            bytes.addAndGet(-cost);
            return false;
        }
        queue.add(new Waiting(envelope, messageBytes, copied));
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(writer);
            } catch (RejectedExecutionException e) { // the transport is closed
                return false;
            }
        }
        return true;
    }

    /** Returns the number of waiting bytes, for tests. */
    long waiting() {
        return bytes.get();
    }

    /** Continues to write, because the socket accepts more data. */
    void writable() {
        if (scheduled.get()) {
            drain();
        }
    }

    /** Writes now, unless the socket is full: with TLS, even an empty flush would then add to what waits. */
    void flush() {
        if (channel.isWritable()) {
            writable();
        }
    }

    /** Returns whether something was written since the last call. */
    boolean wroteSinceLastCall() {
        boolean result = wrote || bytes.get() > 0;
        wrote = false;
        return result;
    }

    /** Calls back once, when everything was passed to the kernel. */
    void whenEmpty(Runnable callback) {
        whenEmpty = callback;
        checkEmpty();
    }

    /** Discards the waiting messages. */
    void close() {
        closed = true;
        ReferenceCountUtil.release(kept);
        kept = null;
        queue.clear();
    }

    private static long cost(long messageBytes) {
        return Wire.MESSAGE_HEAD_BYTES + messageBytes + OVERHEAD;
    }

    private void drain() {
        if (draining) { // called by a flush below
            return;
        }
        draining = true;
        try {
            for (int i = 0; i < FLUSHES_PER_TURN; i++) {
                while (!closed && channel.isWritable() && writeBatch()) {}
                channel.flush();
                if (closed) {
                    queue.clear();
                    return;
                }
                if (queue.isEmpty()) {
                    scheduled.set(false);
                    if (queue.isEmpty() || !scheduled.compareAndSet(false, true)) {
                        return;
                    }
                } else if (!channel.isWritable()) {
                    return; // stays scheduled; writable() continues
                }
            }
            channel.eventLoop().execute(this::drain); // other tasks of the loop come first
        } catch (RuntimeException e) {
            onFailure.accept(e);
        } catch (OutOfMemoryError e) { // no direct memory; the end of the connection frees what it holds
            onFailure.accept(new IllegalStateException("no memory for what waits on connection " + channel, e));
        } finally {
            draining = false;
        }
    }

    /** Encodes some of the waiting messages into one buffer, and writes the buffer. */
    private boolean writeBatch() {
        Waiting next = queue.peek();
        if (next == null) {
            return false;
        }
        long most = Wire.MESSAGE_HEAD_BYTES + next.messageBytes;
        // Data that the kernel has not accepted yet has buffers already, so a small message after it gets a small
        // buffer.
        int capacity = (int) Math.max(most, Math.min(bytes.get() - encodedBytes, BATCH_BYTES));
        ByteBuf batch = buffer(capacity);
        long cost = 0;
        try {
            do {
                long messageBytes = next.messageBytes;
                if (batch.isReadable() && batch.readableBytes() + Wire.MESSAGE_HEAD_BYTES + messageBytes > capacity) {
                    break;
                }
                queue.remove();
                cost += cost(messageBytes);
                encode(next.envelope, messageBytes, batch);
                Runnable copied = next.copied;
                if (copied != null) {
                    copied.run();
                }
                next = queue.peek();
            } while (next != null);
        } catch (RuntimeException e) {
            batch.release();
            throw e;
        }
        long written = cost;
        encodedBytes += written;
        wrote = true;
        ChannelFuture done = channel.write(batch);
        done.addListener(ignored -> {
            encodedBytes -= written;
            bytes.addAndGet(-written);
            checkEmpty();
        });
        return true;
    }

    /** Returns an empty buffer. Small writes reuse one, because the allocator costs more than encoding them. */
    private ByteBuf buffer(int capacity) {
        if (capacity > KEPT_BYTES) {
            return channel.alloc().directBuffer(capacity);
        }
        ByteBuf own = kept;
        if (own == null) {
            own = channel.alloc().directBuffer(KEPT_BYTES);
            kept = own;
        }
        return own.refCnt() == 1 ? own.clear().retain() : channel.alloc().directBuffer(capacity);
    }

    private void encode(Envelope envelope, long messageBytes, ByteBuf out) {
        int group = groupNumber(envelope, out);
        Message message = envelope.message();
        out.writeInt((int) (Wire.MESSAGE_HEAD_BYTES - Wire.LENGTH_BYTES + messageBytes));
        out.writeByte(MessageCodec.type(message));
        out.writeShort(group);
        int start = out.writerIndex();
        MessageCodec.encode(message, out);
        if (out.writerIndex() - start != messageBytes) {
            throw new IllegalStateException(message.getClass().getSimpleName() + " took " + (out.writerIndex() - start)
                    + " bytes, " + messageBytes + " were foreseen");
        }
    }

    private int groupNumber(Envelope envelope, ByteBuf out) {
        Numbered known = groups.get(envelope.group());
        if (known != null && known.logId().equals(envelope.from().logId())) {
            return known.number();
        }
        if (groupsNumbered == Wire.MAX_GROUPS) {
            throw new IllegalStateException("more than " + Wire.MAX_GROUPS + " groups on one connection");
        }
        int length = out.writerIndex();
        out.writeInt(0);
        out.writeByte(Wire.GROUP);
        Greeting.encodeText(envelope.group().value(), Wire.MAX_NAME_BYTES, out);
        Greeting.encodeUuid(envelope.from().logId(), out);
        out.setInt(length, out.writerIndex() - length - Wire.LENGTH_BYTES);
        Numbered numbered = new Numbered(groupsNumbered++, envelope.from().logId());
        groups.put(envelope.group(), numbered);
        return numbered.number();
    }

    private void checkEmpty() {
        Runnable callback = whenEmpty;
        if (callback != null && bytes.get() == 0) {
            whenEmpty = null;
            callback.run();
        }
    }
}
