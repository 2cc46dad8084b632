package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.StoreDescription;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.replication.internal.context.WantedVersions;
import dev.handover.replication.internal.questions.OpsChannel;
import dev.handover.replication.internal.releases.Vetoes;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.runs.JobPort;
import dev.handover.replication.internal.runs.NodeRuns;
import dev.handover.replication.internal.status.Reserves;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.Event;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Gives jobs and the other modules of Handover what they need of a node beyond its public API. Any thread. */
public final class NodeInternals {
    private final NodeRuntime runtime;

    public NodeInternals(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** Returns the whole node, for tests. */
    public NodeRuntime runtime() {
        return runtime;
    }

    /** Returns the clocks and threads of the node. For one of its logs, use {@link Environment#ofHolder}. */
    public Environment environment() {
        return runtime.environment();
    }

    /** Returns a copy of the future whose stages may block. Cancelling the copy has no effect on the original. */
    public <T> CompletableFuture<T> deliver(CompletionStage<T> future) {
        CompletableFuture<T> same = new CompletableFuture<>(); // copy() would wrap the exception
        future.whenComplete((value, failure) -> EventLoopPort.complete(same, value, failure));
        return runtime.applier().deliveries().deliver(same);
    }

    /** Returns the nodes with which this one is connected. */
    public List<NodeId> connected() {
        return runtime.connected();
    }

    /** Returns whether the process of a node that was connected is known to have ended. */
    public boolean hasEnded(NodeId peer) {
        return runtime.hasEnded(peer);
    }

    /** Returns the channel for questions between the operations pages of nodes. */
    public OpsChannel operations() {
        return runtime.peers().operations();
    }

    public JobPort jobs() {
        return runtime.shutdown().jobs();
    }

    /** Returns the node's running jobs. */
    public NodeRuns runs() {
        return runtime.runs();
    }

    /** Returns the node's blue-green services. */
    public ColourClaims colours() {
        return runtime.colours();
    }

    /** Returns the node's only object of this type, for a part that the node itself must not depend on. */
    public <T> T attached(Class<T> type, Supplier<T> factory) {
        return runtime.shutdown().parts().attached(type, factory);
    }

    public Vetoes vetoes() {
        return runtime.vetoes();
    }

    public WantedVersions wantedVersions() {
        return runtime.wantedVersions();
    }

    /** Returns whether the node has an archive other than the database's table, which keeps only the newest state. */
    public boolean archivesHistory() {
        return runtime.options().persistence().outside() != null;
    }

    /** Returns whether a stalled leader should stay ready, because it answers reads, and no other node could write. */
    public boolean refusesOnlyCommands(GroupId group) {
        Replica replica = runtime.replica(group);
        return replica != null && replica.board().refusesOnlyCommands();
    }

    /** Returns nothing if this node has not joined the group. */
    public Optional<Reserves> reserves(GroupId group) {
        return Optional.ofNullable(runtime.replica(group))
                .map(replica -> replica.board().reserves());
    }

    /** Returns how messages name the configuration store. */
    public StoreDescription store() {
        return runtime.store();
    }

    /** Keeps a group that this node leads from rising to the feature level of the long store lease. */
    public void holdLongLease(GroupId group, boolean hold) {
        Replica replica = runtime.replica(group);
        if (replica != null) {
            replica.post(new Event.HoldLongLease(hold));
        }
    }

    /** Lets this node lead the group only while no other one can, because it would not run the group's jobs. */
    public void decline(GroupId group) {
        runtime.membership().decline(group);
    }

    /** Declines a group whose replica has stopped, until it is joined again. */
    public void declineStopped(GroupId group) {
        runtime.membership().declineStopped(group);
    }

    /** Closes the logs of these groups together, which is quicker than one after another. */
    public void leave(List<GroupId> groups) {
        runtime.shutdown()
                .leave(groups.stream()
                        .map(runtime::replica)
                        .filter(Objects::nonNull)
                        .toList());
    }

    /** Has the node close the part after its jobs have ended. The part closes the registration when it ends. */
    public Registration closeWithNode(AutoCloseable part) {
        return runtime.shutdown().parts().add(part);
    }

    /** Completes when the node no longer needs its store. A run that outlasts the node's close delays that. */
    public CompletableFuture<?> ended() {
        return runtime.shutdown().ended();
    }

    /** For tests: ends the node as SIGKILL ends a process. It notifies no other node, and syncs nothing. */
    public void crash() {
        runtime.shutdown().crash();
    }

    /**
     * For tests: holds the threads that run the protocol, write to the disk and run the state machines, as SIGSTOP
     * does. Returns when all of them are held, and fails after 30 s.
     *
     * @return lets the threads continue
     */
    public Runnable pause() {
        Environment environment = runtime.environment();
        List<Worker> workers = List.of(runtime.loop(), runtime.disk(), runtime.applier());
        Set<Worker> held = ConcurrentHashMap.newKeySet();
        CompletableFuture<Boolean> allHeld = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        for (Worker worker : workers) {
            worker.tryRun(() -> {
                held.add(worker);
                workers.stream().filter(Worker::isCurrentThread).forEach(held::add); // another one may help this one
                if (held.containsAll(workers)) {
                    allHeld.complete(true);
                }
                environment.join(resumed); // an interrupt takes effect afterwards, as in a paused process
            });
        }
        try {
            environment.get(allHeld, 30, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            resumed.complete(true);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new AssertionError("the threads of node " + runtime.self() + " cannot be paused", e);
        }
        return () -> resumed.complete(true);
    }
}
