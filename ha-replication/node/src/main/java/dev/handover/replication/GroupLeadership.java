package dev.handover.replication;

import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.TransferRefusedException;
import dev.handover.event.HaEvent.TransferStep;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.leadership.LeaderTask;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.Probe;
import dev.handover.replication.internal.node.LeadershipInternals;
import dev.handover.replication.internal.replica.LeaderWork;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.threads.Delivery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The leadership of a group, for work outside its state machine that only the leader does. If an application has a
 * replicated log, use this instead of an election: the leader of the log is the leader ({@link
 * ReplicatedLog#leadership}).
 *
 * <p>A leader's <i>term</i> lasts until it ceases to lead, however other replicas join and leave. {@link
 * Leadership.Leading#epoch()} is the epoch in which the term began. The epoch of a {@link GroupStatus} or a {@link
 * Command} may be higher, so do not use those for fencing. If a fence refuses the token for that reason, a new term
 * begins in the present epoch.
 *
 * <p><b>With a {@linkplain #patience patience}</b>, the other in-sync replicas pledge not to begin the job for that
 * time, and renew this continually. The leadership is valid for four fifths of it, without a message, so a slow replica
 * does not disturb it. After a transfer, the next leader waits until this one's tasks have returned, for at most the
 * patience. The pledges are also renewed while the group is idle. While an in-sync replica gives no pledge, because it
 * has no patience or is disconnected, reads confirm the leadership for half of the failure
 * time-out each. The next two paragraphs apply without a patience.
 *
 * <p>{@link Leadership.Leading#isValid()} makes a linearizable read each time (R16): every other in-sync replica
 * confirms this leader in its epoch. With {@link HaNode.Builder#readLeases}, the lease confirms it without a message.
 * So a leader that was paused or cut off gets false. The call blocks for up to a second, after which it returns false;
 * do not call it on the node's own threads. In a state machine, a reader or a {@link CommandCallback}, it returns false
 * at once, and the mistake is logged.
 *
 * <p>For {@link #listen}, {@link #runWhileLeading} and the runs of jobs, a read confirms the beginning of a term.
 * The heartbeats of the in-sync replicas confirm it from then on, and further reads if one of them is silent.
 * It is {@link Leadership.Unsure} after 2 s without a confirmation, or after twice that time-out if
 * that is longer. So the pause of another replica interrupts no work. But replicas replace a silent leader after one
 * time-out, and neither a failover nor a transfer waits for its work. Call {@code isValid()} between steps, and pass
 * the epoch to resources that must not be written twice ({@code dev.handover.fencing}).
 *
 * <p>Methods may be called from any thread. Closing a registration, the log or the node ends the registration's
 * threads; closing twice has no effect.
 */
public final class GroupLeadership implements LeadershipSource, Environment.Holder {
    private static final Logger LOG = Loggers.of(GroupLeadership.class);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

    private final Environment environment;
    private final ReplicatedLog log;
    private final Duration failureTimeout;
    private final LeaderWork work;
    /** Whether the log is the node's own, and {@link #work} that of its replica. */
    private final boolean isOwn;
    /** The leadership of the node's own replica; null while a log that wraps it has not shown it. */
    private volatile @Nullable GroupLeadership ofReplica;

    /** Creates the leadership of a log whose replica is unknown, or does not exist yet. */
    GroupLeadership(ReplicatedLog log, Duration failureTimeout) {
        this(log, failureTimeout, null);
    }

    GroupLeadership(ReplicatedLog log, Duration failureTimeout, @Nullable LeaderWork work) {
        isOwn = work != null;
        this.log = log;
        this.failureTimeout = failureTimeout;
        environment = Environment.ofHolder(log);
        this.work = work != null ? work : new LeaderWork(environment, Duration.ZERO, new ElectionRuns(environment));
    }

    /** Returns the leadership of the replica as soon as there is one, and this object until then. */
    private GroupLeadership resolved() {
        GroupLeadership known = isOwn ? this : ofReplica;
        if (known != null) {
            return known;
        }
        GroupLeadership present = log.leadership();
        if (present == null || !present.isOwn) { // null from a mock
            return this;
        }
        ofReplica = present;
        return present;
    }

    /**
     * Returns how long this leader may be silent before another one begins its job ({@link
     * HaNode.Builder#jobPatience}); zero for a group with a state machine, and before the group is joined.
     */
    public Duration patience() {
        return resolved().work.lease().patience();
    }

    /**
     * Returns what Handover's other modules need of this leadership. Not for applications.
     *
     * @hidden
     */
    public LeadershipInternals internals() {
        return new LeadershipInternals(log, () -> resolved().work);
    }

    /**
     * Returns the clocks and threads of the node. Not for applications.
     *
     * @hidden
     */
    @Override
    public Environment environment() {
        return environment;
    }

    /**
     * Returns what this replica knows, without a message; {@link Leadership.Leading#isValid()} of the result asks the
     * others.
     */
    @Override
    public Leadership current() {
        return of(log.status());
    }

    /**
     * Returns this leadership if it is confirmed now. Blocks for one exchange of messages, or for none with leases.
     *
     * @return null if this replica does not lead, or was not confirmed in time
     */
    public Leadership.@Nullable Leading confirmed(Duration timeout) {
        return current() instanceof Leadership.Leading leading && confirms(leading.epoch(), timeout) ? leading : null;
    }

    /**
     * Does the same as {@link #confirmed} without blocking, for event loops and for callbacks of the node.
     *
     * @return completes within the node's command time-out, never exceptionally, as futures of the log do;
     *     empty if this replica does not lead, or was not confirmed
     */
    public CompletableFuture<Optional<Leadership.Leading>> confirmedAsync() {
        if (!(current() instanceof Leadership.Leading leading)) {
            return ApplicationFutures.completed(environment, Optional.empty());
        }
        return Delivery.then(
                ask(leading.epoch(), false),
                asked -> asked.handle((confirmed, failure) -> {
                    if (failure != null) {
                        LOG.debug(
                                "{}: the leadership of epoch {} was not confirmed",
                                log.group(),
                                leading.epoch(),
                                failure);
                    }
                    return failure == null && confirmed ? Optional.of(leading) : Optional.empty();
                }));
    }

    /**
     * Calls the listener with the confirmed state, on a thread of its own for each listener. While the listener blocks,
     * it does not learn that the leadership has ended. Its exceptions are logged.
     */
    @Override
    public Registration listen(Consumer<? super Leadership> listener) {
        LeadershipNotifier watch = new LeadershipNotifier(this, log, listener);
        watch.start();
        Registration tracked = work.listening(watch::finish);
        return () -> {
            tracked.close();
            watch.close();
        };
    }

    /**
     * Runs the task while this replica leads, on a thread of its own. The task is interrupted when the leadership has
     * ended or is no longer confirmed. {@link LeaderTask} says what happens when it throws. Closing the log or
     * the node, and {@link HaNode#prepareClose}, end the task first, and wait for it up to {@link
     * HaNode.Builder#drainTimeout} or the {@link #patience}, whichever is longer. Without a patience, a transfer does
     * not wait: close the registration before it, if the next leader's task must begin after this one has ended.
     *
     * @return ends the task and waits for it
     */
    public Registration runWhileLeading(LeaderTask task) {
        return work.run("handover-" + log.group() + "-task", this, task, () -> resolved().work);
    }

    /**
     * {@inheritDoc} The leadership goes to the in-sync replica with the most complete log, as with {@link
     * ReplicatedLog#handOver}; the reason is logged here.
     */
    @Override
    public CompletableFuture<Void> handOver(String reason) {
        LOG.info("{}: the leadership is handed over: {}", log.group(), reason);
        return log.handOver().thenAccept(result -> {
            if (result.outcome() == TransferStep.GIVEN_UP) {
                throw new TransferRefusedException(log.group() + " was not handed over: " + result.detail());
            }
            LOG.debug("{}: handed over: {}", log.group(), result);
        });
    }

    @Override
    public String toString() {
        return "GroupLeadership[" + log.group() + ", " + current() + "]";
    }

    long failureTimeoutNanos() {
        return resolved().failureTimeout.toNanos();
    }

    /** Returns how long ago this leader had heard all members, as it was found after the previous call. */
    long sinceContactNanos() {
        return resolved().work.sinceContactNanos();
    }

    /** Returns for how long that term is certain without a read; 0 if it is not. */
    long believedNanos(long epoch) {
        long remaining = resolved().work.lease().remainingNanos();
        return remaining > 0 && leads(epoch) ? remaining : 0;
    }

    /**
     * Completes with true if that term is believed, or this replica leads in it before and after a read.
     *
     * @param direct whether stages may run on the node's own threads, where the application cannot delay them
     */
    CompletableFuture<Boolean> ask(long epoch, boolean direct) {
        if (believedNanos(epoch) > 0) {
            return ApplicationFutures.completed(environment, true);
        }
        if (!leads(epoch)) {
            return CompletableFuture.completedFuture(false);
        }
        // The reader checks, too, because a refusal in the state machine is noted on the reader's thread.
        CompletableFuture<Boolean> read = log.read(Consistency.LINEARIZABLE, (Probe) () -> leads(epoch));
        return Delivery.then(
                direct ? Delivery.direct(read) : read, first -> first.thenApply(led -> led && leads(epoch)));
    }

    private boolean confirms(long epoch, Duration timeout) {
        return believedNanos(epoch) > 0 || isConfirmedByRead(epoch, timeout) || believedNanos(epoch) > 0;
    }

    private boolean isConfirmedByRead(long epoch, Duration timeout) {
        try {
            return environment.get(ask(epoch, false), NodeOptions.nanosOfWait(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("{}: the leadership of epoch {} was not confirmed", log.group(), epoch, e);
        } catch (IllegalStateException e) { // this thread must not wait, which was logged before
            LOG.debug("{}: the leadership of epoch {} cannot be confirmed on this thread", log.group(), epoch, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private boolean leads(long epoch) {
        GroupStatus now = log.status();
        return now.role() == Role.LEADER
                && now.termEpoch() == epoch
                && resolved().work.whyHeldBack() == null;
    }

    Leadership of(GroupStatus status) {
        if (status.role() == Role.LEADER) {
            String heldBack = resolved().work.whyHeldBack();
            if (heldBack != null) {
                return new Leadership.Unsure(environment.now(), log.group() + ": " + heldBack);
            }
            long epoch = status.termEpoch();
            return new Leadership.Leading(epoch, () -> confirms(epoch, CHECK_TIMEOUT));
        }
        if (status.leader() == null || status.leader().equals(status.self().node())) {
            return new Leadership.Unsure(
                    environment.now(), log.group() + ": " + status.role() + " in epoch " + status.epoch());
        }
        return new Leadership.Following(status.leader().value(), status.epoch());
    }
}
