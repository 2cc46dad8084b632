package dev.handover.replication.internal.values;

import java.io.IOException;
import java.util.List;

/** Reports that a tool has found too few voters that vote. */
public final class VotersAwayException extends IOException {
    private static final long serialVersionUID = 1;

    private final String[] connected;
    private final String[] absent;

    public VotersAwayException(String message, List<String> connected, List<String> absent) {
        super(message);
        this.connected = connected.toArray(String[]::new);
        this.absent = absent.toArray(String[]::new);
    }

    /** Returns the voters whose nodes answer, whether they vote or not. */
    public List<String> connected() {
        return List.of(connected);
    }

    /** Returns the other voters. */
    public List<String> absent() {
        return List.of(absent);
    }
}
