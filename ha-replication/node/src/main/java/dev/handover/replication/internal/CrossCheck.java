package dev.handover.replication.internal;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One check of a command between two builds. A build that knows only a part of the command encodes that part again. The
 * sender then compares it with the whole, because only the sender knows whether the rest matters. The state machine
 * finds this object on its thread, because wrappers pass on only the {@code commandCheck()} and the bytes.
 */
public final class CrossCheck {
    private static final ThreadLocal<CrossCheck> CURRENT = new ThreadLocal<>();

    /** On the sender, the part that the other build knows; null on that build. */
    public final byte @Nullable [] theirs;

    private @Nullable String objection;
    private byte @Nullable [] known;
    private int findings;

    private CrossCheck(byte @Nullable [] theirs) {
        this.theirs = theirs;
    }

    /** Runs the check, and throws what that throws. */
    public static CrossCheck run(Consumer<byte[]> check, byte[] command, byte @Nullable [] theirs) {
        CrossCheck cross = new CrossCheck(theirs);
        CURRENT.set(cross);
        try {
            check.accept(command);
            return cross;
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns null if this thread checks a command only for its own node. */
    public static @Nullable CrossCheck current() {
        return CURRENT.get();
    }

    /** Records a finding. A wrapper may split its bytes into several commands, which cannot be compared. */
    public void found(@Nullable String reason, byte @Nullable [] part) {
        objection = reason != null ? reason : objection;
        known = ++findings == 1 ? part : null;
    }

    /** Returns why the builds may read the command differently; null if they do not. */
    public @Nullable String objection() {
        return theirs != null && findings == 0 ? "the sender has no codec to compare it" : objection;
    }

    public byte @Nullable [] known() {
        return known;
    }
}
