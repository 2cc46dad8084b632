package dev.handover.replication.internal.threads;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.Beats;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FailureDetector;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The event loop, which runs the protocol cores of all groups of a node. One thread at a time runs it: its own, or one
 * that helps. It takes all waiting tasks at once; then each group with new input acts once. Quiescent groups get no
 * ticks. The heartbeats for all of them together are sent and monitored here (R21).
 *
 * <p>Under load, the transport's thread does most of this in <i>turns</i>, because it must be woken for messages in any
 * case. After it has read all sockets, it steps, applies what is {@linkplain Task#isLight light}, writes each socket
 * once, and then wakes the callers; the last three steps for one group after the other. The event loop's own thread
 * keeps the timers.
 */
public final class NodeLoop extends Worker {
    /** The replica of one group, as the event loop uses it. All methods are called on the event loop. */
    public interface Member {
        /** Called when nodes were registered or have disappeared from the registered ones. */
        void nodesChanged();

        void connected(NodeId peer);

        /** Called when the voters' store has found that a connected node belongs to this cluster. */
        void admitted(NodeId peer);

        void disconnected(NodeId peer, String reason);

        void step(Event event);

        /** Has {@link #flush} called after all waiting tasks were run. */
        void touch();

        void tick();

        boolean isTicked();

        void ticked(boolean value);

        /** Returns whether the group is idle and needs no ticks until something happens (R21). */
        boolean rests();

        /** Returns whether the group needs rare ticks while it rests: for pledges (R32), or to notice a stall. */
        boolean renewsAtRest();

        /** Returns whether such a tick is due. It is asked every four heartbeats. */
        boolean isRenewalDue(long nowNanos);

        /** Proposes waiting commands, requests reads, and executes effects. Called after all waiting tasks were run. */
        void flush();

        /** Tells the node's heartbeats which heartbeats of this group they replace while it is idle. */
        void reportRest(Beats beats);

        /** Limits the bytes of entries that are kept in memory. */
        void keepInMemory(long bytes);

        boolean send(NodeId to, Message message);

        /** Stops immediately, regardless of what is in progress. */
        void end(String why);
    }

    /** Called on the event loop five times a second, or less often while the node has nothing to do. */
    public interface Observer {
        /**
         * Takes what the event loop has noticed since the last call.
         *
         * @param pausedNanos time by which ticks were late, without short delays
         * @param active whether any group is not idle
         */
        void observeLoop(long pausedNanos, boolean active);
    }

    /** Interval at which the {@link Observer} is called. */
    public static final long OBSERVE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A tick that is later than this shows a pause. Shorter delays are usual on a busy machine. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** R34: a slow node ticks rarely, and all groups at once, so that their messages share packets. */
    private static final long SLOW_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    /** Maximal interval between the ticks of an active replica, unless the node is slow. */
    public static final long TURN_NANOS = TickRotation.ROUNDS * TICK_NANOS;
    /** Bytes that each active group may keep in memory, regardless of the number of groups. */
    private static final long MIN_TAIL_BYTES = 64 << 10;

    /** The transport's thread reads no socket between turns that follow each other, so their number is limited. */
    private static final int MAX_BUSY_TURNS = 3;

    private final Function<GroupId, @Nullable Member> byGroup;
    /** Runs a task on the transport's thread; returns false if that is not possible. */
    private final Predicate<Runnable> sender;

    private final Runnable turn = this::turn;
    /** Whether a turn was asked for and has not ended. It looks for new tasks after it has cleared this. */
    private final AtomicBoolean hasTurn = new AtomicBoolean();
    /** Number of turns in a row that have left tasks. Used only in turns. */
    private int busyTurns;

    private final Beats beats;
    private final FailureDetector detector;
    /** Bytes of entries that all active groups together keep in memory. */
    private final long tailBytes;

    private final long lookNanos;
    private final long timeoutNanos;
    private final List<Member> replicas = new ArrayList<>();
    /** Replicas that are not idle. */
    private final List<Member> ticked = new ArrayList<>();

    /** Replicas that are touched at {@link #timedNanos}. */
    private final Set<Member> timed = new LinkedHashSet<>();

    private long timedNanos;

    /** Resting replicas that get a tick at {@link #renewalDueNanos}, all together, so that they share packets. */
    private final Set<Member> renewing = new LinkedHashSet<>();

    private final long renewalNanos;
    private long renewalDueNanos;

    private final TickRotation rotation = new TickRotation();

    private List<Member> touched = new ArrayList<>();
    private List<Member> flushing = new ArrayList<>();
    private long nowNanos = environment.nanoTime();
    private long round;
    private long nextTickNanos = nowNanos;
    private long lookedNanos = nowNanos;
    private volatile boolean silent;

    /** The applier, if it has a light task for which it was not woken. */
    private volatile @Nullable Worker helpedNext;

    private Observer observer = (paused, active) -> {};
    private long observedNanos = nowNanos;
    private long pausedNanos;

    public NodeLoop(
            Environment environment,
            String name,
            ProtocolOptions options,
            long failureCeilingNanos,
            Function<GroupId, @Nullable Member> byGroup,
            Predicate<Runnable> sender) {
        super(environment, name);
        this.byGroup = byGroup;
        this.sender = sender;
        tailBytes = options.tailBytes();
        detector = new FailureDetector(options.failureTimeoutNanos(), failureCeilingNanos);
        beats = new Beats(options.heartbeatNanos(), options.failureTimeoutNanos(), detector);
        renewalNanos = ReplicaStatus.RENEWAL_BEATS * options.heartbeatNanos();
        renewalDueNanos = nowNanos;
        // Each look sends the beats, and so wakes threads on all nodes. Five within a failure time-out are enough.
        long heartbeatNanos = options.heartbeatNanos();
        lookNanos = options.failureTimeoutNanos() >= 10 * heartbeatNanos ? 2 * heartbeatNanos : heartbeatNanos / 2;
        timeoutNanos = options.failureTimeoutNanos() / 2;
    }

    /** Returns the failure detector of all groups. Use it only on the event loop. */
    public FailureDetector detector() {
        return detector;
    }

    /** Sets the observer. Call it before the start. */
    public void observedBy(Observer value) {
        observer = value;
    }

    /**
     * Posts a {@linkplain Task#isLight light} task to the applier. If a thread helps the event loop, the
     * present or next turn runs it, unless the applier is at work. On the event loop. Returns false after the
     * applier's end.
     */
    public boolean postLight(Worker applier, Task task) {
        if (!isHelped()) {
            return applier.post(task);
        }
        boolean posted = applier.postQuietly(task);
        helpedNext = applier;
        return posted;
    }

    @Override
    protected void afterHelp() {
        if (helpedNext != null) {
            askForTurn();
        }
    }

    @Override
    protected void passOnTasks() {
        stepSoon();
    }

    /** Stops sending heartbeats, so that other nodes take over. Needs no memory. Any thread. */
    public void silence() {
        silent = true;
    }

    /** Runs the task on the event loop. After the end of the event loop, it is dropped. */
    public void run(Runnable task) {
        tryRun(task);
    }

    /**
     * Makes sure that tasks that were posted quietly are run soon. If another thread is running the event loop, that
     * thread runs them. Otherwise, a turn does. Any thread.
     */
    public void stepSoon() {
        if (hasTasks() && sleeps()) {
            askForTurn();
        }
    }

    /** Has a turn follow when all sockets are read. If the transport has no thread for it, the caller takes it now. */
    public void received() {
        if (claimTurn() && !sendTurn()) {
            turn();
        }
    }

    private void askForTurn() {
        if (claimTurn() && !sendTurn()) {
            hasTurn.set(false);
            wakeWorkers();
        }
    }

    private boolean claimTurn() {
        return !hasTurn.get() && hasTurn.compareAndSet(false, true);
    }

    private boolean sendTurn() {
        try {
            return sender.test(turn);
        } catch (RuntimeException | Error e) { // otherwise, no turn would ever follow
            hasTurn.set(false);
            wakeWorkers();
            throw e;
        }
    }

    private void turn() {
        int number = busyTurns + 1;
        try {
            help();
            Worker applier = takeApplier();
            if (applier != null && applier.sleeps()) {
                applier.helpIfLight();
            }
        } finally {
            busyTurns = hasWorkForTurn() ? number % MAX_BUSY_TURNS : 0;
            hasTurn.set(false);
        }
        if (!hasWorkForTurn()) {
            return;
        } else if (number < MAX_BUSY_TURNS) {
            askForTurn();
        } else {
            wakeWorkers();
        }
    }

    private boolean hasWorkForTurn() {
        return helpedNext != null || hasTasks() && sleeps();
    }

    private void wakeWorkers() {
        wakeForTasks();
        Worker applier = takeApplier();
        if (applier != null) {
            applier.wakeForTasks();
        }
    }

    private @Nullable Worker takeApplier() {
        Worker applier = helpedNext;
        if (applier != null) {
            helpedNext = null; // before its tasks are looked at, which so include those of a later call
        }
        return applier;
    }

    public void add(Member replica) {
        replicas.add(replica);
    }

    public void remove(Member replica) {
        replicas.remove(replica);
    }

    public List<Member> replicas() {
        return replicas;
    }

    /** Returns the time at which the clock was last read. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns a number that changes before the event loop takes further tasks. */
    public long round() {
        return round;
    }

    public void readClock() {
        nowNanos = environment.nanoTime();
    }

    public void touched(Member replica) {
        touched.add(replica);
    }

    /** Has the replica touched at this time or earlier. The event loop's own thread may be 1 ms late for it. */
    public void touchAt(Member replica, long atNanos) {
        if (timed.isEmpty() || atNanos - timedNanos < 0) {
            timedNanos = atNanos;
        }
        timed.add(replica);
    }

    /** Processes the heartbeat of another node for the groups that are idle on both. */
    public void beat(NodeId from, Message.Beat beat) {
        readClock();
        beats.received(from, beat, nowNanos);
    }

    /** Notes that a part of a long message has arrived. For idle replicas, the heartbeats take it into account. */
    public void receiving(NodeId from) {
        readClock();
        beats.receiving(from, nowNanos);
        Event.Receiving event = new Event.Receiving(from);
        List.copyOf(ticked).forEach(replica -> replica.step(event));
    }

    /** @see Beats#lastSignNanos */
    public long lastSignNanos(NodeId leader, long heardNanos) {
        return beats.lastSignNanos(leader, heardNanos);
    }

    /** Notes that a connection was established or lost. */
    public void connectionChanged(NodeId peer) {
        readClock();
        beats.disconnected(peer, nowNanos);
    }

    @Override
    public long afterBatch(boolean any) {
        readClock();
        if (nowNanos - lookedNanos >= lookNanos && !silent) {
            checkBeats();
        }
        if (nowNanos - nextTickNanos >= 0 && !silent) {
            observe();
            boolean isSlow = detector.ownGraceNanos(nowNanos) > 0;
            nextTickNanos = nowNanos + (isSlow ? SLOW_TICK_NANOS : TICK_NANOS);
            int due = isSlow ? ticked.size() : rotation.count(ticked.size());
            for (int left = due; left > 0 && !ticked.isEmpty(); left--) {
                tick(rotation.next(ticked.size()));
            }
        }
        if (!renewing.isEmpty() && nowNanos - renewalDueNanos >= 0 && !silent) {
            renew();
        }
        if (!timed.isEmpty() && nowNanos - timedNanos >= 0) {
            for (Member replica : timed) {
                replica.touch();
            }
            timed.clear();
        }
        List<Member> acting = touched;
        touched = flushing;
        flushing = acting;
        for (Member replica : acting) {
            replica.flush();
            replica.reportRest(beats);
            if (!replica.isTicked() && !replica.rests()) {
                replica.ticked(true);
                ticked.add(replica);
                replica.keepInMemory(tailShare());
            } else if (!replica.isTicked() && replica.renewsAtRest()) {
                renewing.add(replica);
            }
        }
        acting.clear();
        round++;
        if (!touched.isEmpty()) {
            return 0;
        } else if (silent) {
            return Long.MAX_VALUE; // no tick or heartbeat is due any longer
        } else if (!timed.isEmpty()) {
            return Math.max(0, Math.min(timedNanos - nowNanos, nextTickNanos - nowNanos));
        }
        return Math.max(0, ticked.isEmpty() ? restNanos() : nextTickNanos - nowNanos);
    }

    /** Returns for how long the loop may sleep while all groups rest. */
    private long restNanos() {
        long forBeats = beats.isIdle() ? Long.MAX_VALUE : lookedNanos + lookNanos - nowNanos;
        return renewing.isEmpty() ? forBeats : Math.min(forBeats, renewalDueNanos - nowNanos);
    }

    private void renew() {
        renewalDueNanos = nowNanos + renewalNanos;
        for (Iterator<Member> each = renewing.iterator(); each.hasNext(); ) {
            Member replica = each.next();
            if (replica.isTicked() || !replica.renewsAtRest()) {
                each.remove();
            } else if (replica.isRenewalDue(nowNanos)) {
                replica.tick();
            }
        }
    }

    private void observe() {
        long lateNanos = nowNanos - nextTickNanos;
        if (lateNanos > PAUSE_NANOS && !ticked.isEmpty()) {
            pausedNanos += lateNanos;
        }
        if (nowNanos - observedNanos >= OBSERVE_NANOS) {
            observedNanos = nowNanos;
            observer.observeLoop(pausedNanos, !ticked.isEmpty());
            pausedNanos = 0;
        }
    }

    private void tick(int number) {
        Member replica = ticked.get(number);
        if (replica.rests()) {
            replica.ticked(false);
            ticked.set(number, ticked.get(ticked.size() - 1)); // this one was ticked already, or is the removed one
            ticked.remove(ticked.size() - 1);
            replica.keepInMemory(0);
            replica.touch();
        } else {
            replica.keepInMemory(tailShare());
            replica.tick();
        }
    }

    private long tailShare() {
        return Math.max(MIN_TAIL_BYTES, tailBytes / ticked.size());
    }

    private void checkBeats() {
        if (nowNanos - lookedNanos > timeoutNanos && !beats.isIdle()) {
            beats.paused(nowNanos);
            detector.ranLate(nowNanos - lookedNanos - lookNanos, nowNanos);
        }
        lookedNanos = nowNanos;
        for (Beats.Wake wake : beats.wakes(nowNanos)) {
            Member replica = byGroup.apply(wake.group());
            if (replica != null) {
                replica.step(new Event.Unvouched(wake.peer(), wake.heardNanos()));
            }
        }
        for (Beats.Send send : beats.due(nowNanos)) {
            if (!send(send.to(), send.group(), send.beat())) {
                beats.unsent(send.to());
            }
        }
    }

    /**
     * Sends a heartbeat in the name of a replica that both nodes have, because the transport addresses groups, not
     * nodes.
     */
    private boolean send(NodeId to, GroupId group, Message.Beat beat) {
        Member replica = byGroup.apply(group);
        return replica != null && replica.send(to, beat);
    }

    @Override
    public boolean answersAfterFailure() {
        return true;
    }

    @Override
    public void ended() {
        for (Member replica : List.copyOf(replicas)) {
            replica.end("the node's loop has ended");
        }
    }
}
