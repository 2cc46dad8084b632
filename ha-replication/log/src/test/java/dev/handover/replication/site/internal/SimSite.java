package dev.handover.replication.site.internal;

import dev.handover.Configuration;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One simulated site: its nodes, and a configuration store that is slow, away, or loses answers. */
final class SimSite {
    final boolean second;
    final List<SimNode> nodes = new ArrayList<>();
    final Map<String, String> records = new HashMap<>();
    VersionedConfiguration stored;
    boolean isAway;

    private final SiteWorld world;

    SimSite(SiteWorld world, boolean second) {
        this.world = world;
        this.second = second;
    }

    /** Executes a request after a delay, and answers after another one. */
    <T> CompletableFuture<T> request(Supplier<T> operation) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        world.after(world.between(1, 6), () -> {
            if (isAway) {
                world.after(300, () -> answer.completeExceptionally(new IOException("away")));
            } else {
                T result = operation.get();
                world.after(world.between(1, 6), () -> answer.complete(result));
            }
        });
        return answer;
    }

    CompletableFuture<Optional<VersionedConfiguration>> read() {
        return request(() -> Optional.ofNullable(stored));
    }

    /** One of five proposals gets no answer. It is then stored at once, later, or never. */
    CompletableFuture<CasOutcome> compareAndSet(int version, Configuration next) {
        if (world.isCalm || world.random.nextInt(5) > 0) {
            return request(() -> apply(version, next)).exceptionally(failure -> new CasOutcome.InDoubt("away"));
        }
        if (world.random.nextBoolean()) {
            world.after(world.between(1, 900), () -> apply(version, next));
        }
        CompletableFuture<CasOutcome> answer = new CompletableFuture<>();
        world.after(world.between(5, 300), () -> answer.complete(new CasOutcome.InDoubt("no answer")));
        return answer;
    }

    CasOutcome apply(int version, Configuration next) {
        if (version != (stored == null ? ConfigurationStore.NOT_EXISTING : stored.version())) {
            return new CasOutcome.Conflict(stored);
        }
        VersionedConfiguration now = new VersionedConfiguration(next, version + 1);
        world.stored(stored == null ? null : stored.configuration(), next);
        stored = now;
        for (SimNode node : nodes) {
            int delay = world.random.nextInt(10) == 0 ? world.between(1, 1500) : world.between(1, 8);
            node.later(delay, () -> node.step(new Event.ConfigurationSeen(now)));
        }
        return new CasOutcome.Applied(now);
    }

    boolean leads() {
        return stored != null && !stored.configuration().followsOtherSite();
    }
}
