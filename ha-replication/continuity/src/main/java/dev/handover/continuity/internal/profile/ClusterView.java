package dev.handover.continuity.internal.profile;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.continuity.internal.risk.VersionRisks;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a node knows of its cluster: its own state, and what it has last read from the store. Any thread. */
final class ClusterView {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Added to that for each configuration that had to be read, so that large clusters ask less often. */
    private static final long NANOS_PER_GROUP = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final Environment environment;
    private final ProfileHost host;
    private final Supplier<@Nullable Profile> own;
    // Guarded by this:
    private ClusterFacts.@Nullable Stored stored;
    private String problem = "";
    private int reading;
    private long begunReads;
    private long newestRead;
    private long readNanos;
    private long hourMillis;
    private @Nullable ClusterFacts last;
    private long lastNanos;
    private String mixedSince = "";

    /** @param own returns the present profile of this node; null before the first */
    ClusterView(Environment environment, ProfileHost host, Supplier<@Nullable Profile> own) {
        this.environment = environment;
        this.host = host;
        this.own = own;
        hourMillis = host.clockMillis();
    }

    synchronized void continueFrom(Profile former) {
        if (host.clockMillis() - former.written().toEpochMilli() < 2 * HOUR_MILLIS) { // a restart, not a long stop
            mixedSince = former.part(VersionRisks.SINCE).orElse(mixedSince);
        }
    }

    /** Returns since when this node has seen different versions at every read; empty if it did not at the last. */
    synchronized String mixedSince() {
        return mixedSince;
    }

    /** Reads the store if an hour has passed, to notice mixed versions and to delete old profiles. */
    void readHourly() {
        synchronized (this) {
            if (Math.abs(host.clockMillis() - hourMillis) < HOUR_MILLIS) {
                return;
            }
            hourMillis = host.clockMillis();
        }
        read().thenAccept(facts -> {
            if (facts.storeProblem().isEmpty() && facts.clocks().problem() == null) {
                ClusterReader.tidy(host.store().records(), facts);
            }
        });
    }

    /** Reads the store. The future does not fail: the facts say if the store has not answered. */
    CompletableFuture<ClusterFacts> read() {
        long number;
        synchronized (this) {
            reading++;
            number = ++begunReads;
        }
        return CompletableFuture.supplyAsync(() -> host.configurations().keySet(), environment.timers())
                .thenCompose(known -> ClusterReader.read(environment, host.store(), host.members(), known))
                .handleAsync((found, failure) -> done(number, found, failure), environment.timers());
    }

    private synchronized ClusterFacts done(
            long number, ClusterFacts.@Nullable Stored found, @Nullable Throwable failure) {
        reading--;
        readNanos = environment.nanoTime();
        if (number > newestRead) {
            newestRead = number;
            if (found != null) {
                stored = found;
                problem = "";
            } else {
                failed(failure == null ? "no answer" : IoErrors.reason(failure));
            }
        }
        ClusterFacts facts = present();
        if (found != null) {
            mixedSince = !VersionRisks.areMixed(facts)
                    ? ""
                    : mixedSince.isEmpty() ? facts.now().toString() : mixedSince;
        }
        return facts;
    }

    /** Notes that the store has not answered. */
    synchronized void failed(String why) {
        problem = why;
        stored = stored == null ? ClusterFacts.Stored.NONE : stored;
    }

    /** Returns the facts as of the last read, and begins another one if that is old; empty before the first. */
    synchronized Optional<ClusterFacts> known() {
        long now = environment.nanoTime();
        if (reading == 0
                && (stored == null
                        || now - readNanos
                                > FRESH_NANOS
                                        + NANOS_PER_GROUP
                                                * stored.configurations().size())) {
            read();
        }
        if (stored == null) {
            return Optional.empty();
        }
        return Optional.of(last != null && now - lastNanos < REUSE_NANOS ? last : present());
    }

    /** Returns whether the last read has ended within two of the intervals at which {@link #known} reads. */
    synchronized boolean isCurrent() {
        return stored != null
                && environment.nanoTime() - readNanos
                        <= 2
                                * (FRESH_NANOS
                                        + NANOS_PER_GROUP
                                                * stored.configurations().size());
    }

    /** Returns what was read last, with the present state of this node. */
    synchronized ClusterFacts present() {
        Profile profile = own.get();
        ClusterFacts.Stored read = stored == null ? ClusterFacts.Stored.NONE : stored;
        Map<NodeId, Profile> profiles = new TreeMap<>(read.profiles());
        if (profile != null) {
            profiles.put(profile.node(), profile);
        }
        Map<GroupId, Configuration> configurations = new TreeMap<>(read.configurations());
        configurations.putAll(host.configurations());
        ClusterFacts facts = ClusterFacts.of(
                Instant.ofEpochMilli(host.clockMillis()),
                host.members(),
                new ClusterFacts.Stored(profiles, configurations, read.servers(), read.clocks()),
                host.store().voterStatus().orElse(null),
                host.setup().adminOptions(),
                problem);
        last = facts;
        lastNanos = environment.nanoTime();
        return facts;
    }
}
