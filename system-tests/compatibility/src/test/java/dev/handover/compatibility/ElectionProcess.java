package dev.handover.compatibility;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.time.Duration;

/** A node with a directory on ZooKeeper, of any release. It prints its token while it leads an election. */
final class ElectionProcess {
    private ElectionProcess() {}

    /** The arguments are the connect string, the node's id and its directory. */
    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        HaNode node = HaNode.builder(NodeId.of(arguments[1]))
                .configurationStore(ZooKeeperConfigurationStore.builder(arguments[0])
                        .cluster("handover")
                        .build())
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(Path.of(arguments[2]))
                .failureTimeout(Duration.ofSeconds(4)) // also on a busy machine
                .closeOnShutdown()
                .start();
        node.leadership("job").runWhileLeading(leading -> {
            for (long now = System.nanoTime(); leading.isValid(); now = System.nanoTime()) {
                System.out.println("work " + now + " " + leading.epoch());
                Thread.sleep(50);
            }
        });
        node.log(GroupId.of("job"))
                .orElseThrow()
                .awaitInSync(Duration.ofMinutes(2))
                .get();
        System.out.println("in sync now");
        node.awaitClosed();
    }
}
