package dev.handover.spring;

import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.logging.internal.Loggers;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.spring.internal.lifecycle.ManagedLog;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.lifecycle.PartitionGroups;
import dev.handover.spring.internal.lifecycle.SharedGroup;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.NodePropertyMapper;
import dev.handover.spring.internal.properties.Settings;
import dev.handover.spring.internal.properties.StoreSetting;
import dev.handover.spring.internal.properties.VoterSetting;
import dev.handover.spring.internal.properties.ZooKeeperSupport;
import dev.handover.spring.internal.testing.CuttableStore;
import dev.handover.spring.internal.testing.CuttableTransport;
import dev.handover.spring.internal.testing.TestZooKeeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.util.FileSystemUtils;

/**
 * The cluster of a {@link HandoverTest}, whose nodes a test can kill, pause and disconnect. Methods block until their
 * effect is complete, for at most 30 seconds. Any thread may call them.
 */
public final class HandoverCluster implements ApplicationListener<ApplicationReadyEvent>, Ordered, DisposableBean {
    /** Name of the application's own node. */
    public static final String APPLICATION = "app";

    /** Name of the node that keeps the configuration if the application has no ZooKeeper. It has no groups. */
    private static final String VOTER = "voter";

    private static final Logger LOG = Loggers.of(HandoverCluster.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private record Peer(HaNode node, Map<String, ReplicatedLog> logs) {}

    private final int peers;
    private final GenericApplicationContext context;
    private final Path directory;
    private final String secret = UUID.randomUUID().toString();
    private final @Nullable TestZooKeeper zooKeeper;
    private final @Nullable HaNode voter;
    private final Map<String, Peer> running = new TreeMap<>();
    private final Map<String, Transport> transports = new ConcurrentHashMap<>();
    private final Map<String, CuttableStore> stores = new ConcurrentHashMap<>();
    private final Set<Set<NodeId>> cuts = ConcurrentHashMap.newKeySet();
    private final Map<String, Runnable> paused = new ConcurrentHashMap<>();
    private volatile @Nullable SharedGroup shared;

    HandoverCluster(int peers, GenericApplicationContext context) {
        this.peers = peers;
        this.context = context;
        ZooKeeperSupport.requireFor(context.getEnvironment()); // as the application does outside of tests
        boolean hasVoters = VoterSetting.isSet(context.getEnvironment())
                || StoreSetting.isDatabase(context.getEnvironment())
                || ZooKeeperSupport.FOUND == null;
        try {
            directory = Files.createTempDirectory("handover-test");
            voter = hasVoters ? startVoter() : null;
            zooKeeper = hasVoters ? null : new TestZooKeeper(directory.resolve("zookeeper"), TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException("the configuration store of the test's cluster does not start", e);
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException("the configuration store of the test's cluster does not start", e);
        }
    }

    /** Starts a node that is the only voter, so that the test can kill all others in any order. */
    private HaNode startVoter() {
        HaNode.Builder builder = HaNode.builder(NodeId.of(VOTER))
                .voters(Voters.SELF)
                .transport(loopback())
                .dataDirectory(directory.resolve(VOTER));
        String cluster = Settings.text(context.getEnvironment(), "handover.cluster");
        if (cluster != null && !cluster.isBlank()) {
            builder.cluster(cluster.strip());
        }
        return builder.start();
    }

    private NettyTransport loopback() {
        return NettyTransport.builder("127.0.0.1", 0).secret(secret).build();
    }

    /** Returns the setting {@code handover.voters} for all nodes; null if the configuration is in a ZooKeeper. */
    @Nullable
    String voters() {
        return voter == null ? null : VOTER + "=127.0.0.1:" + voter.address().getPort();
    }

    /** Returns the name of the leader of the group. */
    public String leader(String group) {
        String[] leader = new String[1];
        await("no node leads " + group, () -> {
            long newest = -1;
            for (Map.Entry<String, ReplicatedLog> log : logs(group).entrySet()) {
                var status = log.getValue().status();
                if (status.role() == Role.LEADER && status.epoch() > newest) {
                    newest = status.epoch();
                    leader[0] = log.getKey();
                }
            }
            return leader[0] != null;
        });
        return leader[0];
    }

    /** Returns the names of all nodes that were not killed. */
    public synchronized Set<String> nodes() {
        Set<String> all = new HashSet<>(running.keySet());
        if (transports.containsKey(APPLICATION)) {
            all.add(APPLICATION);
        }
        return all;
    }

    /** Returns the replica of the group on that node. */
    public ReplicatedLog log(String node, String group) {
        ReplicatedLog log = logs(group).get(node);
        if (log == null) {
            throw new IllegalArgumentException(
                    "no node '" + node + "' with a group '" + group + "' runs; there are " + nodes());
        }
        return log;
    }

    /** Transfers the leadership of the group to that node. */
    public void transfer(String group, String node) {
        String leader = leader(group);
        if (!leader.equals(node)) {
            get("transfer of " + group, log(leader, group).transferTo(NodeId.of(node)));
        }
    }

    /**
     * Ends a node abruptly, as SIGKILL does: its connections are closed, its port refuses new ones, and it notifies no
     * other node. A killed peer also loses everything that it has not synced to
     * its disk. The application's own node cannot be restarted in this context. Use {@code @DirtiesContext} after
     * killing it.
     */
    public void kill(String node) {
        Transport transport = transports.remove(node);
        if (transport == null) {
            throw new IllegalArgumentException("no node '" + node + "' runs; there are " + nodes());
        }
        Peer peer;
        synchronized (this) {
            peer = running.remove(node);
        }
        if (peer == null) {
            transport.close();
        } else {
            resume(node);
            peer.node.internals().crash();
        }
    }

    /**
     * Suspends a node's threads, as SIGSTOP or a long garbage collection does, until {@link #resume} is called. A
     * paused leader is replaced after the failure timeout, and is not aware of that when it continues.
     */
    public void pause(String node) {
        HaNode running = node(node);
        if (!paused.containsKey(node)) {
            paused.put(node, running.internals().pause());
        }
    }

    /** Lets a paused node continue; has no effect on others. */
    public void resume(String node) {
        Runnable resume = paused.remove(node);
        if (resume != null) {
            resume.run();
        }
    }

    private HaNode node(String name) {
        synchronized (this) {
            Peer peer = running.get(name);
            if (peer != null) {
                return peer.node;
            }
        }
        if (!name.equals(APPLICATION) || !transports.containsKey(APPLICATION)) {
            throw new IllegalArgumentException("no node '" + name + "' runs; there are " + nodes());
        }
        return context.getBean(HaNode.class);
    }

    /** Kills the leader of the group and returns its name. */
    public String killLeader(String group) {
        String leader = leader(group);
        kill(leader);
        return leader;
    }

    /** Starts a killed peer again with the data on its disk. */
    public void restart(String node) {
        if (!node.startsWith("peer-") || nodes().contains(node)) {
            throw new IllegalArgumentException("'" + node + "' is no peer that was killed; there are " + nodes());
        }
        start(node);
    }

    /**
     * Drops all messages between two nodes without closing their connections. Both nodes still reach the configuration
     * store, so either of them may continue without the other.
     */
    public void cut(String one, String other) {
        cuts.add(Set.of(NodeId.of(one), NodeId.of(other)));
    }

    /** Cuts a node off from all others and from the configuration store. */
    public void isolate(String node) {
        if (!nodes().contains(node)) {
            throw new IllegalArgumentException("no node '" + node + "' runs; there are " + nodes());
        }
        CuttableStore store = stores.get(node);
        if (store == null) {
            cut(node, VOTER);
        } else {
            store.cut(true);
        }
        nodes().stream().filter(other -> !other.equals(node)).forEach(other -> cut(node, other));
    }

    /** Ends all cuts. */
    public void heal() {
        cuts.clear();
        stores.values().forEach(store -> store.cut(false));
    }

    /** Waits until all running nodes are in sync in all their groups. */
    public void awaitInSync() {
        for (ReplicatedLog log : ofApplication()) {
            logs(log.group().value())
                    .forEach((node, its) -> get(node + " in sync in " + log.group(), its.awaitInSync(TIMEOUT)));
        }
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE; // after the application's node has joined
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == context) {
            awaitInSync(); // the application's node joins alone at first, so that it leads
            for (int i = 1; i <= peers; i++) {
                start("peer-" + i);
            }
            awaitInSync();
        }
    }

    @Override
    public void destroy() throws IOException {
        Set.copyOf(paused.keySet()).forEach(this::resume);
        List<Peer> all;
        synchronized (this) {
            all = new ArrayList<>(running.values());
            running.clear();
        }
        all.forEach(peer -> peer.node.close());
        if (voter != null) {
            voter.close();
        }
        if (zooKeeper != null) {
            zooKeeper.close();
        }
        FileSystemUtils.deleteRecursively(directory);
    }

    String directory(String node) {
        return directory.resolve(node).toString();
    }

    ConfigurationStore connect(String node) {
        CuttableStore store = Objects.requireNonNull(zooKeeper).connect();
        stores.put(node, store);
        return store;
    }

    Transport transport(String node) {
        NodeId self = NodeId.of(node);
        Transport transport = new CuttableTransport(
                self, loopback(), (one, other) -> !one.equals(other) && cuts.contains(Set.of(one, other)));
        transports.put(node, transport);
        return transport;
    }

    private void start(String name) {
        HandoverProperties properties = context.getBean(HandoverProperties.class);
        HaNode.Builder builder =
                HaNode.builder(NodeId.of(name)).transport(transport(name)).dataDirectory(directory.resolve(name));
        String voters = voters();
        if (voters == null) {
            builder.configurationStore(connect(name));
        } else {
            builder.voters(voters);
        }
        NodePropertyMapper.apply(properties, builder);
        HaNode node = builder.start();
        Map<String, ReplicatedLog> logs = new TreeMap<>();
        for (ManagedLog log : context.getBeansOfType(ManagedLog.class).values()) {
            logs.put(log.group().value(), log.joinOn(node, another(log.stateMachine())));
        }
        context.getBean(PartitionGroups.class)
                .joinOn(node)
                .forEach(log -> logs.put(log.group().value(), log));
        for (ManagedLog log : elections()) {
            logs.put(log.group().value(), log.joinOn(node, log.stateMachine()));
        }
        synchronized (this) {
            if (shared != null) {
                logs.put(SharedGroup.NAME, shared.joinOn(node));
            }
            running.put(name, new Peer(node, logs));
        }
        LOG.info("{} runs, with {}", name, logs.keySet());
    }

    /** Lets all peers have the shared state. They run already if only the test itself injects it. */
    void share(SharedGroup group) {
        get(APPLICATION + " in sync in " + SharedGroup.NAME, group.log().awaitInSync(TIMEOUT)); // so that it leads
        List<ReplicatedLog> joined = new ArrayList<>();
        synchronized (this) {
            shared = group;
            running.values().forEach(peer -> {
                ReplicatedLog log = group.joinOn(peer.node);
                peer.logs.put(SharedGroup.NAME, log);
                joined.add(log);
            });
        }
        joined.forEach(log -> get(log + " in sync", log.awaitInSync(TIMEOUT)));
    }

    /** Returns a state machine from the same bean definition, with a state of its own. */
    private StateMachine another(StateMachine original) {
        var beans = context.getDefaultListableBeanFactory();
        for (Map.Entry<String, StateMachine> bean :
                beans.getBeansOfType(StateMachine.class, false, false).entrySet()) {
            if (bean.getValue() == original) {
                String name = bean.getKey() + ".ofPeer";
                if (!beans.containsBeanDefinition(name)) {
                    var copy =
                            ((RootBeanDefinition) beans.getMergedBeanDefinition(bean.getKey())).cloneBeanDefinition();
                    copy.setScope(BeanDefinition.SCOPE_PROTOTYPE);
                    copy.setAutowireCandidate(false);
                    beans.registerBeanDefinition(name, copy);
                }
                StateMachine made = beans.getBean(name, StateMachine.class);
                if (made == original) {
                    throw new IllegalStateException("the definition of bean '" + bean.getKey()
                            + "' gives the same state machine twice, and every node needs its own; make a new"
                            + " one each time");
                }
                return made;
            }
        }
        throw new IllegalStateException("no bean is " + original);
    }

    private List<ManagedLog> elections() {
        return context.getBean(NodeElections.class).logs();
    }

    private List<ReplicatedLog> ofApplication() {
        List<ReplicatedLog> all =
                new ArrayList<>(context.getBeansOfType(ReplicatedLog.class).values());
        all.addAll(context.getBean(PartitionGroups.class).and(elections()));
        SharedGroup group = shared;
        if (group != null) {
            all.add(group.log());
        }
        return all;
    }

    private Map<String, ReplicatedLog> logs(String group) {
        Map<String, ReplicatedLog> all = new TreeMap<>();
        if (transports.containsKey(APPLICATION)) {
            ofApplication().stream()
                    .filter(log -> log.group().value().equals(group))
                    .forEach(log -> all.put(APPLICATION, log));
        }
        synchronized (this) {
            running.forEach((name, peer) -> {
                if (peer.logs.containsKey(group)) {
                    all.put(name, Objects.requireNonNull(peer.logs.get(group)));
                }
            });
        }
        return all;
    }

    private static void get(String what, CompletableFuture<?> future) {
        try {
            future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(what + ": not within " + TIMEOUT, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(what + ": interrupted", e);
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("not within " + TIMEOUT + ": " + what);
            }
            try {
                TimeUnit.MILLISECONDS.sleep(5);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting: " + what, e);
            }
        }
    }
}
