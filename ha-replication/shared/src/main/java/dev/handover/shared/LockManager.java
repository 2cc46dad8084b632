package dev.handover.shared;

import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.OverloadedException;
import dev.handover.RedundancyException;
import dev.handover.ReplicaClosedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import dev.handover.replication.Session;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.shared.LockTable.Claim;
import dev.handover.shared.LockTable.LockState;
import dev.handover.shared.LockTable.Process;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gets and releases the locks of this process. While it has any, it sends a sign of life every two seconds. Each one
 * that is applied renews a lease, which ends before the leader may take the process for silent. The lease is also
 * renewed while the group commits nothing, for example without its database, because no lock is taken away then.
 */
final class LockManager implements Runnable, LockSeries.Owner {
    private static final Logger LOG = Loggers.of(LockManager.class);
    private static final long ALIVE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a check of a lock waits for the group, also beyond the lease. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long LEASE_NANOS = SilenceDetector.SILENCE_NANOS - 2 * CHECK_NANOS;
    /** A lock that is held for longer gains little from a {@link LockSeries}. */
    private static final long SHORT_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** For this time after other locks have outdated the tokens of a series, no further one begins. */
    private static final long NO_SERIES_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A lock that a caller of this process has got.
     *
     * @param series null if the group has the claim as the holder
     */
    record Hold(String name, Claim claim, long token, long sinceNanos, @Nullable LockSeries series) {}

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;
    private final String node;
    private final UUID process;
    private final LockSupervisor supervisor;
    private final AtomicLong requests = new AtomicLong();
    private final Map<Claim, LockWaiter> waiters = new ConcurrentHashMap<>();
    /** Claims that are not released yet, with the names of their locks. */
    private final Map<Claim, String> own = new ConcurrentHashMap<>();
    /** Completes when the replica is being stopped, and has no claims left. */
    private final CompletableFuture<Boolean> allReleased = new CompletableFuture<>();

    private final AtomicLong leaseEndNanos;
    private volatile long nextSignNanos;
    private volatile long seriesFromNanos;
    private volatile CompletableFuture<?> releases = CompletableFuture.completedFuture(null);
    private volatile Trie<LockState> seen;
    private volatile boolean stopping;
    private volatile boolean ended;

    LockManager(SharedClient calls, SharedMachine machine) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        process = environment.randomUuid();
        leaseEndNanos = new AtomicLong(environment.nanoTime());
        nextSignNanos = environment.nanoTime();
        seriesFromNanos = environment.nanoTime();
        node = calls.log().status().self().node().value();
        supervisor = new LockSupervisor(calls, machine, process, this::maintain, this::wakeAll);
        seen = machine.content().locks();
        machine.listen(this);
        supervisor.changed(machine.content());
    }

    /** After each command, on the node's own thread. */
    @Override
    public void run() {
        SharedContent now = machine.content();
        Trie<LockState> before = seen;
        seen = now.locks();
        if (now.locks() != before) {
            now.locks().differences(before, (name, old, lock) -> {
                if (lock != null && (old == null || old.token() != lock.token())) {
                    granted(now, lock, old != null);
                }
            });
        }
        supervisor.changed(now);
    }

    /** @param waited whether the new holder was in the queue, and so learns of the grant only from its own copy */
    private void granted(SharedContent now, LockState lock, boolean waited) {
        LockWaiter waiter = waiters.get(lock.holder());
        Host host = machine.host();
        if (waiter != null) {
            waiter.offer(lock.token());
        } else if (waited && host != null) {
            Process holder = now.processes().get(lock.holder().process().toString());
            if (holder != null && !holder.node().equals(node)) {
                host.awaitedOn(NodeId.of(holder.node()));
            }
        }
    }

    /** Returns the lock; null if it was not free in time, or this thread was interrupted. */
    @Nullable
    SharedLock tryLock(String name, long timeoutNanos) {
        SharedLock lock = tryLock(name, timeoutNanos, SharedClient.UNLIMITED, true);
        if (lock == null && stopping && !Thread.currentThread().isInterrupted()) {
            throw new ReplicaClosedException("lock '" + name + "' was not acquired, because node " + node
                    + " is closing group " + calls.log().group() + "; use another node");
        }
        return lock;
    }

    /**
     * Does the same for a lock that only orders calls, so that its {@code close} need not wait.
     *
     * @param answerNanos how long to wait for each answer of the group
     */
    @Nullable
    SharedLock tryLock(String name, long timeoutNanos, long answerNanos) {
        return tryLock(name, timeoutNanos, answerNanos, false);
    }

    private @Nullable SharedLock tryLock(String name, long timeoutNanos, long answerNanos, boolean awaitsRelease) {
        long begun = environment.nanoTime();
        long leftNanos = timeoutNanos;
        do {
            LockWaiter waiter = new LockWaiter(environment, new Claim(process, requests.incrementAndGet()));
            long token = claim(name, waiter, leftNanos, answerNanos);
            if (token != LockWaiter.START_OVER) {
                Hold hold = new Hold(name, waiter.claim, token, environment.nanoTime(), waiter.series());
                return token == 0 ? null : new SharedLock(this, hold, awaitsRelease);
            }
            leftNanos = timeoutNanos - (environment.nanoTime() - begun);
        } while (leftNanos > 0);
        return null;
    }

    /** Does the same as {@link #acquire}, and withdraws a request that was not granted. */
    private long claim(String name, LockWaiter waiter, long timeoutNanos, long answerNanos) {
        Claim claim = waiter.claim;
        Request.Lock request = new Request.Lock(name, node, process, claim.request(), timeoutNanos > 0);
        waiters.put(claim, waiter);
        own.put(claim, name);
        long token = 0;
        try {
            token = acquire(request, waiter, timeoutNanos, answerNanos);
            return token;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        } catch (HandoverException e) {
            if (Thread.currentThread().isInterrupted()) {
                return 0;
            }
            throw e.retry() == HandoverException.Retry.MAY_APPLY_TWICE
                    ? new NotLeaderException("lock '" + name + "' was not granted in time, and the request is"
                            + " withdrawn; try again (" + e.getMessage() + ")")
                    : e;
        } finally {
            waiters.remove(claim);
            LockSeries series = waiter.end();
            if (token <= 0 && series != null) {
                series.release(claim); // in case its token has just arrived
            } else if (token == 0 && waiter.sent) {
                release(name, claim);
            } else if (token == 0) {
                forget(claim);
            }
        }
    }

    /** Returns the token, or {@link LockWaiter#START_OVER}; 0 if the lock was not granted in time. */
    private long acquire(Request.Lock request, LockWaiter waiter, long timeoutNanos, long answerNanos)
            throws InterruptedException {
        if (stopping) { // after the claim was noted, so that a stop either sees it or is seen here
            return 0;
        }
        long sentNanos = environment.nanoTime();
        long token;
        try {
            token = Answers.number(calls.submit(request, answerNanos));
        } catch (HandoverException e) {
            waiter.sent = !SharedClient.isRefusal(e);
            throw e;
        }
        if (token == 0 && !request.queued()) {
            return 0;
        }
        waiter.sent = true;
        renewed(sentNanos);
        supervisor.start();
        long begun = environment.nanoTime();
        while (token == 0) {
            waiter.queued = true;
            Long next = waiter.poll(timeoutNanos - (environment.nanoTime() - begun));
            waiter.queued = false;
            if (next == null || stopping && next == LockWaiter.ASK_AGAIN) {
                return 0;
            }
            token = next != LockWaiter.ASK_AGAIN ? next : Answers.number(calls.submit(request, answerNanos));
        }
        return stopping ? 0 : token; // the stop may have released a late grant
    }

    /** Returns the reason for which {@link #tryLock} has just returned null on this thread. */
    HandoverException notAcquired(String name, Duration timeout) {
        if (Thread.currentThread().isInterrupted()) {
            return new OverloadedException("lock '" + name + "' was not acquired, because this thread was interrupted");
        }
        try {
            calls.awaitOwnChanges();
        } catch (HandoverException e) {
            LOG.debug("this copy may not know the holder of lock '{}'", name, e);
        }
        SharedContent now = machine.content();
        LockState lock = now.locks().get(name);
        String late = "lock '" + name + "' was not free within " + timeout + ": ";
        if (lock == null) {
            return new LockTimeoutException(late + "its holder has just released it. Try again, or wait longer");
        }
        long heldMillis = Math.max(0, calls.log().timeMillis() - lock.sinceMillis());
        return new LockTimeoutException(
                late + "node " + now.lockTable().ownerOf(lock) + " has held it for " + heldMillis
                        + " ms. Try again, or wait longer"
                        + (lock.holder().process().equals(process)
                                ? ". That is this instance: close each lock, and use asLock if a thread locks it twice"
                                : ""));
    }

    /** Returns whether another process has the lock or waits for it. */
    boolean isWantedElsewhere(LockState lock) {
        return !lock.holder().process().equals(process)
                || lock.waiting().stream().anyMatch(claim -> !claim.process().equals(process));
    }

    /**
     * Releases a lock. If calls of this process are next in its queue, they may become a series.
     *
     * @param awaited whether this thread calls {@link #awaitRelease} next
     */
    CompletableFuture<?> release(Hold hold, boolean awaited) {
        if (hold.series != null) {
            return hold.series.release(hold.claim);
        }
        List<LockWaiter> next = ownSuccessors(hold);
        if (next.size() >= LockSeries.FEWEST_MEMBERS) {
            return new LockSeries(calls, machine, this, hold.name, hold.token).start(hold.claim, next);
        } else if (!awaited || isOwnThread()) {
            return release(hold.name, hold.claim);
        }
        CompletableFuture<?> sent = calls.sendAwaited(new Request.Unlock(hold.name, process, hold.claim.request()));
        forget(hold.claim);
        return sent;
    }

    private boolean isOwnThread() {
        Host host = machine.host();
        return host != null && host.isOwnThread();
    }

    /** Returns the calls of this process that directly follow the holder; none if a series is unlikely to pay. */
    private List<LockWaiter> ownSuccessors(Hold hold) {
        SharedContent now = machine.content();
        LockState lock = now.locks().get(hold.name);
        long nanos = environment.nanoTime();
        if (lock == null
                || lock.token() != hold.token
                || now.lockTable().lastToken() != hold.token
                || nanos - hold.sinceNanos > SHORT_HOLD_NANOS
                || nanos - seriesFromNanos < 0) {
            return List.of();
        }
        List<LockWaiter> next = new ArrayList<>();
        for (Claim claim : lock.waiting()) {
            LockWaiter waiter = waiters.get(claim);
            if (waiter == null || next.size() == LockSeries.MAX_MEMBERS) {
                break;
            }
            next.add(waiter);
        }
        return next;
    }

    /** Gets and releases a lock that no other call uses, and that the status leaves out. */
    @Override
    public CompletableFuture<Long> newToken() {
        seriesFromNanos = environment.nanoTime() + NO_SERIES_NANOS;
        Claim claim = new Claim(process, requests.incrementAndGet());
        String name = Updates.TURN_PREFIX + process + "/" + claim.request();
        CompletableFuture<byte[]> answer = calls.send(new Request.Lock(name, node, process, claim.request(), false));
        release(name, claim);
        return answer.thenApply(Answers::number);
    }

    /** Releases a lock, or withdraws a request for it. If that fails, {@link #maintain} repeats it. */
    @Override
    public CompletableFuture<?> release(String name, Claim claim) {
        CompletableFuture<?> sent = calls.send(new Request.Unlock(name, process, claim.request()));
        forget(claim); // afterwards, because a stop then refuses further commands
        return sent;
    }

    private void forget(Claim claim) {
        own.remove(claim);
        if (stopping && own.isEmpty()) {
            allReleased.complete(true);
        }
    }

    /**
     * Waits until this copy has a release, for at most the command time-out. Never throws, and keeps an interrupt. The
     * node's own threads do not wait, because the answer needs them.
     */
    void awaitRelease(String name, CompletableFuture<?> release) {
        if (isOwnThread()) {
            return;
        }
        long deadlineNanos = environment.nanoTime() + calls.timeout().toNanos();
        boolean interrupted = false;
        while (true) {
            interrupted |= Thread.interrupted();
            try {
                await(release, deadlineNanos);
                Session open = await(calls.session(), deadlineNanos);
                if (open.position().index() > machine.lastIndex()) {
                    await(open.read(() -> true), deadlineNanos);
                }
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | TimeoutException | IllegalStateException e) {
                calls.stopWaiting(release);
                LOG.debug("the release of lock '{}' is not confirmed, and is repeated in the background", name, e);
                break;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> T await(CompletableFuture<T> future, long deadlineNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        return environment.get(future, deadlineNanos - environment.nanoTime(), TimeUnit.NANOSECONDS);
    }

    // ---- the lease

    private void renewed(long sentNanos) {
        leaseEndNanos.accumulateAndGet(sentNanos + LEASE_NANOS, (end, next) -> next - end > 0 ? next : end);
    }

    boolean isHeld(Hold hold) {
        if (stopping) {
            return false;
        }
        long begun = environment.nanoTime();
        long leaseNanos = leaseEndNanos.get() - begun;
        long timeoutNanos = Math.max(leaseNanos, CHECK_NANOS);
        try {
            if (leaseNanos <= 0 && (own.containsKey(hold.claim) || hold.series != null && isHolder(hold))) {
                renewNow();
            }
            return calls.read(() -> isHolder(hold), timeoutNanos - (environment.nanoTime() - begun));
        } catch (HandoverException e) {
            LOG.debug("lock '{}' cannot be confirmed", hold.name, e);
            return false;
        }
    }

    /** Returns whether the caller has the lock according to this copy. */
    private boolean isHolder(Hold hold) {
        SharedContent now = machine.content();
        if (hold.series != null) {
            return hold.series.isHeldBy(hold.claim, now);
        }
        LockState lock = now.locks().get(hold.name);
        return lock != null && lock.holder().equals(hold.claim) && lock.token() == hold.token;
    }

    private void renewNow() {
        long sentNanos = environment.nanoTime();
        try {
            calls.submit(new Request.Alive(process), CHECK_NANOS);
            renewed(sentNanos);
        } catch (RedundancyException e) {
            LOG.debug("no lease is needed while all writes are refused, because no lock is taken away then", e);
        }
    }

    /**
     * Sends a sign of life, and brings the group's locks in line with the calls of this process. Returns whether this
     * process has locks or waits for some. Called twice a second while any process does.
     */
    private boolean maintain(SharedContent now) {
        Map<Claim, String> known = claimsIn(now);
        waiters.forEach((claim, waiter) -> {
            LockSeries series = waiter.series();
            if (series != null && series.isDropped(machine.content())) {
                waiter.hand(LockWaiter.START_OVER);
            } else if (series == null && waiter.queued && !known.containsKey(claim)) { // this process was silent
                waiter.queued = false;
                waiter.offer(LockWaiter.ASK_AGAIN);
            }
        });
        if (!calls.followsOtherSite()) {
            known.keySet().removeIf(own::containsKey);
            releaseAgain(known);
            signOfLife();
            renewDuringStall();
        }
        return !own.isEmpty();
    }

    /** Returns the claims of this process that the group has, with the names of their locks. */
    private Map<Claim, String> claimsIn(SharedContent now) {
        Map<Claim, String> claims = new HashMap<>();
        Process self = now.processes().get(process.toString());
        if (self != null) {
            self.claims().forEach((name, times) -> {
                LockState lock = Objects.requireNonNull(now.locks().get(name));
                List<Claim> all = new ArrayList<>(lock.waiting());
                all.add(lock.holder());
                all.stream().filter(claim -> claim.process().equals(process)).forEach(claim -> claims.put(claim, name));
            });
        }
        return claims;
    }

    private void releaseAgain(Map<Claim, String> released) {
        if (releases.isDone()) {
            released.forEach(
                    (claim, name) -> releases = calls.send(new Request.Unlock(name, process, claim.request())));
        }
    }

    private void signOfLife() {
        long nanos = environment.nanoTime();
        if (own.isEmpty() || nanos - nextSignNanos < 0) {
            return;
        }
        nextSignNanos = nanos + ALIVE_NANOS;
        calls.send(new Request.Alive(process)).whenComplete((answer, failure) -> {
            if (failure == null) {
                renewed(nanos);
            } else {
                nextSignNanos = nanos;
            }
        });
    }

    /** The read tells a stalled group from one that this instance does not reach. */
    private void renewDuringStall() {
        long nanos = environment.nanoTime();
        long appliedNanos = machine.appliedNanos();
        long sparedNanos = SilenceDetector.sparedNanos(nanos - appliedNanos);
        // If the lease had ended before the stall, the command that frees the locks may be waiting in the log.
        if (!own.isEmpty() && sparedNanos > 0 && leaseEndNanos.get() - appliedNanos > 0) {
            calls.log().read(Consistency.LINEARIZABLE, machine::appliedNanos).thenAccept(newest -> {
                if (newest == appliedNanos) {
                    renewed(nanos + sparedNanos - SilenceDetector.SILENCE_NANOS);
                }
            });
        }
    }

    // ---- the end

    /**
     * Gives up all claims before an orderly stop, because others would not notice the end of this replica for ten
     * seconds. Waiting calls end at once. A holder's lock is no longer valid, but stays with it until it is closed or
     * the time is over, so that the holder can end its work before another one begins.
     *
     * @return completes when all releases were submitted; the stop waits for their answers
     */
    CompletableFuture<?> finish(Duration maxWait) {
        stopping = true;
        wakeWaiters();
        if (own.isEmpty()) {
            allReleased.complete(true);
        }
        return environment
                .timers()
                .completeOnTimeout(allReleased, false, maxWait.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> {
                    if (!ended) {
                        releaseRest();
                    }
                });
    }

    private void releaseRest() {
        Map<Claim, String> rest = claimsIn(machine.content()); // also those whose release has failed
        Map<Claim, String> held = Map.copyOf(own);
        rest.putAll(held);
        if (!held.isEmpty()) {
            LOG.warn(
                    "{}: node {} stops, and the locks {} were not closed within drainTimeout. Others get them now."
                            + " End the work that needs them before the node is closed, or raise drainTimeout",
                    calls.log().group(),
                    node,
                    new TreeSet<>(held.values()));
        }
        rest.keySet().stream()
                .sorted(Comparator.comparingLong(Claim::request).reversed()) // so that no own claim gets a lock
                .forEach(claim -> release(Objects.requireNonNull(rest.get(claim)), claim));
    }

    void end() {
        ended = true;
        supervisor.end();
        allReleased.complete(false);
    }

    /** Lets waiting calls ask again, which fails because the replica has ended. */
    private void wakeAll() {
        machine.unlisten(this);
        wakeWaiters();
    }

    private void wakeWaiters() {
        waiters.values().forEach(waiter -> {
            waiter.offer(LockWaiter.ASK_AGAIN);
            waiter.hand(LockWaiter.START_OVER); // if it is in a series
        });
    }

    /** Returns whether this process looks after locks, which it does while any process has one. */
    boolean isSupervising() {
        return supervisor.isSupervising();
    }
}
