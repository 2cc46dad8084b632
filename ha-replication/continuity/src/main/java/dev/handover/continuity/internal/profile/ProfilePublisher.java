package dev.handover.continuity.internal.profile;

import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.continuity.internal.risk.VersionRisks;
import dev.handover.continuity.internal.support.CoalescingTimer;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the profile of a node up to date in the configuration store, and reads those of the others when they are asked
 * for. Without changes and questions, it writes and reads once an hour. Any thread.
 */
public final class ProfilePublisher implements ProfileSource, AutoCloseable {
    private static final Logger LOG = Loggers.of(ProfilePublisher.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = 2 * SECOND_NANOS;
    private static final long CHECK_NANOS = 10 * SECOND_NANOS;
    private static final long TIMEOUT_SECONDS = 5;

    private final Environment environment;
    private final NodeId self;
    private final Contributions contributions;
    private final CoalescingTimer tick;

    // Guarded by this:
    /** The look that was asked for and has not begun. */
    private @Nullable CompletableFuture<@Nullable Void> nextLook;
    /** Whether a look is under way. A lock would not do, because the application's suppliers may wait. */
    private boolean looking;
    /** The profile of an earlier process, until the next look continues from it. */
    private @Nullable Profile formerProfile;

    private volatile @Nullable Started started;
    private volatile @Nullable Profile own;
    private volatile boolean changed = true;
    private volatile long lookedNanos;
    private volatile String unusable = "the node is starting";

    private record Started(ProfileHost host, ProfileCollector maker, ProfileRecord record, ClusterView view) {}

    public ProfilePublisher(Environment environment, NodeId self) {
        this.environment = environment;
        this.self = self;
        tick = new CoalescingTimer(environment, this::tick);
        contributions = new Contributions(self);
    }

    /** Postpones the first profile until the future is complete, unless {@link #facts} asks for it. */
    public void notBefore(CompletableFuture<?> future) {
        tick.notBefore(future);
    }

    /** Begins to publish. The first profile is made a second later, when the node has usually joined its groups. */
    public void start(ProfileHost host, RecordStore records) {
        ProfileCollector maker = new ProfileCollector(Platform.of(environment), host, contributions);
        ClusterView view = new ClusterView(environment, host, () -> own);
        ProfileRecord record = new ProfileRecord(self, records, former -> {
            view.continueFrom(former);
            synchronized (this) {
                formerProfile = former;
            }
        });
        contributions.expiring(host);
        contributions.part(VersionRisks.SINCE, view::mixedSince);
        started = new Started(host, maker, record, view);
        record.read();
        tick.schedule(SECOND_NANOS);
    }

    /** Switches the profiles off, for the given reason. */
    public void off(String reason) {
        unusable = reason;
    }

    @Override
    public Contributions contributions() {
        return contributions;
    }

    @Override
    public void changed() {
        changed = true;
        if (started != null) {
            tick.schedule(SECOND_NANOS);
        }
    }

    private void tick() {
        Started now = started;
        if (now == null) {
            return;
        }
        long untilLook = CHECK_NANOS - (environment.nanoTime() - lookedNanos);
        if (changed || untilLook <= 0) {
            changed = false;
            lookedNanos = environment.nanoTime();
            tick.schedule(CHECK_NANOS);
            schedulePublication(now);
            now.view().readHourly();
        } else {
            tick.schedule(untilLook);
            publish(now); // the last write may have failed
        }
    }

    /** Looks on another thread. Callers share a look that has not begun, so that one thread waits for a supplier. */
    private CompletableFuture<?> schedulePublication(Started now) {
        CompletableFuture<@Nullable Void> looked;
        synchronized (this) {
            looked = nextLook == null ? new CompletableFuture<>() : nextLook;
            nextLook = looked;
        }
        beginLook(now);
        return looked;
    }

    /** Begins the look that was asked for, unless another one is under way. */
    private synchronized void beginLook(Started now) {
        CompletableFuture<@Nullable Void> looked = nextLook;
        if (looked != null && !looking) {
            environment.timers().execute(() -> publishIfChanged(now, looked));
            looking = true;
        }
    }

    private void publishIfChanged(Started now, CompletableFuture<@Nullable Void> looked) {
        Profile former;
        synchronized (this) {
            nextLook = null;
            former = formerProfile;
            formerProfile = null;
        }
        try {
            if (former != null) {
                now.maker().continueFrom(former);
            }
            own = now.maker().make();
            publish(now);
            looked.complete(null);
        } catch (RuntimeException e) {
            LOG.warn("[{}] cannot make its profile", self, e);
            looked.completeExceptionally(e);
        } finally {
            synchronized (this) {
                looking = false;
            }
            beginLook(now);
        }
    }

    private void publish(Started now) {
        Profile profile = own;
        boolean isStored = profile != null
                && started != null
                && now.host().isRegistered()
                && now.record().offer(profile);
        if (!isStored) {
            tick.schedule(RETRY_NANOS);
        }
    }

    @Override
    public ClusterFacts facts() {
        Started now = started;
        if (now == null) {
            throw new IllegalStateException("[" + self + "] there are no profiles: " + unusable);
        }
        CompletableFuture<?> read = now.view().read();
        CompletableFuture<?> looked = schedulePublication(now);
        try {
            environment.get(CompletableFuture.allOf(read, looked), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            if (!read.isDone()) {
                now.view().failed("no answer within " + TIMEOUT_SECONDS + " s");
            } else {
                LOG.warn("[{}] its profile is out of date: a supplier or the disk has not answered in time", self);
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("[" + self + "] cannot make its profile: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("[" + self + "] interrupted while the profiles were read", e);
        }
        return now.view().present();
    }

    @Override
    public Optional<ClusterFacts> knownFacts() {
        Started now = started;
        return now == null ? Optional.empty() : now.view().known();
    }

    @Override
    public boolean isOn() {
        return started != null;
    }

    @Override
    public boolean isCurrent() {
        Started now = started;
        return now != null && now.view().isCurrent();
    }

    @Override
    public void close() {
        if (started != null) {
            unusable = "the node is closed";
            started = null;
        }
        tick.close();
    }
}
