package dev.handover.replication.voters.internal;

import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What {@link ClusterGate} knows of the process at the other end of one connection. */
final class Contact {
    /** Whether the process listens at the address that the voters setting gives for its node id. */
    enum Address {
        UNCHECKED,
        CHECKING,
        RIGHT,
        WRONG
    }

    Address address = Address.UNCHECKED;

    /** The store to which the process belongs; null if it has none, or has not named it. */
    @Nullable
    UUID store;

    /** See {@link Introduction#orphan}. */
    boolean orphan;
    /** Whether it has sent anything. */
    boolean active;
    /** Whether it would have named its store by now. */
    boolean introduced;

    boolean admitted;
    boolean dropped;

    /** The newest message of each kind that describes a state. They are passed on after each admission. */
    final Map<Class<?>, RegisterMessage> state = new LinkedHashMap<>();
    /** Those of them that were not passed on yet. */
    final Map<Class<?>, RegisterMessage> pending = new LinkedHashMap<>();

    Contact(boolean orphan) {
        this.orphan = orphan;
    }

    void keep(RegisterMessage message) {
        state.put(message.getClass(), message);
        pending.put(message.getClass(), message);
    }

    /** Returns what its voter has last reported; null if nothing. */
    @Nullable
    Here here() {
        return (Here) state.get(Here.class);
    }
}
