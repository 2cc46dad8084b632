package dev.handover.replication.internal.extensions;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.elections.ElectionRegisters;
import dev.handover.replication.internal.node.NodeExtension;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.store.StoreContact;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that have lost the store while this node has it (R31). Such a node is connected, but no longer
 * registered. It could not know whether it is the only one.
 */
public final class MembersWithoutStore implements NodeExtension {
    /** Longer than a poll, because a new node can be a member before this one has read its row. */
    private static final long UNLISTED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final PolledRegisters registers;

    public MembersWithoutStore(PolledRegisters registers) {
        this.registers = registers;
    }

    @Override
    public void start() {}

    @Override
    public GroupExtension groupJoined(Replica replica) {
        return registers instanceof ElectionRegisters && !replica.guarantees().isElection()
                ? GroupExtension.NONE
                : new OfGroup(replica);
    }

    private final class OfGroup implements GroupExtension {
        private final Replica replica;
        private volatile @Nullable Registration observed;

        // Used on the store's thread.
        private final Map<NodeId, Long> unlistedSince = new TreeMap<>();
        private final StoreContact contact = new StoreContact();
        private Set<NodeId> reported = Set.of();

        OfGroup(Replica replica) {
            this.replica = replica;
        }

        @Override
        public void starts(List<NodeId> connected) {
            observed = registers.observe(GroupRecord.name(replica.group()), (found, begunNanos) -> read(begunNanos));
        }

        private void read(long begunNanos) {
            long nanos = replica.environment().nanoTime(); // the read may have waited for the store since its beginning
            Set<NodeId> unlisted = unlistedMembers();
            unlistedSince.keySet().retainAll(unlisted);
            unlisted.forEach(node -> unlistedSince.putIfAbsent(node, nanos));
            unlisted.removeIf(node -> begunNanos - unlistedSince.getOrDefault(node, nanos) < UNLISTED_NANOS);
            contact.answered(nanos, !reported.containsAll(unlisted));
            if (!contact.isSteady(nanos)) {
                unlisted.retainAll(reported); // D13: the others may be returning from the same outage
            }
            if (!reported.isEmpty() || !unlisted.isEmpty()) {
                reported = unlisted;
                replica.post(new Event.WithoutStore(unlisted));
            }
        }

        /** Returns none if this node's own row is missing, too. */
        private Set<NodeId> unlistedMembers() {
            Set<NodeId> unlisted = new TreeSet<>();
            Configuration known = replica.standing().configuration();
            if (known != null) {
                known.inSync().stream().map(ReplicaId::node).forEach(unlisted::add);
                unlisted.add(replica.self().node());
                replica.node().members().stream().map(Member::node).forEach(unlisted::remove);
            }
            return unlisted.contains(replica.self().node()) ? new TreeSet<>() : unlisted;
        }

        @Override
        public void leaves() {
            Registration registration = observed;
            if (registration != null) {
                registration.close();
            }
        }
    }
}
