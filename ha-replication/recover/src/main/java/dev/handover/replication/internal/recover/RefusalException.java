package dev.handover.replication.internal.recover;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The command has changed nothing, for a reason that the message names with its remedy. */
public final class RefusalException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * A command that is possible instead.
     *
     * @param purpose begins a sentence, such as "To copy it"
     * @param options what to change in the command line. An empty value is a flag
     * @param isRestore whether the command is {@code archive restore}, whichever was refused
     */
    public record Offer(String purpose, Map<String, String> options, boolean isRestore) {}

    private final transient List<Offer> offers;

    RefusalException(String message) {
        this(message, List.of());
    }

    RefusalException(String message, List<Offer> offers) {
        super(message);
        this.offers = offers;
    }

    public List<Offer> offers() {
        return offers;
    }
}
