package dev.handover.replication.internal.calls;

import dev.handover.replication.protocol.internal.PayloadMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores commands that callers pass as buffers, one after another in blocks, which are reused when they have no holder.
 * Blocks are small at first and grow with the traffic, so that a group with few commands uses little memory. Any
 * thread.
 *
 * <p>A block that is reused too early would corrupt the log. Its holders are therefore counted: the caller's command
 * until it is answered or abandoned, its log entry until it is durable, applied and forgotten by the core, and each
 * message until it is encoded. If the leadership ends, the entry's hold is never released, and the block becomes
 * ordinary garbage. A released block forgets its array, so a late reader gets an exception instead of another command's
 * bytes. Command objects are not reused, because a stale reference would answer the wrong caller.
 */
public final class PayloadPool {
    private static final int SMALLEST = 4 << 10;
    /** Well below the size that a garbage collector treats as humongous. */
    private static final int LARGEST = PayloadMemory.MAX_BYTES;
    /** Longer commands would leave much of a block unused, so they get separate arrays. */
    private static final int LONGEST = PayloadMemory.MAX_PART;
    /** Maximal number of free blocks that are kept for reuse. */
    private static final int MAX_FREE = 8;

    private final ArrayDeque<byte[]> free = new ArrayDeque<>();
    /** Created in advance, because the first command after a failover needs the first block. */
    private final Consumer<byte[]> takesBack = this::takeBack;

    private @Nullable PayloadBlock open;
    private int capacity;
    private int used;
    private boolean poisons;
    private long reused;
    private boolean closed;

    /** Copies the command into a block. The submission becomes a holder of it. */
    public void place(ByteBuffer command, Submission submission) {
        int length = command.remaining();
        if (length > LONGEST) {
            byte[] own = new byte[length];
            command.get(command.position(), own);
            submission.payload(own);
            return;
        }
        synchronized (this) {
            PayloadBlock block = open;
            if (block == null || capacity - used < length) {
                if (block != null) {
                    block.release();
                }
                block = next(length);
            }
            block.retain();
            command.get(command.position(), block.bytes(), used, length);
            submission.payload(block, PayloadMemory.place(used, length));
            used += (length + PayloadMemory.ALIGNMENT - 1) / PayloadMemory.ALIGNMENT * PayloadMemory.ALIGNMENT;
        }
    }

    private PayloadBlock next(int length) {
        capacity = Math.min(LARGEST, Math.max(SMALLEST, 2 * capacity));
        while (capacity < length) {
            capacity *= 2;
        }
        byte[] array = capacity == LARGEST ? free.poll() : null;
        if (array == null) {
            array = new byte[capacity];
        } else {
            reused++;
        }
        PayloadBlock block = new PayloadBlock(array, takesBack, poisons);
        open = block;
        used = 0;
        return block;
    }

    private synchronized void takeBack(byte[] array) {
        if (!closed && array.length == LARGEST && free.size() < MAX_FREE) {
            free.push(array);
        }
    }

    /** Stops reusing blocks. */
    public synchronized void close() {
        closed = true;
        free.clear();
    }

    /** For tests: overwrites released blocks from now on. */
    public synchronized void poison() {
        poisons = true;
    }

    /** Returns how often a block was reused. */
    public synchronized long reused() {
        return reused;
    }
}
