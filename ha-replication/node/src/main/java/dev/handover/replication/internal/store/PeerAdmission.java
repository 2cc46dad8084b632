package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseMembers;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.transport.Hello;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Admits only peers that use this node's database, and not a copy of it. With another store, it admits all. Any thread.
 */
public final class PeerAdmission {
    private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);
    /** Less than the time for a handshake, so that the peer learns why it is refused. */
    private static final long READ_MILLIS = 800;
    /** Time for which a read answers further greetings of the same process. */
    private static final long VALID_MILLIS = 300;

    private static final int MAX_READS = 256;

    private final Environment environment;
    private final NodeId self;
    private final @Nullable DatabaseMembers members;
    private final CompletableFuture<Boolean> registered;
    /** Each completes with whether the database has answered. */
    private final Map<UUID, CompletableFuture<Boolean>> reads = new ConcurrentHashMap<>();

    /** Creates the check, before the node is announced. */
    public PeerAdmission(Environment environment, ConfigurationStore store, NodeId self, UUID incarnation) {
        this.environment = environment;
        this.self = self;
        registered = environment.newFuture();
        members = store instanceof DatabaseStore database
                ? DatabaseRegisters.of(database).members()
                : null;
        if (members != null) {
            members.greetsAs(self, incarnation);
        }
    }

    /** Returns whether peers are checked. They then refuse this node until it is registered. */
    public boolean isActive() {
        return members != null;
    }

    /** Notes that this node's row is stored. */
    public void registered() {
        registered.complete(true);
    }

    /** Renews this node's row, so that a tool or a process with the same id sees which database this node uses. */
    public void showPresence() {
        if (members != null) {
            members.renewNow(self);
        }
    }

    /** Keeps a connected peer admitted, also if it has lost the database and so its row. Call it twice a minute. */
    public void retain(Hello peer) {
        admits(peer);
    }

    private boolean admits(Hello peer) {
        return members == null
                || peer.node().isTool() // it has no row, and checks this node's instead
                || registered.isDone() && members.sharedTable().admits(peer.node(), peer.incarnation());
    }

    /** Reads the row of a process that is not admitted yet. Completes within a second, and never fails. */
    public CompletableFuture<Boolean> examine(Hello peer) {
        DatabaseMembers table = members;
        if (table == null || peer.node().equals(self) || admits(peer)) {
            return DONE;
        } else if (reads.size() >= MAX_READS) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> read = environment.newFuture();
        CompletableFuture<Boolean> earlier = reads.putIfAbsent(peer.incarnation(), read);
        if (earlier != null) {
            return earlier;
        }
        Runnable begin = () -> table.sharedTable().read(peer.node()).thenAccept(read::complete);
        if (registered.isDone()) {
            begin.run();
        } else {
            environment
                    .timers()
                    .completeOnTimeout(registered.copy(), false, READ_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(begin);
        }
        environment
                .timers()
                .completeOnTimeout(read, false, READ_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> environment
                        .timers()
                        .after(VALID_MILLIS, TimeUnit.MILLISECONDS, () -> reads.remove(peer.incarnation())));
        return read;
    }

    /** Returns why the process is refused; null if it is admitted. */
    public @Nullable String refusalOf(Hello peer) {
        if (members == null || admits(peer)) {
            return null;
        }
        boolean isRead = examine(peer).getNow(false); // begins the read if the transport has not asked for it
        if (!registered.isDone()) {
            return "node " + self + " is not registered in its database yet";
        } else if (!isRead) {
            return "node " + self + " admits node " + peer.node() + " when its database has confirmed that node";
        } else if (members.sharedTable().awaitsRenewal(peer.node())) {
            return "node " + peer.node() + " is admitted when it renews its row, within"
                    + " 5 s. If this lasts, it has lost the database, or one of the two uses a copy of the database";
        }
        return "node " + peer.node() + " is not registered in the database of node " + self
                + ". If this lasts, one of the two uses a copy of the database. " + DatabaseOrigin.ADVICE;
    }
}
