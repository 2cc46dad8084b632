package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.LastCopyException;
import dev.handover.Registration;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.replica.LeaderWork;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.JobPort;
import dev.handover.replication.internal.runs.LingeringRuns;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.internal.threads.ClosingThread;
import dev.handover.replication.protocol.internal.Durability;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.ReplicaLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Stops single groups of a node, or the node with all of them. It first ends leaderships and answers callers, then
 * closes connections, then ends the threads and closes what they use. Each step has a time limit, so closing always
 * ends. Any thread.
 *
 * <p>A run or a leader task can outlast these limits. The node is then closed for the application, but stays connected
 * and in that election until the work returns. So the other instances wait for it as in any other move, and a new one
 * cannot begin without asking this node.
 */
public final class NodeShutdown {
    private static final Logger LOG = Loggers.of("dev.handover.replication.internal.node.NodeRuntime");
    private static final Duration STOP_MARGIN = Duration.ofSeconds(2);
    /**
     * Pause between leaving the groups and closing the connections. The other nodes have just changed the
     * configuration, and handling lost connections at that moment would delay their callers.
     */
    public static final Duration DISCONNECT_DELAY = Duration.ofMillis(50);

    private final NodeRuntime node;
    private final Environment environment;
    private final JobPort jobs;
    private final DependentParts parts = new DependentParts();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final AtomicBoolean ending = new AtomicBoolean();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    /** Whether the node is about to close. Spring leaves the groups before that. */
    private volatile boolean isStopping;

    NodeShutdown(NodeRuntime node) {
        this.node = node;
        environment = node.environment();
        jobs = new JobPort(
                node.options().timeouts().drain(),
                node.options().timeouts().jobGrace(),
                node.options().attributes().getOrDefault(MemberAttributes.VERSION, ""),
                (group, avoids) -> node.membership().avoid(group, avoids),
                groups -> stopJobs(node.replicas(), groups),
                new LingeringRuns(
                        environment,
                        node.self(),
                        node.options().timeouts().jobPatience(),
                        node.runs().all().values(),
                        list -> node.connected()
                                .forEach(peer -> node.transport().send(peer, list)),
                        peer -> node.peers().hasEnded(peer),
                        () -> node.peers().members()));
    }

    public JobPort jobs() {
        return jobs;
    }

    public DependentParts parts() {
        return parts;
    }

    /** Returns whether closing has begun or is complete. */
    public boolean hasBegun() {
        return closing.get();
    }

    /** Completes when the node has closed its transport and store, which work that outlasts a stop delays. */
    public CompletableFuture<?> ended() {
        return ended;
    }

    // ---- single groups

    /** Stops groups in order, together. Blocks, except on one of the node's own threads, where it only begins. */
    public void leave(List<Replica> replicas) {
        replicas.forEach(this::closedByThisThread);
        ClosingThread.run(environment, threadName(), !node.isOwnThread(), () -> stopAndLeave(replicas, () -> {}));
    }

    public void leave(Replica replica) {
        leave(List.of(replica));
    }

    /** A task or a job that closes its own replica cannot end first. */
    private void closedByThisThread(Replica replica) {
        replica.shutdown().leaderWork().closedByThisThread();
        jobs.stop(replica.group());
    }

    private String threadName() {
        return "handover-" + node.self() + "-closer";
    }

    /** Stops the replicas in parallel. */
    private void stopAndLeave(Collection<Replica> replicas, Runnable afterJobs) {
        List<CompletableFuture<Void>> deliveries =
                replicas.stream().map(this::finishDelivery).toList();
        CompletableFuture<?> runs = stopJobs(replicas, any -> true);
        endTasks(replicas, Long.MAX_VALUE);
        environment.join(runs);
        deliveries.forEach(environment::join);
        List<Replica> leaving = new ArrayList<>();
        for (Replica replica : replicas) {
            LeaderWork work = replica.shutdown().leaderWork();
            List<ElectionRuns.Run> unfinished = announceUnfinished(replica);
            boolean stays = !unfinished.isEmpty() && isStopping && isRunningElection(replica);
            if (!unfinished.isEmpty() && (!stays || work.lease().patience().isZero())) {
                await(hintAtOutlasting(), STOP_MARGIN); // a new leader may begin before it has the list
                ElectionRuns.whenEnded(unfinished).thenRun(this::hintAtOutlasting);
            }
            if (stays) {
                work.onlyHandOver();
                work.endListeners();
                giveAway(replica);
            } else {
                leaving.add(replica);
            }
        }
        afterJobs.run();
        releaseLocks(leaving);
        List<Replica> inSync = leaving.stream()
                .filter(replica -> replica.standing().isInSync(replica.self()))
                .toList();
        for (Replica replica : leaving) {
            node.loop().run(replica.shutdown()::stop);
        }
        node.extensions().groupsStop(() -> {
            inSync.forEach(this::awaitStopped);
            return inSync.stream().map(Replica::group).toList();
        });
        leaveNow(leaving);
    }

    private CompletableFuture<Void> hintAtOutlasting() {
        return node.membership().flag(LingeringRuns.ATTRIBUTE, () -> !jobs.lingering()
                .outlasting()
                .isEmpty());
    }

    private static boolean isRunningElection(Replica replica) {
        return !replica.guarantees().hasState() && replica.endReason() == null;
    }

    /** Returns the work that the stop has waited for in vain, and lets the next leader wait for it. */
    private List<ElectionRuns.Run> announceUnfinished(Replica replica) {
        List<ElectionRuns.Run> unfinished =
                replica.shutdown().leaderWork().runs().unfinished();
        jobs.lingering().outlast(unfinished);
        return unfinished;
    }

    /**
     * Transfers the leadership from now on. An election stays while work without a schedule continues, because the next
     * leader may not wait for that. It waits for no such call, and in the last release for no task.
     */
    private void prepareStop(Replica replica, CompletableFuture<Void> done, Duration timeout) {
        List<ElectionRuns.Run> awaited = announceUnfinished(replica).stream()
                .filter(run -> !run.isScheduled() && isRunningElection(replica))
                .toList();
        ElectionRuns.whenEnded(awaited).thenRun(() -> {
            if (!node.loop().tryRun(() -> replica.shutdown().prepareStop(done, timeout.toNanos()))) {
                done.complete(null); // the node is closed
            }
        });
        if (!awaited.isEmpty()) {
            done.complete(null);
        }
    }

    /** Announces the stop, and ends the jobs. While a run finishes, each other group moves when it is idle. */
    private CompletableFuture<?> stopJobs(Collection<Replica> replicas, Predicate<GroupId> groups) {
        boolean hasRun = node.runs().hasCalls();
        for (Replica replica : replicas) {
            announceStop(replica);
            if (hasRun && groups.test(replica.group())) {
                endWork(replica, Duration.ofDays(1)).thenRun(() -> giveAway(replica)); // each part has a shorter limit
            }
        }
        Stream<GroupId> leaving = replicas.stream().map(Replica::group).filter(groups);
        return CompletableFuture.allOf(leaving.map(jobs::stop).toArray(CompletableFuture[]::new));
    }

    /** L6: the kill may come before the jobs have ended, and before the node is closed. */
    private static void announceStop(Replica replica) {
        if (replica.guarantees().durability() == Durability.WRITE_THROUGH) {
            replica.post(new Event.AnnounceStop());
        }
    }

    /** Ends the deliveries, tasks and jobs of a replica. Completes when they have ended, or after this time. */
    private CompletableFuture<Void> endWork(Replica replica, Duration timeout) {
        CompletableFuture<?> runs = jobs.stop(replica.group()).copy();
        environment.timers().completeOnTimeout(runs, null, timeout.toNanos(), TimeUnit.NANOSECONDS);
        return CompletableFuture.allOf(finishDelivery(replica), endTasksSoon(replica, timeout), runs);
    }

    /** No job comes back here. A state machine may, because the run can need it after all other nodes have stopped. */
    private void giveAway(Replica replica) {
        if (!replica.guarantees().hasState()) {
            prepareStop(replica, new CompletableFuture<>(), Duration.ZERO);
        } else if (replica.endReason() == null && node.runs().hasCalls()) {
            announceUnfinished(replica);
            if (replica.status().role().leads()
                    && !ReplicaLimits.heirs(replica.status()).isEmpty()) {
                replica.calls().leadershipTransfers().ask(null);
            }
            // L6: an heir may still join, and this leader would then count itself as a copy that stays.
            environment.timers().after(1, TimeUnit.SECONDS, () -> giveAway(replica));
        }
    }

    /** Waits until the holders of shared locks have given them back. Other groups are transferred meanwhile. */
    private void releaseLocks(Collection<Replica> leaving) {
        Duration drainTimeout = node.options().timeouts().drain();
        CompletableFuture<Void> released = CompletableFuture.allOf(leaving.stream()
                .map(Replica::hosted)
                .filter(Objects::nonNull)
                .map(hosted -> hosted.finish(drainTimeout))
                .toArray(CompletableFuture[]::new));
        if (!released.isDone()) {
            for (Replica replica : leaving) {
                if (replica.hosted() == null) { // if all nodes stop, this one may have to lead to release its locks
                    node.loop().run(() -> replica.shutdown()
                            .prepareStop(new CompletableFuture<>(), drainTimeout.toNanos()));
                }
            }
            environment.join(released);
        }
    }

    /** Ends the leader tasks while their replicas still lead, so that they do not overlap with the next leader's. */
    private void endTasks(Collection<Replica> leaving, long atMostNanos) {
        long begunNanos = environment.nanoTime();
        long drainNanos = node.options().timeouts().drain().toNanos();
        leaving.forEach(replica -> replica.shutdown().leaderWork().endTasks());
        for (Replica replica : leaving) {
            LeaderWork work = replica.shutdown().leaderWork();
            long limitNanos = Math.max(drainNanos, work.lease().patience().toNanos());
            work.awaitTasks(begunNanos + Math.min(atMostNanos, limitNanos));
        }
    }

    /** Does the same for one replica without blocking. */
    private CompletableFuture<Void> endTasksSoon(Replica replica, Duration timeout) {
        LeaderWork work = replica.shutdown().leaderWork();
        if (!work.hasTasks()) {
            work.endTasks();
            return CompletableFuture.completedFuture(null);
        }
        work.closedByThisThread();
        return CompletableFuture.runAsync(
                () -> endTasks(List.of(replica), timeout.toNanos()),
                task -> ClosingThread.run(environment, threadName(), false, task));
    }

    /**
     * Lets the outbox acknowledge what is being delivered, so that the next leader does not deliver it again. Completes
     * within the drain timeout.
     */
    private CompletableFuture<Void> finishDelivery(Replica replica) {
        return environment
                .timers()
                .completeOnTimeout(
                        replica.appliedState().outbox().finish(),
                        null,
                        node.options().timeouts().drain().toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /** Takes each step for all replicas, so that they share the waits for the node's threads. */
    private void leaveNow(Collection<Replica> leaving) {
        leaving.forEach(replica -> node.loop().run(replica.shutdown()::stop));
        Map<Replica, CompletableFuture<Void>> released = new LinkedHashMap<>();
        for (Replica replica : leaving) {
            awaitStopped(replica);
            replica.shutdown().leaderWork().endListeners();
        }
        node.membership().remove(leaving).forEach(replica -> released.put(replica, release(replica)));
        released.forEach((replica, done) -> {
            if (!await(done, STOP_MARGIN) && !Thread.currentThread().isInterrupted()) {
                LOG.warn("{} disk or state machine is still at work {} after the end", replica.label(), STOP_MARGIN);
            }
            replica.extensions().left();
            node.drains().completeIfDrained();
        });
    }

    /** Releases the replica's resources, after all tasks that were submitted for it are done. */
    private CompletableFuture<Void> release(Replica replica) {
        replica.extensions().leaves();
        CompletableFuture<Boolean> logClosed = new CompletableFuture<>();
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        node.loop().run(() -> node.loop().remove(replica.driver()));
        node.transferThread().run(replica.snapshots().transfer()::stop); // before the store is closed
        node.disk().close(replica.logWrites(), true, () -> logClosed.complete(true));
        if (node.applier().isInSystemExit()) {
            applied.complete(true); // the applier waits for a shutdown hook that closes this node
        } else {
            node.applier().run(() -> applied.complete(true));
        }
        return CompletableFuture.allOf(logClosed, applied);
    }

    private void awaitStopped(Replica replica) {
        Duration drainTimeout = node.options().timeouts().drain();
        boolean limited = node.options().topology().copies().hasStandbys();
        int times = 3 + (limited ? ReplicaLimit.HAND_OVER_DRAIN_TIMEOUTS : 0);
        if (!await(
                replica.shutdown().stopped(), drainTimeout.multipliedBy(times).plus(STOP_MARGIN))) {
            LOG.warn(
                    "{} did not stop in order within {} times {}; it is stopped now",
                    replica.label(),
                    times,
                    drainTimeout);
            node.loop().run(() -> replica.shutdown().stopNow("it did not stop in order"));
            await(replica.shutdown().stopped(), STOP_MARGIN);
        }
    }

    private boolean await(CompletableFuture<?> future, Duration time) {
        try {
            environment.get(future, time.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // does not wait any longer; the other steps of closing follow
            return false;
        }
    }

    // ---- the node

    /** Transfers the leadership of these groups at the same time, as far as other nodes can take it. */
    public CompletableFuture<Void> prepareClose(Duration timeout, Predicate<GroupId> groups) {
        isStopping = true;
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (Replica replica : node.replicas()) {
            announceStop(replica);
            if (!groups.test(replica.group())) {
                continue;
            }
            CompletableFuture<Void> done = new CompletableFuture<>();
            all.add(endWork(replica, timeout).thenCompose(finished -> {
                prepareStop(replica, done, timeout);
                return done;
            }));
        }
        return ApplicationFutures.of(environment, CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)));
    }

    /** Closes the node, unless that would remove the last in-sync copy of a group (R13). */
    public void stop(boolean force) {
        List<GroupId> last = node.replicas().stream()
                .filter(replica ->
                        !replica.guarantees().isElection() && replica.standing().isLastCopy(replica.self()))
                .map(Replica::group)
                .sorted()
                .toList();
        if (!force && !last.isEmpty()) {
            throw new LastCopyException(
                    "[" + node.self() + "] holds the last in-sync copy of " + last
                            + ", which would be down until this node is back; start another replica and wait until it is in sync, or stop by force");
        }
        close();
    }

    /**
     * Closes the node, or waits until another thread has closed it. On one of the node's own threads, it only begins.
     */
    public void close() {
        node.replicas().forEach(this::closedByThisThread);
        node.applier().deliveries().threads().excuseCurrentThread();
        if (!closing.compareAndSet(false, true)) {
            if (!node.isOwnThread()) {
                environment.join(closed);
            }
        } else {
            ClosingThread.run(environment, threadName(), !node.isOwnThread(), this::closeNow);
        }
    }

    /** Lets the process close the node before it ends. The hook stays until the end, so it waits for another close. */
    public void closeOnShutdown() {
        Registration hook = environment.onShutdown("handover-" + node.self() + "-shutdown", this::close);
        closed.thenRun(hook::close);
    }

    /** Waits for the end of {@link #close}. */
    public void awaitEnd() throws InterruptedException {
        if (node.isOwnThread()) {
            throw new IllegalStateException("thread " + Thread.currentThread().getName() + " belongs to node "
                    + node.self() + ", which could not be closed while it waits; wait in main");
        }
        try {
            environment.get(closed);
            await(ended, STOP_MARGIN); // a job that has closed its own node is about to return
        } catch (ExecutionException e) {
            throw new IllegalStateException(e); // it never fails
        }
    }

    private void closeNow() {
        isStopping = true;
        endWatches();
        try {
            CompletableFuture<?> unlisted = jobs.leave();
            stopAndLeave(List.copyOf(node.replicas()), () -> {
                // Jobs can also follow an election that is no group.
                node.runs().all().values().forEach(runs -> jobs.lingering().outlast(runs.unfinished()));
                if (jobs.lingering().outlasting().isEmpty()) {
                    node.storeWatch().end(); // without its beats, the wait for a run would count as a pause (R25)
                }
                parts.close(); // blue-green holds jobs back until they have ended
            });
            environment.join(unlisted);
        } finally {
            endAfter(jobs.lingering().outlasting());
        }
    }

    private void endAfter(List<ElectionRuns.Run> outlasting) {
        if (outlasting.isEmpty()) {
            end();
            return;
        }
        LOG.info(
                "[{}] is closed, but keeps its port and its store until its jobs and tasks have returned, or the"
                        + " process ends",
                node.self());
        ElectionRuns.whenEnded(outlasting)
                .thenRun(() -> environment.newThread(threadName(), this::end).start());
        closed.complete(true);
    }

    private void end() {
        if (!ending.compareAndSet(false, true)) {
            return;
        }
        try {
            jobs.lingering().announce();
            if (!node.replicas().isEmpty()) {
                stopAndLeave(List.copyOf(node.replicas()), node.storeWatch()::end);
            }
            if (!node.connected().isEmpty()) {
                // Handling lost connections earlier would delay the other nodes.
                environment.park(DISCONNECT_DELAY.toNanos());
            }
            node.unwatch();
            node.peers().leave();
            closeTransport();
        } finally {
            node.storeWatch().end();
            node.extensions().beforeThreadsEnd();
            node.threads().end();
            try {
                closeStore();
            } finally {
                node.events().close();
                ended.complete(true);
                closed.complete(true);
            }
        }
    }

    private void endWatches() {
        node.drains().close();
        node.extensions().beforeClose();
    }

    private void closeTransport() {
        SharedResources.of(environment).release(node.transport());
        node.transport().close();
    }

    private void closeStore() {
        jobs.close();
        node.extensions().close();
        if (SharedResources.of(environment).release(node.configurationStore())) {
            node.configurationStore().close();
        }
    }

    /**
     * Ends the node as a crash of the process would: peers are not notified, nothing is synced, and callers get no
     * answers. For tests.
     */
    public void crash() {
        if (!(closing.compareAndSet(false, true) || closed.isDone()) || !ending.compareAndSet(false, true)) {
            return;
        }
        endWatches();
        node.storeWatch().end();
        node.replicas()
                .forEach(replica -> replica.shutdown().leaderWork().lease().end());
        node.extensions().beforeThreadsEnd();
        node.threads().kill();
        closeTransport();
        node.unwatch();
        node.threads().join();
        for (Replica replica : node.replicas()) {
            replica.appliedState().outbox().end();
            replica.store().close();
        }
        closeStore();
        node.events().close();
        ended.complete(true);
        closed.complete(true);
    }
}
