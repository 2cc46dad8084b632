package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Stores of several nodes in one JVM, whose messages are passed on in order by one thread. */
final class VoterCluster implements AutoCloseable {
    private final Path directory;
    private Voters setting;
    /** Also read by the threads of stores, which must not wait for one that is being closed. */
    private final Map<NodeId, VoterStore> stores = new ConcurrentSkipListMap<>();

    private final Set<NodeId> cut = ConcurrentHashMap.newKeySet();

    /** Carries messages and the events of connections, and drops them after the end. */
    private final ExecutorService network = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.DiscardPolicy());

    VoterCluster(Path directory, String setting) {
        this.directory = directory;
        this.setting = Voters.parse(setting);
    }

    /** Nodes that start from now on have another setting. */
    synchronized void set(String voters) {
        setting = Voters.parse(voters);
    }

    synchronized VoterStore start(String name) throws IOException {
        NodeId node = NodeId.of(name);
        Path data = directory.resolve(name);
        VoterStore store = new VoterStore(node, setting, data, !data.toFile().exists());
        store.link((to, message) -> {
            VoterStore target = stores.get(to);
            if (target != null && !cut.contains(node) && !cut.contains(to)) {
                network.execute(() -> target.received(node, message));
            }
        });
        stores.put(node, store);
        connect(node);
        return store;
    }

    private void connect(NodeId node) {
        stores.forEach((id, other) -> {
            if (!id.equals(node) && !cut.contains(id)) {
                VoterStore store = stores.get(node);
                await(() -> {
                    other.connected(node);
                    store.connected(id);
                });
            }
        });
    }

    /** Nothing gets to this node, and nothing leaves it. */
    synchronized void cut(NodeId node) {
        cut.add(node);
        stores.forEach((id, other) -> {
            if (!id.equals(node)) {
                VoterStore store = stores.get(node);
                await(() -> {
                    other.disconnected(node);
                    store.disconnected(id);
                });
            }
        });
    }

    private void await(Runnable event) {
        CompletableFuture.runAsync(event, network).join();
    }

    synchronized void mend(NodeId node) {
        cut.remove(node);
        connect(node);
    }

    synchronized void stop(String name) {
        NodeId node = NodeId.of(name);
        VoterStore store = stores.remove(node);
        await(() -> stores.values().forEach(other -> other.disconnected(node)));
        store.close();
    }

    @Override
    public void close() {
        Map<NodeId, VoterStore> all;
        synchronized (this) {
            all = new TreeMap<>(stores);
            stores.clear();
        }
        all.values().forEach(VoterStore::close);
        network.shutdown();
    }
}
