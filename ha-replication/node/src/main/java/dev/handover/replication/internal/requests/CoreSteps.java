package dev.handover.replication.internal.requests;

import dev.handover.Role;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.ProgressCounter;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.ReplicaProtocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes events, the time and the applied index to the protocol core, and collects its effects. On the event loop,
 * except where noted.
 */
public final class CoreSteps {
    private static final long MAX_UNTOLD_BYTES = 64 << 10;

    private final ReplicaProtocol core;
    private final NodeContext node;
    private final Environment environment;
    private final @Nullable HostedStateMachine hosted;
    private List<Effect> effects = List.of();
    private long tickedNanos;
    /** Time that was last passed to the core. */
    private long toldNanos;
    /** The event loop's round in which the clock was last read for the core. */
    private long toldRound = -1;

    /** Index up to which everything is applied. Written by the applier. */
    private volatile long appliedIndex;
    /**
     * Bytes that were applied since the event loop was last notified. They are limited to less than the core allows to
     * be unapplied, because it would otherwise wait for the notification.
     */
    private long untoldBytes;

    /**
     * Index of the entry that is being applied. Written by the applier. It shows that a batch of slow commands is still
     * making progress.
     */
    private final ProgressCounter workIndex = new ProgressCounter();

    private final long maxUntoldBytes;
    private int toldPauses;
    /** Applied index that was last passed to the core. On the event loop. */
    private long toldApplied;

    public CoreSteps(ReplicaProtocol core, NodeContext node, @Nullable HostedStateMachine hosted) {
        this.core = core;
        this.node = node;
        this.hosted = hosted;
        environment = node.environment();
        tickedNanos = environment.nanoTime() - NodeLoop.TURN_NANOS;
        toldNanos = tickedNanos;
        toldPauses = node.pauses().pauses(environment.nanoTime(), environment.currentTimeMillis());
        maxUntoldBytes = Math.min(MAX_UNTOLD_BYTES, node.options().protocol().maxUnappliedBytes() / 2);
    }

    public void step(Event event) {
        List<Effect> requested = core.step(event);
        if (effects.isEmpty()) {
            effects = requested;
        } else if (!requested.isEmpty()) {
            effects.addAll(requested);
        }
    }

    /** Passes the time and the applied index to the core, and then the event. */
    public void take(Event event) {
        if (event instanceof Event.Tick) {
            passAppliedIndex();
            if (workIndex.get() > toldApplied) {
                step(new Event.AppliesNow(workIndex.get()));
            }
        } else {
            takeApplied();
        }
        step(event);
    }

    /**
     * Steps the core with what was applied. The first call of each round passes the time, which is then later than the
     * arrival of all events of that round. With an older time, a leader could commit after its lease has ended (D1).
     */
    public void takeApplied() {
        if (toldRound != node.loop().round()) {
            passPresentTime();
        }
        passAppliedIndex();
    }

    /** Reads the clock, and passes the time to the core. */
    public void passPresentTime() {
        toldRound = node.loop().round();
        node.loop().readClock();
        passTime();
    }

    private void passAppliedIndex() {
        long index = appliedIndex;
        if (index != toldApplied) {
            toldApplied = index;
            step(new Event.Applied(index));
        }
    }

    /**
     * Passes commands or reads of callers to the core. The core's clock may be as old as its last event, which is hours
     * in an idle group, so it gets the present time first (R19, R21).
     */
    public void ask(Event request) {
        if (node.loop().nowNanos() != toldNanos) {
            passTime();
        }
        step(request);
    }

    /** Passes a request for the feature level of shared state to the core, after the present time. */
    public void requestLevel() {
        passPresentTime();
        step(new Event.RequestFeatureLevel());
    }

    /** Passes the time that the event loop has last read to the core, as a tick if the last tick was long ago. */
    private void passTime() {
        noticePause();
        toldNanos = node.loop().nowNanos();
        if (toldNanos - tickedNanos < NodeLoop.TURN_NANOS) {
            step(new Event.Clock(toldNanos, timeMillis()));
        } else {
            step(tickNow());
        }
    }

    /** Passes the present time without a tick, which a resting replica does not need (R21). */
    public void passTimeAtRest() {
        node.loop().readClock();
        noticePause();
        toldNanos = node.loop().nowNanos();
        step(new Event.Clock(toldNanos, timeMillis()));
    }

    /** R25: reports a pause of the process before the core relies on what it knew before it. */
    private void noticePause() {
        int pauses = node.pauses().pauses(node.loop().nowNanos(), environment.currentTimeMillis());
        if (pauses != toldPauses) {
            toldPauses = pauses;
            step(new Event.StoodStill());
        }
    }

    public Event.Tick tickNow() {
        noticePause();
        tickedNanos = node.loop().nowNanos();
        toldNanos = tickedNanos;
        return new Event.Tick(tickedNanos, timeMillis());
    }

    /** Returns the time for new entries. */
    public long timeMillis() {
        long wallMillis = node.wallClockMillis();
        return hosted == null
                ? wallMillis
                : hosted.stampMillis(
                        wallMillis,
                        core.status().role() == Role.LEADER && core.status().lastIndex() == appliedIndex);
    }

    /** Has a leader send its commit index soon, if the callers on its followers use their own copies. */
    public void announceCommit() {
        if (hosted != null) {
            step(new Event.AnnounceCommit());
        }
    }

    /** Returns whether the core has requested nothing but messages. */
    public boolean onlySends() {
        for (Effect effect : effects) {
            if (!(effect instanceof Effect.Send)) {
                return false;
            }
        }
        return true;
    }

    public boolean hasEffects() {
        return !effects.isEmpty();
    }

    /** Returns the effects that the core has requested since the last call. */
    public List<Effect> takeEffects() {
        List<Effect> now = effects;
        effects = List.of();
        return now;
    }

    /** Returns the index up to which everything is applied. Any thread. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Records how far the applier has come, and how many more bytes it has applied. Returns whether the core should be
     * notified soon. Runs on the applier thread.
     */
    public boolean applied(long index, long bytes, boolean isAwaited) {
        untoldBytes += bytes;
        appliedIndex = index;
        if (!isAwaited && untoldBytes < maxUntoldBytes) {
            return false;
        }
        untoldBytes = 0;
        return true;
    }

    /** Records that the applier begins with this entry. Runs on the applier thread. */
    public void appliesNow(long index) {
        workIndex.set(index);
    }
}
