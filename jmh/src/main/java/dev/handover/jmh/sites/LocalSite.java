package dev.handover.jmh.sites;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.examples.harness.LocalSecret;
import dev.handover.jmh.process.Directories;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.admin.AdminRefusedException;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** A site in this JVM. Its nodes are their own voters. */
final class LocalSite implements Site {
    private static final GroupId GROUP = GroupId.of("numbers");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private record Replica(HaNode node, ReplicatedLog log, Numbers numbers) {}

    private final Place place;
    private final Path directory;
    private final Load load;
    private @Nullable AdminClient admin;
    private volatile List<Replica> replicas = List.of();
    private long cpuNanos;
    private long sampledNanos = System.nanoTime();

    LocalSite(Place place, Path directory) {
        this.place = place;
        this.directory = directory;
        load = new Load(place.firstNumber(), () -> leader().map(Replica::log));
    }

    /** Starts the client, which ends with the JVM. */
    void startClient() {
        Thread thread = new Thread(load, "load");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void start() throws IOException {
        List<HaNode> nodes = new ArrayList<>();
        for (Map.Entry<NodeId, InetSocketAddress> node : place.nodes().entrySet()) {
            HaNode.Builder builder = HaNode.builder(node.getKey())
                    .voters(place.setting())
                    .transport(
                            NettyTransport.builder(place.host(), node.getValue().getPort())
                                    .secret(LocalSecret.VALUE)
                                    .build())
                    .dataDirectory(directory.resolve(node.getKey().value()));
            if (place != Place.ALONE) {
                builder.otherSite((place == Place.FIRST ? Place.SECOND : Place.FIRST).setting())
                        .secondSite(place == Place.SECOND);
            }
            nodes.add(builder.start());
        }
        List<Replica> joined = new ArrayList<>();
        for (HaNode node : nodes) {
            Numbers numbers = new Numbers();
            joined.add(new Replica(node, node.join(GROUP, numbers), numbers));
        }
        replicas = joined;
        admin = new AdminClient(
                NettyTransport.builder(place.host(), 0)
                        .secret(LocalSecret.VALUE)
                        .build(),
                "default",
                place.nodes(),
                TIMEOUT,
                null);
    }

    @Override
    public void awaitInSync() throws InterruptedException, ExecutionException {
        for (Replica replica : replicas) {
            replica.log.awaitInSync(TIMEOUT).get();
        }
    }

    @Override
    public void stop() {
        if (admin != null) {
            admin.close();
            admin = null;
        }
        List<Replica> running = replicas;
        replicas = List.of();
        CompletableFuture.allOf(running.stream()
                        .map(replica ->
                                CompletableFuture.runAsync(replica.node::close, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        // As an operator does after reading it. A hundred take-overs would fill the disk.
        running.forEach(replica -> Directories.delete(directory
                .resolve(replica.node.id().value())
                .resolve(GROUP.value())
                .resolve("left-1")));
    }

    /** Returns the replica that serves, as a load balancer finds it. */
    private Optional<Replica> leader() {
        return replicas.stream()
                .filter(replica -> replica.log.status().role() == Role.LEADER)
                .findFirst();
    }

    @Override
    public void write(int perSecond) {
        load.perSecond = perSecond;
    }

    @Override
    public Sample sample() {
        Histogram lag = new Histogram(2);
        int restores = 0;
        for (Replica replica : replicas) {
            lag.add(replica.numbers.lag.getIntervalHistogram());
            restores = Math.max(restores, replica.numbers.restores.get());
        }
        long before = cpuNanos;
        cpuNanos =
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
        Histogram latency = new Histogram(3);
        latency.add(load.latency.getIntervalHistogram());
        long begun = sampledNanos;
        sampledNanos = System.nanoTime();
        return new Sample(sampledNanos - begun, latency, lag, cpuNanos - before, restores);
    }

    @Override
    public Map<String, String> retryUntilAccepted(String request) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                NodeId node = leader().orElse(replicas.get(0)).node.id();
                return Map.copyOf(Objects.requireNonNull(admin).ask(node, GROUP, AdminVerb.SITE, request, TIMEOUT));
            } catch (AdminRefusedException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(request + " is refused: " + e.getMessage(), e);
                }
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
    }

    @Override
    public boolean hasLeft() {
        return replicas.stream()
                .allMatch(
                        replica -> replica.node.siteStatus(GROUP).orElseThrow().state() == SiteStatus.State.LEFT);
    }

    @Override
    public long lastNanos() {
        return load.lastNanos();
    }

    @Override
    public long resumedNanos() {
        return load.resumedNanos();
    }

    @Override
    public Ranges acknowledged() {
        return load.acknowledged();
    }

    @Override
    public long acknowledgedMillis(long number) {
        return load.acknowledgedMillis(number);
    }

    @Override
    public long unknown() {
        return load.unknown();
    }

    @Override
    public Ranges applied() throws InterruptedException, ExecutionException {
        Replica any = replicas.get(0);
        return any.log.read(Consistency.LINEARIZABLE, any.numbers::applied).get();
    }

    @Override
    public long diskBytes() {
        return place.nodes().keySet().stream()
                .mapToLong(node -> bytes(directory.resolve(node.value()).toFile()))
                .max()
                .orElseThrow();
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long bytes(File file) {
        File[] inside = file.listFiles();
        return inside == null
                ? file.length()
                : Stream.of(inside).mapToLong(LocalSite::bytes).sum();
    }
}
