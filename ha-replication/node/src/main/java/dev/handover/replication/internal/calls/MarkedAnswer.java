package dev.handover.replication.internal.calls;

import dev.handover.CommandRejectedException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The format in which replicas store and send answers. An answer consists of the state machine's bytes, unless it
 * begins with a fixed random mark. The byte after the mark then defines the meaning of the rest.
 *
 * <pre>
 * mark 16 bytes | kind u8 | rest
 *   kind 1: the state machine's bytes, which begin with the mark themselves
 *   kind 2: the state machine rejected the command; the reason in UTF-8
 * </pre>
 *
 * <p>Preview 1 stored all answers without a mark. Needed for preview-1/stored-closed.zip.
 */
public final class MarkedAnswer {
    /** Longest reason in characters. */
    static final int MAX_REASON = 4096;

    private static final long MARK_BEGIN = 0xecd0f0c7f8f1aa9cL;
    private static final long MARK_END = 0x381735516b5459abL;
    private static final int MARK_BYTES = 2 * Long.BYTES;
    private static final byte ESCAPED = 1;
    private static final byte REJECTED = 2;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private MarkedAnswer() {}

    /** Encodes the answer of the state machine. */
    public static byte[] of(byte[] answer) {
        return isMarked(answer) ? marked(ESCAPED, answer) : answer;
    }

    /** Encodes a rejection by the state machine. */
    public static byte[] of(CommandRejectedException rejection) {
        return marked(REJECTED, reasonOf(rejection).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns as much of the message as the caller gets. */
    public static String reasonOf(CommandRejectedException rejection) {
        String reason = String.valueOf(rejection.getMessage());
        return reason.substring(0, Math.min(reason.length(), MAX_REASON));
    }

    /** Returns the exception for the caller; null if the command was applied. */
    public static @Nullable CommandRejectedException rejection(byte[] kept) {
        return isMarked(kept) && kept.length > MARK_BYTES && kept[MARK_BYTES] == REJECTED
                ? new CommandRejectedException(
                        new String(kept, MARK_BYTES + 1, kept.length - MARK_BYTES - 1, StandardCharsets.UTF_8))
                : null;
    }

    /** Returns the answer of the state machine, if the command was not rejected. */
    public static byte[] answer(byte[] kept) {
        return isMarked(kept) && kept.length > MARK_BYTES && kept[MARK_BYTES] == ESCAPED
                ? Arrays.copyOfRange(kept, MARK_BYTES + 1, kept.length)
                : kept;
    }

    /** Returns whether the bytes are not the state machine's answer itself. */
    public static boolean isMarked(byte[] kept) {
        return kept.length >= MARK_BYTES
                && (long) LONGS.get(kept, 0) == MARK_BEGIN
                && (long) LONGS.get(kept, Long.BYTES) == MARK_END;
    }

    private static byte[] marked(byte kind, byte[] rest) {
        byte[] kept = new byte[MARK_BYTES + 1 + rest.length];
        LONGS.set(kept, 0, MARK_BEGIN);
        LONGS.set(kept, Long.BYTES, MARK_END);
        kept[MARK_BYTES] = kind;
        System.arraycopy(rest, 0, kept, MARK_BYTES + 1, rest.length);
        return kept;
    }
}
