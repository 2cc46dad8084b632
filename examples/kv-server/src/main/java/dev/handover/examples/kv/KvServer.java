package dev.handover.examples.kv;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.archive.ArchiveSettings;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.examples.kv.resp.Limits;
import dev.handover.examples.kv.resp.RespServer;
import dev.handover.examples.kv.resp.ServerSettings;
import dev.handover.examples.kv.store.KvStateMachine;
import dev.handover.examples.kv.store.Write;
import dev.handover.examples.kv.store.WriteCodec;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import dev.handover.metrics.PrometheusMetrics;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.ops.OpsServer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One complete node. It consists of the node, its replica, and the front end.
 */
final class KvServer implements AutoCloseable {
    /** Additional groups on the same node. */
    @FunctionalInterface
    interface Beside {
        Beside NOTHING = (node, fault) -> () -> {};

        /**
         * Joins the additional groups.
         *
         * @param fault to be called with the reason when one of their replicas has stopped itself
         */
        AutoCloseable join(HaNode node, Consumer<String> fault) throws IOException;
    }

    private static final Logger LOG = Loggers.of(KvServer.class);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);
    /**
     * Longest wait for a leadership transfer. It usually takes some milliseconds. It takes longer only if the other
     * node has to come in sync first, or still has many entries to apply.
     */
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration SESSION_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
    private static final long ANNOUNCE_AGAIN_MILLIS = 500;
    private static final int FRAME_BYTES = Limits.MAX_ENTRY_BYTES + 1024 * 1024;

    /** Divisor of the heap size: each queue may hold an eighth of the heap. */
    private static final long HEAP_SHARE = 8;

    private final Options options;
    private final Beside beside;
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private final CompletableFuture<String> fault = new CompletableFuture<>();
    private final KvStateMachine store = new KvStateMachine();
    private volatile @Nullable NettyTransport transport;
    private volatile @Nullable HaNode node;
    private volatile @Nullable ReplicatedLog log;
    private volatile @Nullable RespServer resp;
    private volatile @Nullable OpsServer ops;
    private volatile boolean closing;

    KvServer(Options options) {
        this(options, Beside.NOTHING);
    }

    KvServer(Options options, Beside beside) {
        this.options = options;
        this.beside = beside;
    }

    /**
     * Starts everything. Clients are answered afterwards, but only with errors until a leader is known: see
     * {@link #awaitServing}. If this method fails, {@link #close} must still be called.
     *
     * @throws IOException if an address or the data directory cannot be used
     */
    void start() throws IOException {
        HaNode.Builder settings = HaNode.builder(options.id());
        String voters = options.voters();
        if (voters == null) {
            settings.configurationStore(connectToZooKeeper());
        } else {
            settings.voters(voters);
        }
        long memory = Runtime.getRuntime().maxMemory() / HEAP_SHARE;
        NettyTransport.Builder peers = NettyTransport.builder(
                        options.peer().getHostString(), options.peer().getPort())
                .maxFrameBytes(FRAME_BYTES)
                .maxQueuedBytes(Math.max(2L * FRAME_BYTES, memory));
        TlsOptions tls = options.tls();
        if (tls != null) {
            peers.tls(tls);
        }
        transport = keep(peers.build());
        settings.transport(transport)
                .dataDirectory(options.data())
                // shorter than the front end's own timeout, because the log's answer is more specific
                .commandTimeout(options.timeout().multipliedBy(9).dividedBy(10))
                .sessionTimeout(longer(options.timeout().multipliedBy(5), SESSION_TIMEOUT))
                .drainTimeout(DRAIN_TIMEOUT)
                .failureTimeout(options.failureTimeout())
                .maxCommandBytes(Limits.MAX_ENTRY_BYTES)
                .maxPendingBytes(Math.max(Limits.MAX_ENTRY_BYTES, memory))
                .minInSync(options.minInSync())
                .learner(options.learner())
                .priority(options.priority())
                .snapshotInterval(options.snapshotInterval())
                .snapshotMarginEntries(options.snapshotMargin())
                .storage(options.storage());
        String otherSite = options.otherSite();
        if (otherSite != null) {
            settings.otherSite(otherSite);
        }
        settings.secondSite(options.secondSite());
        Integer spare = options.spare();
        if (spare != null) {
            settings.spare(spare);
        }
        Integer replicas = options.replicas();
        if (replicas != null) {
            settings.replicas(replicas);
        }
        String zone = options.zone();
        if (zone != null) {
            settings.zone(zone);
        }
        ArchiveSettings archive = options.archive();
        if (archive != null) {
            settings.archive(archive);
        }
        HaNode started = keep(settings.start());
        ReplicatedLog replica = keep(started.join(options.group(), store));
        node = started;
        log = replica;
        resp = keep(RespServer.start(
                replica, store, new ServerSettings(options.resp(), options.timeout(), options.maxClients())));
        keep(replica.onStatus(this::watchForFault));
        keep(beside.join(started, this::stopped));
        InetSocketAddress address = options.ops();
        if (address != null) {
            OpsModel model = keep(OpsModel.of(started));
            PrometheusMetrics metrics = keep(new PrometheusMetrics(started));
            OpsServer.Builder builder = OpsServer.builder(model).listen(address).metrics(metrics::scrape);
            if (tls != null && options.opsTls()) {
                builder.tls(tls);
            }
            String token = options.opsToken();
            if (token != null) {
                builder.actions(token);
            }
            ops = keep(builder.start());
        }
    }

    private ConfigurationStore connectToZooKeeper() {
        String servers = Objects.requireNonNull(options.zooKeeper(), "--zookeeper");
        return keep(ZooKeeperConfigurationStore.builder(servers)
                .cluster("handover") // where ha-admin looks first; your application needs a name of its own
                .access(options.access())
                .build());
    }

    /** Completes with the reason when the replica has stopped itself. */
    CompletableFuture<String> fault() {
        return fault;
    }

    /**
     * Returns when this node could take over from any other. A leader is known then, this replica is in sync, and it
     * has applied all committed entries. A learner only needs to have applied them. A node that an operator has removed
     * from the group only needs to know a leader. As soon as there is a leader, this method announces the address of
     * this node to the others.
     */
    void awaitServing() throws InterruptedException {
        ReplicatedLog replica = opened(log);
        await("a leader", () -> replica.awaitLeader(RETRY_INTERVAL));
        announce(replica);
        await("its state", () -> {
            GroupStatus status = replica.status();
            Configuration configuration = status.configuration();
            if (configuration != null && configuration.isRemoved(options.id())) {
                return CompletableFuture.completedFuture(status);
            }
            return options.learner()
                    ? replica.read(Consistency.LINEARIZABLE, () -> true)
                    : replica.awaitInSync(RETRY_INTERVAL);
        });
    }

    /** Repeats the request until it succeeds. */
    private void await(String what, Supplier<CompletableFuture<?>> question) throws InterruptedException {
        while (true) {
            try {
                question.get().get();
                return;
            } catch (ExecutionException e) {
                if (fault.isDone() || closing) {
                    throw new InterruptedException("stopped while it waited for " + what);
                }
                LOG.warn("{}/{} still waits for {}: {}", options.group(), options.id(), what, message(e.getCause()));
            }
        }
    }

    /** Returns the {@code ready} line. */
    String ready() {
        String line = "ready resp=" + text(opened(resp).address()) + " peer="
                + text(opened(transport).address());
        OpsServer port = ops;
        if (port != null) {
            line += " ops=" + text(port.address());
        }
        return line;
    }

    /**
     * Transfers the leadership if this node leads, answers the commands that have arrived, and stops. Closing twice has
     * no effect.
     */
    @Override
    public void close() {
        if (!closing) {
            LOG.info("{}/{} stops", options.group(), options.id());
        }
        boolean first = !closing;
        closing = true;
        HaNode running = node;
        ReplicatedLog replica = log;
        if (first && running != null && replica != null) {
            handOver(running, replica);
        }
        RespServer front = resp;
        if (front != null) {
            drain(front);
        }
        for (AutoCloseable part = opened.pollFirst(); part != null; part = opened.pollFirst()) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.error("{}/{} cannot close in order", options.group(), options.id(), e);
            }
        }
    }

    private void watchForFault(GroupStatus status) {
        String reason = status.fault();
        if (reason != null) {
            stopped(reason);
        }
    }

    private void stopped(String reason) {
        if (fault.complete(reason)) {
            opened(resp).refuse("this replica has stopped itself, use another node; nothing was executed: " + reason);
        }
    }

    /** Transfers the leadership while clients are still served, so that none of them has to wait for a failover. */
    private void handOver(HaNode running, ReplicatedLog replica) {
        boolean led = replica.status().role().leads();
        try {
            running.prepareClose(HAND_OVER_TIMEOUT).get(HAND_OVER_TIMEOUT.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("{}/{} does not know whether another node leads", options.group(), options.id(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        GroupStatus status = replica.status();
        if (status.configuration() != null && status.configuration().inSync().equals(List.of(status.self()))) {
            LOG.warn(
                    "{}/{} is the last one in sync: the group is down until this node is back",
                    options.group(),
                    options.id());
        } else if (status.role().leads()) {
            LOG.warn(
                    "{}/{} could not hand over within {} before it stops, another node takes over",
                    options.group(),
                    options.id(),
                    HAND_OVER_TIMEOUT);
        } else if (led) {
            LOG.info("{}/{} has handed over to {}", options.group(), options.id(), status.leader());
        }
    }

    private void drain(RespServer front) {
        try {
            if (!front.drain(DRAIN_TIMEOUT)) {
                LOG.warn("{}/{} stops before all clients have been answered", options.group(), options.id());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Submits this node's address, and repeats that until the log contains it. {@code ROLE} and {@code INFO} use it to
     * name the leader.
     */
    private void announce(ReplicatedLog replica) {
        if (closing || fault.isDone()) {
            return;
        }
        String address = text(opened(resp).address());
        String node = options.id().value();
        CompletableFuture<byte[]> announced;
        try {
            announced = replica.submit(WriteCodec.encode(List.of(new Write.Announce(node, address))));
        } catch (HandoverException e) {
            announced = CompletableFuture.failedFuture(e);
        }
        announced.exceptionally(thrown -> {
            LOG.debug("{}/{} announces its address again", options.group(), options.id(), thrown);
            Timers.SHARED.after(ANNOUNCE_AGAIN_MILLIS, TimeUnit.MILLISECONDS, () -> announce(replica));
            return new byte[0];
        });
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.addFirst(resource);
        if (closing) {
            close();
            throw new CancellationException("told to stop while it started");
        }
        return resource;
    }

    private static <T> T opened(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("not started");
        }
        return part;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress() == null
                ? address.getHostString()
                : address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    private static String message(@Nullable Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return cause == null ? "" : String.valueOf(cause.getMessage());
    }
}
