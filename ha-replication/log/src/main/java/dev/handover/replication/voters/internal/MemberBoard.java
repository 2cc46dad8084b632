package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import dev.handover.replication.register.internal.RegisterMessage.Members;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The announcements that a voter passes on: those of nodes that are connected with it, or were lately. */
final class MemberBoard {
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<NodeId, Announced> members = new TreeMap<>();
    private final Map<NodeId, Long> goneSince = new TreeMap<>();

    /** Returns whether this changes something for others. */
    boolean announced(Announced announced) {
        Announced before = members.get(announced.node());
        if (before != null && before.number() >= announced.number()) {
            return false;
        }
        if (announced.member().length == 0) {
            return members.remove(announced.node()) != null;
        }
        members.put(announced.node(), announced);
        return true;
    }

    void connected(NodeId node) {
        goneSince.remove(node);
    }

    void disconnected(NodeId node, long now) {
        goneSince.put(node, now);
    }

    /** Forgets nodes that are gone; returns whether there were any. */
    boolean forget(long now) {
        boolean any = false;
        for (Map.Entry<NodeId, Long> gone : List.copyOf(goneSince.entrySet())) {
            if (now - gone.getValue() > REMEMBERED_NANOS) {
                goneSince.remove(gone.getKey());
                any |= members.remove(gone.getKey()) != null;
            }
        }
        return any;
    }

    Members members() {
        return new Members(List.copyOf(members.values()));
    }
}
