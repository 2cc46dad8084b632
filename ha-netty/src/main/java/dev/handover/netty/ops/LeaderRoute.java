package dev.handover.netty.ops;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.netty.RenewableTls;
import dev.handover.replication.ReplicatedLog;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The address to which clients of the leader connect. Any thread may call the methods, and only {@link #close} blocks.
 */
public interface LeaderRoute extends AutoCloseable {
    /** Returns the present address; null if no leader is known. */
    @Nullable
    InetSocketAddress leader();

    /** Calls the listener on a thread of the route after every change. */
    Registration listen(Runnable changed);

    /** Ends the threads and registrations of the route. Closing twice has no effect. */
    @Override
    void close();

    /**
     * Returns a route that follows this process's replica. It learns of a change within milliseconds and sends no
     * messages. If the replica is cut off, the route may name a former leader.
     *
     * @param addresses address for clients of each node; null if it is unknown
     */
    static LeaderRoute of(ReplicatedLog log, Function<NodeId, @Nullable InetSocketAddress> addresses) {
        return new KnownRoute(log, addresses);
    }

    /**
     * Returns a route that regularly asks the operations ports of all nodes, for a process without a replica.
     *
     * @param nodes address for clients of each node, by the address of its operations port. A name that is {@linkplain
     *     InetSocketAddress#createUnresolved unresolved} is looked up for each connection
     * @param interval time between two rounds; from 10 ms to 1 min. Too small: unnecessary messages; too big: clients
     *     wait that long after a change
     */
    static LeaderRoute asking(GroupId group, Map<InetSocketAddress, InetSocketAddress> nodes, Duration interval) {
        return new AskingRoute(group, nodes, interval, null);
    }

    /**
     * Returns the same route for operations ports with TLS. Each certificate must be issued by a trusted authority and
     * name the host that is dialled, as with HTTPS.
     *
     * @param tls supplies the context for each connection, so that certificates can be renewed: a {@link RenewableTls},
     *     or {@code () -> context}. It includes this process's own certificate if the ports require one
     */
    static LeaderRoute asking(
            GroupId group,
            Map<InetSocketAddress, InetSocketAddress> nodes,
            Duration interval,
            Supplier<SSLContext> tls) {
        return new AskingRoute(group, nodes, interval, Objects.requireNonNull(tls, "tls"));
    }
}
