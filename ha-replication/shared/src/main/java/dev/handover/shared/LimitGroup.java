package dev.handover.shared;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.shared.LimitReporter.Mode;
import dev.handover.shared.LimitReporter.Share;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The replica of a shared state, as its rate limits see it. Any thread. */
final class LimitGroup implements BurstLedger.Group {
    /** How long the replica's status is used, because each permit needs it. */
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** How long reports wait for the feature level, which the first use of a burst or a key requests. */
    private static final long LEVEL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Environment environment;
    private final SharedClient calls;
    private final SharedMachine machine;
    private final Quota quota;
    private final CopyConfirmations confirmations;
    private volatile Share share;
    private volatile long lookedNanos;
    private volatile boolean writesThrough;
    /** When the feature level was first missing; 0 before. */
    private final AtomicLong levelWantedNanos = new AtomicLong();

    LimitGroup(SharedClient calls, SharedMachine machine, Quota quota, CopyConfirmations confirmations) {
        environment = calls.environment();
        this.calls = calls;
        this.machine = machine;
        this.quota = quota;
        this.confirmations = confirmations;
        share = new Share(Mode.UNKNOWN, 1, 0, environment.nanoTime());
    }

    @Override
    public long nanoTime() {
        return environment.nanoTime();
    }

    @Override
    public long timeMillis() {
        return machine.knowsTime() ? calls.log().timeMillis() : 0;
    }

    @Override
    public void after(long nanos, Runnable task) {
        environment.timers().after(nanos, TimeUnit.NANOSECONDS, task);
    }

    @Override
    public CompletableFuture<byte[]> send(Request.Use use) {
        return calls.send(use);
    }

    @Override
    public CompletableFuture<?> apply(BurstReport report) {
        return apply(calls, report);
    }

    /** Sends the report. The future completes when this replica has applied it, which can be after the answer. */
    static CompletableFuture<?> apply(SharedClient calls, BurstReport report) {
        return calls.send(new Request.UseBursts(report))
                .thenCompose(answer -> calls.session())
                .thenCompose(open -> open.read(() -> true));
    }

    @Override
    public boolean countsBursts() {
        if (calls.hasLevel()) {
            return true;
        }
        calls.wantLevel(LevelGate.LIMITS);
        long now = environment.nanoTime();
        levelWantedNanos.compareAndSet(0, now);
        return now - levelWantedNanos.get() < LEVEL_NANOS;
    }

    @Override
    public boolean writesThrough() {
        return writesThrough;
    }

    @Override
    public long freeBytes() {
        return quota.freeBytes();
    }

    @Override
    public long reserveBytes() {
        return quota.reserveBytes();
    }

    @Override
    public LimitTable limits() {
        return machine.content().limits();
    }

    @Override
    public boolean hasRoom() {
        return quota.hasRoomForLimit();
    }

    @Override
    public boolean keepsUnusedBuckets() {
        return environment != Environment.SYSTEM;
    }

    @Override
    public void startConfirmations() {
        confirmations.start();
    }

    @Override
    public boolean isConfirmed(long nanos) {
        return confirmations.isConfirmed(nanos);
    }

    @Override
    public Share share(long nanos) {
        Share known = share;
        if (known.mode() == Mode.UNKNOWN ? machine.wasReady() : nanos - lookedNanos > STATUS_NANOS) {
            lookedNanos = nanos;
            share = known = updateMembers(known, nanos);
        }
        return known;
    }

    private Share updateMembers(Share before, long nanos) {
        GroupStatus status = calls.log().status();
        Configuration configuration = status.configuration();
        if (configuration == null) {
            return before;
        }
        Host host = machine.host();
        writesThrough =
                host != null && host.isDisposable() && WriteThroughIds.appliesTo(configuration) && calls.hasLevel();
        NodeId self = status.self().node();
        TreeSet<NodeId> nodes = new TreeSet<>();
        nodes.add(self);
        if (host != null) {
            nodes.addAll(host.nodes());
        }
        Mode mode = Mode.FOLLOWING;
        if (!configuration.followsOtherSite()) {
            configuration.inSync().forEach(replica -> nodes.add(replica.node()));
            boolean refuses = configuration.inSync().size() < configuration.minInSync() || status.stalled() != null;
            mode = refuses ? Mode.REFUSING : Mode.REPORTING;
        }
        long since = mode == before.mode() || before.mode() == Mode.UNKNOWN ? before.sinceNanos() : nanos;
        return new Share(mode, nodes.size(), nodes.headSet(self).size(), since);
    }
}
