package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps the next leader of a job from beginning while the former one may still run it (R32). A <i>pledge</i> is a
 * replica's promise to its leader not to serve as leader for some time, the patience. The leader, which <i>holds</i>
 * the pledge, can then be silent for a while without losing its job. A pledge ends early if its holder releases it, or
 * the holder's process ends. This class has the pledges that a replica has given, and sends its requests.
 * {@link JobTenure} is the leader's side.
 *
 * <p>The messages have the form of those for leases, with other values, as in the last release.
 */
final class Pledges {
    /** The period of a request that ends the pledges to its sender. */
    private static final long RELEASE = 0;

    /**
     * @param assumed whether an earlier process of this replica may have given it, and this one has not met the holder
     */
    private record Given(long epoch, long untilNanos, long lengthNanos, boolean assumed) {}

    private final LongSupplier now;
    private final BiConsumer<NodeId, Message.OfCore> send;
    private final Map<NodeId, Given> given = new TreeMap<>();
    private long patienceNanos;
    /** The last epoch in which this replica has requested pledges; 0 if it has released them. */
    private long requestedEpoch;

    Pledges(LongSupplier now, BiConsumer<NodeId, Message.OfCore> send) {
        this.now = now;
        this.send = send;
    }

    void patience(long nanos) {
        patienceNanos = nanos;
    }

    /** Returns the longest pledge that this replica requests or gives; 0 if it takes no part. */
    long patienceNanos() {
        return patienceNanos;
    }

    static boolean isAboutPledge(Message.LeaseRequest request) {
        return request.periodNanos() <= RELEASE;
    }

    /** Returns the length of the pledge that this answer gives; not positive if it grants a lease for reads. */
    static long lengthOf(Message.LeaseGranted answer) {
        return -answer.epoch();
    }

    // ---- the holder

    void request(NodeId from, long epoch) {
        requestedEpoch = epoch;
        send.accept(from, new Message.LeaseRequest(requestedEpoch, now.getAsLong(), -patienceNanos));
    }

    boolean hasRequested() {
        return requestedEpoch != 0;
    }

    /** Lets the next leader begin. This replica must not lead, and its job must have ended. */
    void release(Set<NodeId> connected) {
        if (hasRequested()) {
            for (NodeId peer : connected) {
                send.accept(peer, new Message.LeaseRequest(requestedEpoch, now.getAsLong(), RELEASE));
            }
            requestedEpoch = 0;
        }
    }

    // ---- the others

    void received(ReplicaId from, Message.LeaseRequest request, long highestEpoch) {
        long length = Math.min(patienceNanos, -request.periodNanos());
        if (request.periodNanos() == RELEASE) {
            // The sender may lead again, and this message may be late.
            given.computeIfPresent(from.node(), (node, pledge) -> pledge.epoch <= request.epoch() ? null : pledge);
        } else if (length > 0 && request.epoch() >= highestEpoch) {
            give(from.node(), request.epoch(), length, false);
            send.accept(from.node(), new Message.LeaseGranted(-length, request.sentNanos()));
        }
    }

    /** Renews the pledge that an earlier process of this replica may have given. */
    void restarted(ReplicaId self, Configuration configuration, Set<NodeId> connected) {
        if (patienceNanos > 0
                && configuration.isInSync(self)
                && !configuration.leader().equals(self)) {
            NodeId holder = configuration.leader().node();
            give(holder, configuration.epoch(), patienceNanos, !connected.contains(holder));
        }
    }

    /** From now on, the transport can recognise the end of that node's process. */
    void connected(NodeId holder) {
        given.computeIfPresent(holder, (node, old) -> new Given(old.epoch, old.untilNanos, old.lengthNanos, false));
    }

    private void give(NodeId holder, long epoch, long lengthNanos, boolean assumed) {
        dropExpired();
        given.merge(
                holder,
                new Given(epoch, now.getAsLong() + lengthNanos, lengthNanos, assumed),
                (old, next) -> new Given(
                        Math.max(old.epoch, epoch), Math.max(old.untilNanos, next.untilNanos), lengthNanos, assumed));
    }

    /**
     * The process of that node has ended, or it has lost the connection and no longer relies on the pledge. An assumed
     * pledge stays: without an earlier connection, the transport cannot tell a firewall from the end of a process.
     */
    void holderEnded(NodeId holder) {
        Given pledge = given.get(holder);
        if (pledge != null && !pledge.assumed) {
            given.remove(holder);
        }
    }

    /** Returns the length of the pledge that this node holds; 0 if it holds none. */
    long lengthGivenTo(NodeId holder) {
        dropExpired();
        Given pledge = given.get(holder);
        return pledge == null ? 0 : pledge.lengthNanos;
    }

    boolean isGivenTo(Predicate<NodeId> holder) {
        dropExpired();
        return given.keySet().stream().anyMatch(holder);
    }

    /** Returns whether no earlier leader can still rely on a pledge of this replica. */
    boolean haveEnded() {
        dropExpired();
        return given.isEmpty();
    }

    private void dropExpired() {
        given.values().removeIf(pledge -> now.getAsLong() >= pledge.untilNanos);
    }
}
