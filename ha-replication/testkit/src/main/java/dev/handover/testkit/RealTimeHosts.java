package dev.handover.testkit;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Nodes on the threads and clocks of this JVM, with logs and a network in memory. */
final class RealTimeHosts implements Hosts {

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final TestNodes disks = new TestNodes();

    @Override
    public Environment environment() {
        return Environment.SYSTEM;
    }

    @Override
    public Environment equip(String node, HaNode.Builder builder) {
        disks.inMemory(builder).transport(network.transport()).dataDirectory(Path.of("in-memory"));
        return Environment.SYSTEM;
    }

    @Override
    public void ended(String node) {
        // its logs in memory have only what was synced
    }

    @Override
    public Runnable pause(HaNode node) throws Exception {
        return node.internals().pause();
    }

    @Override
    public void cut(String one, String other) {
        network.cutSilently(NodeId.of(one), NodeId.of(other));
    }

    @Override
    public void heal() {
        network.heal();
    }

    @Override
    public AssertionError failure(String what, @Nullable Throwable cause) {
        return new AssertionError(what, cause);
    }

    @Override
    public void close() {
        network.close();
    }
}
