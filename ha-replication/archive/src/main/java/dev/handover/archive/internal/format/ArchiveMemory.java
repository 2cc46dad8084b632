package dev.handover.archive.internal.format;

import dev.handover.internal.Environment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory for entries that wait to be archived, shared by all groups of a node. Its blocks are reused, because
 * allocating new ones all the time would keep the garbage collector busy. Any thread.
 */
public final class ArchiveMemory {
    private static final long MAX = 64L << 20;
    /** The memory is at most the heap size divided by this number. */
    private static final int SHARE = 16;

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    private final Deque<byte[]> free = new ArrayDeque<>();
    /** Number of blocks that were free all the time since the last call of {@link #trim}. */
    private int idle;

    /** The limit for the archivers of a process. In a simulation, it does not depend on the heap. */
    private record Limit(long bytes) {
        static Limit of(Environment environment) {
            return new Limit(
                    environment == Environment.SYSTEM
                            ? Math.min(MAX, Runtime.getRuntime().maxMemory() / SHARE)
                            : MAX);
        }
    }

    /** Creates the memory for one node. */
    public static ArchiveMemory of(Environment environment) {
        return new ArchiveMemory(environment.shared(Limit.class, Limit::of).bytes());
    }

    public ArchiveMemory(long limit) {
        this.limit = limit;
    }

    /** Adds to the number of waiting bytes. A negative number subtracts. */
    public void use(long bytes) {
        used.addAndGet(bytes);
    }

    /** Returns whether more bytes wait than the limit allows. */
    public boolean isUsedUp() {
        return used.get() > limit;
    }

    /** Returns the number of bytes that wait. */
    public long used() {
        return used.get();
    }

    /** Returns an array of {@link BlockCodec#MAX} bytes with undefined content. */
    byte[] take() {
        @Nullable byte[] block;
        synchronized (free) {
            block = free.poll();
            idle = Math.min(idle, free.size());
        }
        return block != null ? block : new byte[BlockCodec.MAX];
    }

    /** Takes back an array that is no longer used. */
    void give(byte[] block) {
        synchronized (free) {
            if ((free.size() + 1L) * BlockCodec.MAX <= limit) {
                free.push(block);
            }
        }
    }

    /** Releases the blocks that were not needed since the last call. */
    public void trim() {
        synchronized (free) {
            for (; idle > 0; idle--) {
                free.pollLast();
            }
            idle = free.size();
        }
    }

    /** Returns the number of blocks that can be taken without an allocation. */
    public int free() {
        synchronized (free) {
            return free.size();
        }
    }
}
