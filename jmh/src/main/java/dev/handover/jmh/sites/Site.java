package dev.handover.jmh.sites;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.admin.AdminClient;
import dev.handover.replication.admin.AdminRefusedException;
import dev.handover.replication.protocol.Message.AdminVerb;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Three nodes in this JVM, which are their own voters. */
final class Site implements AutoCloseable {
    private static final GroupId GROUP = GroupId.of("numbers");
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    record Replica(HaNode node, ReplicatedLog log, Numbers numbers) {}

    private final Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
    private final boolean second;
    private final Path directory;
    private @Nullable AdminClient admin;
    private volatile List<Replica> replicas = List.of();
    private String otherSite = "";

    Site(boolean second, Path directory) throws IOException {
        this.second = second;
        this.directory = directory;
        for (int port = second ? 21_000 : 20_000; addresses.size() < 3; port++) { // below the ephemeral ports
            if (isFree(port)) {
                NodeId id = NodeId.of((second ? "b" : "a") + (addresses.size() + 1));
                addresses.put(id, InetSocketAddress.createUnresolved(SlowLink.HOST, port));
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(SlowLink.HOST))) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    /** Makes this site reach the other one through the link. */
    void reaches(Site other, SlowLink link) throws InterruptedException {
        otherSite = other.setting(link);
    }

    private String setting(@Nullable SlowLink link) throws InterruptedException {
        StringJoiner list = new StringJoiner(",");
        for (Map.Entry<NodeId, InetSocketAddress> node : addresses.entrySet()) {
            int port = node.getValue().getPort();
            list.add(node.getKey() + "=" + SlowLink.HOST + ":" + (link == null ? port : link.portFor(port)));
        }
        return list.toString();
    }

    void start() throws IOException, InterruptedException {
        List<HaNode> nodes = new ArrayList<>();
        for (Map.Entry<NodeId, InetSocketAddress> node : addresses.entrySet()) {
            nodes.add(HaNode.builder(node.getKey())
                    .voters(setting(null))
                    .otherSite(otherSite)
                    .secondSite(second)
                    .snapshotBytes(16 << 20)
                    .transport(NettyTransport.builder(
                                    SlowLink.HOST, node.getValue().getPort())
                            .build())
                    .dataDirectory(directory.resolve(node.getKey().value()))
                    .start());
        }
        List<Replica> joined = new ArrayList<>();
        for (HaNode node : nodes) {
            Numbers numbers = new Numbers();
            joined.add(new Replica(node, node.join(GROUP, numbers), numbers));
        }
        replicas = joined;
        admin = new AdminClient(NettyTransport.builder(SlowLink.HOST, 0).build(), "default", addresses, PATIENCE);
    }

    void awaitInSync() throws InterruptedException, ExecutionException {
        for (Replica replica : replicas) {
            replica.log.awaitInSync(PATIENCE).get();
        }
    }

    List<Replica> replicas() {
        return replicas;
    }

    /** Returns the replica that serves, as a load balancer finds it; null if there is none. */
    @Nullable
    Replica leader() {
        for (Replica replica : replicas) {
            if (replica.log.status().role() == Role.LEADER) {
                return replica;
            }
        }
        return null;
    }

    boolean hasLeft() {
        return replicas.stream()
                .allMatch(
                        replica -> replica.node.siteStatus(GROUP).orElseThrow().state() == SiteStatus.State.LEFT);
    }

    BitSet applied() throws InterruptedException, ExecutionException {
        Replica any = replicas.get(0);
        return any.log.read(Consistency.LINEARIZABLE, any.numbers::applied).get();
    }

    /** Makes a request as {@code ha-admin site} does, and repeats it while it is refused. */
    Map<String, String> insist(String request) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            Replica leader = leader();
            try {
                NodeId node = (leader == null ? replicas.get(0) : leader).node.id();
                return Objects.requireNonNull(admin).ask(node, GROUP, AdminVerb.SITE, request, PATIENCE);
            } catch (AdminRefusedException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(request + " is refused: " + e.getMessage(), e);
                }
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
    }

    void stop() {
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
    }

    @Override
    public void close() {
        stop();
    }
}
