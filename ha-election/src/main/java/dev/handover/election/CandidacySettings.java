package dev.handover.election;

import dev.handover.election.zookeeper.ZooKeeperAccess;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** How one candidate takes part in an election; {@link LeaderElection.Builder} says what the settings mean. */
record CandidacySettings(
        String name,
        int priority,
        String zone,
        @Nullable LongSupplier epochFloor,
        Duration turn,
        Duration taskTimeout,
        Duration operationTimeout,
        ZooKeeperAccess access,
        @Nullable LivenessPort liveness,
        @Nullable Supplier<SSLContext> livenessTls,
        @Nullable LeaderChanges changes,
        boolean observes,
        @Nullable String namespace) {}
