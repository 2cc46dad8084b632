package dev.handover.continuity;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The failures that a drill can cause for the leader of a group. Later releases may add constants. */
public enum DrillKind {
    /** Transfers the leadership to another node, as a deployment does. */
    HAND_OVER("hand-over"),
    /** Cuts the leader's connections to the other nodes for some seconds. They are restored automatically. */
    ISOLATE("isolate"),
    /** Ends the leader's process at once, as if it was killed. Allowed only where a supervisor restarts it. */
    EXIT("exit");

    private final String id;

    DrillKind(String id) {
        this.id = id;
    }

    /** Returns the short name, as in records and on command lines. */
    public String id() {
        return id;
    }

    /**
     * Returns the kind with this short name.
     *
     * @throws IllegalArgumentException if there is none; the message lists the valid names
     */
    public static DrillKind of(String id) {
        return Arrays.stream(values())
                .filter(kind -> kind.id.equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + id + "' is no kind of drill; use "
                        + Arrays.stream(values()).map(DrillKind::id).collect(Collectors.joining(", "))));
    }
}
