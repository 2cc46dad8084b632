package dev.handover.replication.protocol.internal;

import org.jspecify.annotations.Nullable;

/** Stops the replica permanently, from wherever a problem is detected. The message is for the operator. */
public final class Fault extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public final String why;

    public Fault(String why) {
        super(why);
        this.why = why;
    }

    /** Throws a fault if there is a reason. */
    public static void throwIf(@Nullable String reason) {
        if (reason != null) {
            throw new Fault(reason);
        }
    }
}
