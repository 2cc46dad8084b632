package dev.handover.replication.internal.calls;

import dev.handover.replication.protocol.internal.PayloadMemory;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A block of memory that the payloads of many entries share, and that is reused when they are no longer read.
 * Everything that may still read one of them is counted as a holder. A holder that never releases the block does no
 * harm, because the garbage collector frees the memory with the objects that refer to it. So if in doubt, do not {@link
 * #release}.
 *
 * <p>When the last holder has released the block, its array is returned and the block ends. It then has no reference to
 * the array, so an incorrect read of a payload after that gets an {@link IllegalStateException} and never the bytes of
 * another command.
 */
final class PayloadBlock extends PayloadMemory {
    private static final byte POISON = (byte) 0xdb;

    private final AtomicInteger holders = new AtomicInteger(1);
    private final Consumer<byte[]> takesBack;
    private final boolean poisons;
    private byte @Nullable [] bytes;

    /**
     * Creates a block with one holder, the caller.
     *
     * @param takesBack receives the array after the last release, on the thread of the last holder
     * @param poisons for tests: whether the array is then overwritten
     */
    PayloadBlock(byte[] bytes, Consumer<byte[]> takesBack, boolean poisons) {
        this.bytes = bytes;
        this.takesBack = takesBack;
        this.poisons = poisons;
    }

    /** Returns the array. Any thread that is a holder, or acts for one. */
    @Override
    public byte[] bytes() {
        byte[] array = bytes;
        if (array == null) {
            throw new IllegalStateException("a payload is read after everybody had let go of it");
        }
        return array;
    }

    /** Adds a holder. The caller must know that there is another one at this time. Any thread. */
    void retain() {
        if (holders.getAndIncrement() <= 0) {
            holders.decrementAndGet();
            throw new IllegalStateException("a payload is kept after everybody had let go of it");
        }
    }

    /** Removes a holder, which must not read the block again. Any thread. */
    void release() {
        int left = holders.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("somebody has let go of a payload twice");
        }
        byte[] array = bytes;
        if (left == 0 && array != null) {
            bytes = null;
            if (poisons) {
                Arrays.fill(array, POISON);
            }
            takesBack.accept(array);
        }
    }
}
