package dev.handover.shared;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.HostedStateMachine.Host;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Withdraws the {@link Quota} announcements of nodes that are gone, so that their heaps no longer limit the shared
 * state. Every replica measures how long they have been gone, and the leader sends the command. A node that returns
 * announces itself again. Any thread.
 */
final class RoomReclaimer {
    private static final Logger LOG = Loggers.of(RoomReclaimer.class);
    private static final long CHECK_SECONDS = 10;

    /** Time for which a node with a data directory keeps its room, so that the state still fits after a restart. */
    private static final long RESTART_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;
    private final Registration looks;
    private final Registration statuses;

    // Guarded by this.
    private final Map<String, Long> goneSinceNanos = new TreeMap<>();
    private final Set<String> withdrawing = new TreeSet<>();

    RoomReclaimer(SharedClient calls, SharedMachine machine) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        looks = environment.timers().every(CHECK_SECONDS, TimeUnit.SECONDS, this::withdrawGoneNodes);
        statuses = calls.log().onStatus(status -> withdrawGoneNodes());
    }

    void end() {
        looks.close();
        statuses.close();
    }

    private synchronized void withdrawGoneNodes() {
        Host host = machine.host();
        GroupStatus status = calls.log().status();
        Configuration configuration = status.configuration();
        if (host == null || configuration == null || !machine.wasReady()) {
            return;
        }
        Set<String> gone = new TreeSet<>();
        machine.content().room().forEach((node, bytes) -> gone.add(node));
        configuration.inSync().forEach(replica -> gone.remove(replica.node().value()));
        gone.removeIf(node -> !configuration.isRemoved(NodeId.of(node)) && host.mayHaveCopy(NodeId.of(node)));
        goneSinceNanos.keySet().retainAll(gone);
        long now = environment.nanoTime();
        for (String node : gone) {
            boolean due = now - goneSinceNanos.computeIfAbsent(node, first -> now) >= RESTART_NANOS
                    || host.isDisposable()
                    || configuration.isRemoved(NodeId.of(node));
            if (due && status.role() == Role.LEADER && withdrawing.add(node)) {
                calls.send(Request.Room.withdrawal(node)).whenComplete((answer, failure) -> {
                    LOG.debug("{}: withdrawal of the room of node {}: {}", status.self(), node, failure);
                    environment.timers().execute(() -> sent(node)); // repeated at a later look if it has failed
                });
            }
        }
    }

    private synchronized void sent(String node) {
        withdrawing.remove(node);
    }
}
