package dev.handover.replication.voters.internal;

import dev.handover.replication.register.internal.RegisterMessage;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The first message of every node on a connection, which is repeated when it changes. It travels as the change of a
 * register that does not exist, as in the last release. Later releases can append words.
 *
 * @param store the store to which the node belongs; null while it has none
 * @param orphan whether the node has a history, and is not connected with most voters of that history
 */
record Introduction(@Nullable UUID store, boolean orphan) {
    private static final String PREFIX = "#node ";
    private static final String NONE = "-";

    RegisterMessage toMessage() {
        return new RegisterMessage.Changed(List.of(PREFIX + (store == null ? NONE : store) + " " + orphan));
    }

    /**
     * Returns the introduction in a message; null if it is another message.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static @Nullable Introduction of(RegisterMessage message) {
        if (!(message instanceof RegisterMessage.Changed changed)
                || changed.names().isEmpty()
                || !changed.names().get(0).startsWith(PREFIX)) {
            return null;
        }
        String text = changed.names().get(0);
        String[] words = text.split(" ", -1);
        if (words.length < 3) {
            throw new IllegalArgumentException("'" + text + "' is no introduction");
        }
        return new Introduction(words[1].equals(NONE) ? null : UUID.fromString(words[1]), words[2].equals("true"));
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Introduction that && Objects.equals(store, that.store) && orphan == that.orphan;
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(store) + Boolean.hashCode(orphan);
    }
}
