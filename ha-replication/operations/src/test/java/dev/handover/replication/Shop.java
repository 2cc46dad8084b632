package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.continuity.Incident;
import dev.handover.jobs.Jobs;
import dev.handover.ops.OpsVerdict;
import dev.handover.replication.internal.Probe;
import dev.handover.takeover.bluegreen.BlueGreen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Simulated instances with the group {@code orders}, a job and optional colours, and the calls of their users. */
final class Shop implements AutoCloseable {
    static final GroupId ORDERS = GroupId.of("orders");

    final WatchedCluster cluster;
    final Map<String, BlueGreen> colours = new TreeMap<>();

    /** Whether a caller writes every second. */
    boolean hasTraffic;

    private long runs;

    /** Creates disposable instances on a database, unless the caller changes the cluster. */
    Shop(long seed) {
        cluster = new WatchedCluster(seed);
        cluster.voters = null;
        cluster.disposable = true;
    }

    /** @param colour null for none */
    void start(String name, String colour) {
        cluster.start(name);
        if (colour != null) {
            BlueGreen service = BlueGreen.builder(node(name), "shop")
                    .colour(colour)
                    .version(colour.equals("blue") ? "1" : "2")
                    .start();
            colours.put(name, service);
            cluster.model(name).blueGreen(service);
        }
        Jobs.recurring(node(name), "billing").fixedDelay(Duration.ofSeconds(1)).execute(run -> runs++);
    }

    /** Stops an instance in order. */
    void stop(String name) {
        if (colours.containsKey(name)) {
            colours.get(name).close();
        }
        node(name).close();
        kill(name);
    }

    void kill(String name) {
        cluster.kill(name);
        colours.remove(name);
    }

    List<String> names() {
        return List.copyOf(cluster.running.keySet());
    }

    HaNode node(String name) {
        return cluster.running.get(name).node();
    }

    OpsVerdict verdict(String name) {
        return cluster.verdict(name);
    }

    /** Lets time pass with all pages open. */
    void watch(int seconds) {
        for (int second = 0; second < seconds; second++) {
            names().forEach(cluster::verdict);
            if (hasTraffic) {
                names().stream().limit(1).forEach(this::write);
            }
            cluster.simulator.sleep(Duration.ofSeconds(1));
        }
    }

    /** Returns whether the condition comes true within this time. */
    boolean within(int seconds, BooleanSupplier condition) {
        for (int second = 0; second < seconds && !condition.getAsBoolean(); second++) {
            watch(1);
        }
        return condition.getAsBoolean();
    }

    /** Begins a write through this instance, and returns whether it has succeeded so far. */
    BooleanSupplier write(String name) {
        return success(node(name).log(ORDERS).orElseThrow().submit(new byte[1]));
    }

    BooleanSupplier read(String name) {
        return success(node(name).log(ORDERS).orElseThrow().read(Consistency.LINEARIZABLE, Probe.SERVED));
    }

    BooleanSupplier nextRun() {
        long before = runs;
        return () -> runs > before;
    }

    boolean takesTraffic() {
        return colours.values().stream().anyMatch(BlueGreen::takesTraffic);
    }

    List<Incident> openIncidents(String name) {
        return node(name).continuity().knownIncidents().stream()
                .filter(Incident::isOpen)
                .toList();
    }

    private static BooleanSupplier success(CompletableFuture<?> call) {
        return () -> call.isDone() && !call.isCompletedExceptionally();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
