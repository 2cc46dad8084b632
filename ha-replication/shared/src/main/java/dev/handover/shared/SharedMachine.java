package dev.handover.shared;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.shared.LockTable.Claim;
import dev.handover.shared.LockTable.LockState;
import dev.handover.shared.LockTable.Moment;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.internal.adapters.RoomRefusals;
import dev.handover.shared.internal.inspection.Inspector;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Applies requests. The state can be read on any thread. */
final class SharedMachine implements StateMachine, HostedStateMachine, OwnCopy.Keys, RoomRefusals.Holder {
    /** A rate limit whose permits are used up for a shorter time does not keep the log's time from being corrected. */
    private static final long SHORT_DEBT_MILLIS = 2000;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final MapListeners mapListeners = new MapListeners();
    private final Eviction eviction = new Eviction();
    private final SteadyClock clock = new SteadyClock();
    private final RoomRefusals refusals = new RoomRefusals(this::environment);
    private final CompletableFuture<Boolean> levelUsed = new CompletableFuture<>();
    private final Consumer<SharedMachine> onAttach;
    private volatile Environment environment;
    private volatile SharedContent content;
    private volatile long lastIndex;
    private volatile long appliedNanos;
    private volatile boolean wasRestored;
    /** The log time until which the permits of some rate limit are used up. */
    private volatile long usedUpMillis;

    private volatile @Nullable Host host;
    private volatile boolean wasReady;
    private volatile @Nullable Front front;
    private volatile boolean detached;
    private volatile Map<NodeId, Long> roomsOfOtherSite = Map.of();
    private volatile Consumer<BurstReport> beforeBursts = report -> {};

    /** What the application uses on the log with which this was joined last. */
    interface Front {
        CompletableFuture<?> finish(Duration timeout);

        void end();

        Quota quota();

        /** Removes an entry for an operator, and completes with whether it existed. Null stands for all entries. */
        CompletableFuture<Boolean> remove(String map, @Nullable String key);
    }

    /** Creates a state machine for tests, which does nothing when it is attached. */
    SharedMachine() {
        this(Environment.SYSTEM, machine -> {});
    }

    /**
     * @param environment used until {@link #runIn} replaces it
     * @param onAttach called when a node has joined a group with this state machine
     */
    SharedMachine(Environment environment, Consumer<SharedMachine> onAttach) {
        this.environment = environment;
        this.onAttach = onAttach;
        content = SharedContent.empty(KeyHash.of(environment));
    }

    Environment environment() {
        return environment;
    }

    @Override
    public RoomRefusals refusals() {
        return refusals;
    }

    /** Returns the newest state of this replica. */
    SharedContent content() {
        return content;
    }

    /** Returns the index of the last command in {@link #content}, or a lower one. */
    long lastIndex() {
        return lastIndex;
    }

    /** Returns when the last command or snapshot was applied, by the monotonic clock. */
    long appliedNanos() {
        return appliedNanos;
    }

    /** Calls the listener after each change, on the node's own thread, so it must return at once. */
    void listen(Runnable listener) {
        listeners.add(listener);
    }

    void unlisten(Runnable listener) {
        listeners.remove(listener);
    }

    /** Sets the one listener that gets each report before it is applied, on the node's own thread. */
    void beforeBursts(Consumer<BurstReport> listener) {
        beforeBursts = listener;
    }

    /** Returns a future that completes, on the node's own thread, with the first request that needs the level. */
    CompletableFuture<?> levelUsed() {
        return levelUsed;
    }

    MapListeners mapListeners() {
        return mapListeners;
    }

    /** Returns whether caches still exceed their room, because a command evicts a limited number of entries. */
    boolean evictionIsBehind() {
        return eviction.isBehind();
    }

    private void become(SharedContent next) {
        SharedContent before = content;
        if (next != before) {
            content = next;
            runListeners();
            mapListeners.changed(before.maps(), next.maps());
        }
    }

    // ---- the node

    /** Returns the replica; null before the group is joined, or if a wrapper hides this state machine from the node. */
    @Nullable
    Host host() {
        return host;
    }

    @Nullable
    Front front() {
        return front;
    }

    void front(Front next) {
        front = next;
        if (detached) {
            next.end();
        }
    }

    @Override
    public void runIn(Environment next) {
        if (next != environment) {
            environment = next;
            if (lastIndex == 0 && !wasRestored) { // entries keep the hash function with which they were added
                content = SharedContent.empty(KeyHash.of(next));
            }
        }
    }

    @Override
    public void attach(Host replica) {
        host = replica;
        detached = false;
        mapListeners.begin();
        onAttach.accept(this);
    }

    @Override
    public CompletableFuture<?> finish(Duration timeout) {
        Front present = front;
        return present == null ? CompletableFuture.completedFuture(true) : present.finish(timeout);
    }

    @Override
    public void detach() {
        detached = true;
        Front present = front;
        if (present != null) {
            present.end();
        }
        mapListeners.end();
    }

    /** Notes that this copy has everything that was committed a moment ago. */
    void ready() {
        wasReady = true;
        clock.expectPresent();
    }

    /** Returns whether this copy has been up to date at some time. */
    boolean wasReady() {
        return wasReady;
    }

    @Override
    public CompletableFuture<String> inspect(String question, int maxChars, LongSupplier wallMillis) {
        Host replica = host;
        ReplicatedLog log = replica == null ? null : replica.log(ReplicatedLog.class);
        Inspector inspector = new Inspector(question, maxChars);
        if (inspector.removes()) {
            Front present = front;
            return present == null || !wasReady
                    ? CompletableFuture.failedFuture(new IllegalStateException(
                            "this node is not in sync yet; try again, or name another one with --node"))
                    : inspector.remove(content, present::remove);
        }
        return inspector.answer(environment, log, this::content, () -> timeMillis(wallMillis.getAsLong()));
    }

    @Override
    public long room() {
        Front present = front;
        return present == null ? Long.MAX_VALUE : present.quota().announcement().bytes();
    }

    @Override
    public void checkRoomFor(long snapshotBytes) {
        Front present = front;
        if (present != null) {
            present.quota().checkRoomFor(snapshotBytes);
        }
    }

    Map<NodeId, Long> roomsOfOtherSite() {
        return roomsOfOtherSite;
    }

    @Override
    public void roomsOfOtherSite(Map<NodeId, Long> rooms) {
        if (!rooms.equals(roomsOfOtherSite)) {
            roomsOfOtherSite = rooms;
            Front present = front;
            if (present != null) {
                environment.timers().execute(present.quota()::budgetChanged);
            }
        }
    }

    // ---- time

    /** Returns whether the log's time is measured, and not guessed from the wall clock. */
    boolean knowsTime() {
        return clock.isCalibrated();
    }

    /** Returns whether a command of this instance should check its estimate of the log's time. */
    boolean doubtsTime() {
        return clock.isInDoubt();
    }

    void timeCheckEnded() {
        clock.checkEnded();
    }

    /** Notes that a command was applied which this instance has submitted this long ago. */
    void ownCommandApplied(long nanos) {
        clock.limitLag(nanos);
    }

    @Override
    public long timeMillis(long wallMillis) {
        return clock.read(wallMillis, environment.nanoTime());
    }

    @Override
    public long stampMillis(long wallMillis, boolean settled) {
        long nanos = environment.nanoTime();
        if (settled && !hasDeadlines(clock.estimate(nanos))) {
            clock.set(wallMillis, nanos);
        }
        return clock.stamp(wallMillis, nanos);
    }

    @Override
    public void leaderTime(long millis, long ageNanos) {
        clock.leaderHad(millis, environment.nanoTime(), ageNanos);
    }

    @Override
    public void storeTime(long millis, long ageNanos) {
        clock.storeHad(millis, environment.nanoTime(), ageNanos);
    }

    @Override
    public void skipTo(long millis) {
        clock.skipTo(millis, environment.nanoTime());
    }

    /** Returns whether a jump of the log's time would end something too early. */
    private boolean hasDeadlines(long millis) {
        return content.maps().dueMillis() != Trie.Timed.NEVER || usedUpMillis > millis + SHORT_DEBT_MILLIS;
    }

    private void noteDebt(LimitTable limits, LimitTable.@Nullable LimitState limit) {
        if (limit != null) {
            noteDebt(limits, limit.usedUpNanos());
        }
    }

    private void noteDebt(LimitTable limits, long usedUpNanos) {
        long debtMillis = TimeUnit.NANOSECONDS.toMillis(usedUpNanos - limits.nanos());
        usedUpMillis = Math.max(usedUpMillis, limits.millis() + debtMillis);
    }

    // ---- commands

    @Override
    public void keysOf(byte[] command, int offset, int length, IntConsumer changed) {
        CommandKeys.ofCommand(command, offset, length, changed);
    }

    @Override
    public byte[] apply(Command command) {
        appliedNanos = environment.nanoTime();
        clock.observe(command.timestampMillis(), appliedNanos, hasDeadlines(command.timestampMillis()));
        SharedContent before = content;
        Request request = Request.of(command.payload());
        if (request.needsLevel() && !levelUsed.isDone()) {
            levelUsed.complete(true);
        }
        List<Request.CacheSize> sizes = List.of();
        if (request instanceof Request.Cached cached) {
            sizes = cached.sizes();
            request = cached.change();
        }
        byte[] answer = apply(before, request, command);
        become(eviction.evict(before, content, sizes, command.index(), command.timestampMillis()));
        lastIndex = command.index();
        return answer;
    }

    private byte[] apply(SharedContent now, Request request, Command command) {
        if (request instanceof Request.Set set) {
            long millis = command.timestampMillis();
            return apply(now.expired(set.map(), set.key(), millis), set, command.index(), millis);
        } else if (request instanceof Request.Add add) {
            SharedContent next = now.added(add.counter(), add.delta());
            become(next);
            return Answers.number(next.counter(add.counter()));
        } else if (request instanceof Request.Atomic atomic) {
            BatchOutcome outcome = BatchOutcome.of(atomic.batch(), now, command.index(), command.timestampMillis());
            become(outcome.content());
            return outcome.answer();
        } else if (request instanceof Request.Reset reset) {
            become(now.withCounter(reset.counter(), reset.value()));
            return Answers.number(now.counter(reset.counter()));
        } else if (request instanceof Request.Room room) {
            become(now.withRoom(room.node(), room.bytes()));
            return Answers.number(0);
        } else if (request instanceof Request.Sharers sharers) {
            become(now.withSharers(sharers.node(), sharers.states()));
            return Answers.number(0);
        } else if (request instanceof Request.Expire expire) {
            SharedContent next = now;
            for (Request.Key key : expire.keys()) {
                next = next.expired(key.map(), key.key(), command.timestampMillis());
            }
            become(next);
            return Answers.number(next == now ? 0 : 1);
        }
        if (request instanceof Request.Use use) {
            become(now.withLimits(now.limits().used(use, command.timestampMillis())));
            LimitTable limits = content.limits();
            use.limits().forEach(used -> noteDebt(limits, limits.all().get(used.name())));
            return Answers.limits(limits, use.limits());
        } else if (request instanceof Request.UseBursts use) {
            apply(now, use.report(), command.timestampMillis());
            return Answers.number(0);
        }
        return Answers.number(applyToLocks(now, request, command));
    }

    private void apply(SharedContent now, BurstReport report, long millis) {
        beforeBursts.accept(report);
        LimitTable limits = now.limits().used(report, millis);
        for (BurstReport.Part part : report.parts()) {
            for (BurstReport.Charge charge : part.charges()) {
                KeyedLimits.Debt debt = limits.debt(part.name(), charge.key());
                noteDebt(limits, debt == null ? 0 : debt.usedUpNanos());
            }
        }
        become(now.withLimits(limits));
    }

    /** Sets or removes an entry, which is not in {@code now} if it had expired. */
    private byte[] apply(SharedContent now, Request.Set set, long index, long millis) {
        Entry before = now.map(set.map()).get(set.key());
        boolean fits =
                switch (set.condition()) {
                    case NONE -> true;
                    case ABSENT -> before == null;
                    case VERSION -> before != null && before.version() == set.version();
                };
        if (!fits) {
            become(now);
            return Answers.conflict(before);
        }
        byte[] value = set.value();
        if (value != null && !Caches.isCache(set.map())) {
            long more = SharedContent.size(set.key(), value)
                    - SharedContent.size(set.key(), before == null ? null : before.value());
            if (more > 0 && now.bytes() + more > now.limit()) {
                become(now);
                return Answers.full(now.limit());
            }
        }
        if (value != null || before != null) {
            Entry entry = value == null ? null : new Entry(value, index, due(set, before, millis));
            become(now.with(set.map(), set.key(), entry));
        } else {
            become(now);
        }
        return Answers.stored(before != null);
    }

    private static long due(Request.Set set, @Nullable Entry before, long millis) {
        if (set.condition() == Request.Condition.VERSION && before != null) {
            return before.dueMillis();
        }
        return Entry.due(millis, set.liveMillis());
    }

    /** Returns the token of the lock after a request for one; otherwise 0. */
    private long applyToLocks(SharedContent now, Request request, Command command) {
        Moment moment = Moment.of(command);
        if (request instanceof Request.Lock lock) {
            Claim claim = new Claim(lock.process(), lock.request());
            become(now.withLocks(now.lockTable().claim(lock.name(), claim, lock.node(), lock.queued(), moment)));
            LockState state = content.locks().get(lock.name());
            return state != null && state.holder().equals(claim) ? state.token() : 0;
        } else if (request instanceof Request.Unlock unlock) {
            become(now.withLocks(
                    now.lockTable().release(unlock.name(), new Claim(unlock.process(), unlock.request()), moment)));
        } else if (request instanceof Request.Alive alive) {
            become(now.withLocks(now.lockTable().alive(alive.process(), command.index())));
        } else if (request instanceof Request.Gone gone) {
            become(now.withLocks(now.lockTable().gone(gone.process(), gone.seen(), moment)));
        }
        return 0;
    }

    @Override
    public void onLeader(long epoch) {
        clock.lead(environment.nanoTime());
        runListeners(); // the leader has more to do
    }

    private void runListeners() {
        for (Runnable listener : listeners) {
            listener.run();
        }
    }

    @Override
    public void onFollower(long epoch) {
        clock.follow();
    }

    @Override
    public StateSnapshot snapshot() {
        SharedContent frozen = content;
        return (StateSnapshot.Handle) out -> ContentCodec.write(frozen, out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        SharedContent restored = ContentCodec.read(new DataInputStream(new BufferedInputStream(in)), content.cleared());
        appliedNanos = environment.nanoTime();
        wasRestored = true;
        restored.limits().all().forEach((name, limit) -> noteDebt(restored.limits(), limit));
        noteDebt(restored.limits(), restored.limits().keyed().usedUpNanos());
        eviction.restore(restored);
        become(restored);
    }
}
