package dev.handover.replication.internal.values;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.replication.HaNode;
import dev.handover.replication.protocol.SpareSetting.Wish;
import dev.handover.replication.transport.Transport;
import java.util.List;

/**
 * Decides whether the store, the transport and the other nodes allow commits without the slowest replica. Those that
 * were written before {@link HaNode.Builder#spare} existed continue to work as they did.
 */
public final class SpareSupport {
    private static final int WIRE_VERSION = 2;

    private SpareSupport() {}

    /** Refuses an explicit setting that could have no effect. */
    public static void check(Wish wish, ConfigurationStore store, Transport transport) {
        String lack = lack(store, transport);
        if (wish == Wish.ALWAYS && !lack.isEmpty()) {
            throw new IllegalArgumentException("spare is 1, but " + lack + "; remove the setting");
        }
    }

    /** Returns the wish as far as it can be fulfilled. */
    public static Wish wish(Wish wish, ConfigurationStore store, Transport transport) {
        return lack(store, transport).isEmpty() ? wish : Wish.NEVER;
    }

    private static String lack(ConfigurationStore store, Transport transport) {
        if (!store.keepsSpare()) {
            return "the store " + store.getClass().getName() + " does not keep it (ConfigurationStore.keepsSpare)";
        }
        return transport.protocolVersion() >= WIRE_VERSION
                ? ""
                : "the transport " + transport.getClass().getName() + " has protocol version "
                        + transport.protocolVersion() + ", and " + WIRE_VERSION + " is needed";
    }

    /** Returns whether a node runs that could not join a group with a spare replica. */
    public static boolean anyOlder(List<Member> members) {
        return members.stream().anyMatch(member -> member.protocolVersion() < WIRE_VERSION);
    }
}
