package dev.handover.spring.internal.lifecycle;

import dev.handover.NodeId;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.voters.internal.Voters;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.util.FileSystemUtils;

/**
 * An empty shared state on a node of its own, for a test's context in which Handover is not configured. The data are
 * deleted with the context.
 */
public final class TemporarySharedState implements AutoCloseable {
    private final Path directory;
    private final HaNode node;

    public TemporarySharedState() throws IOException {
        directory = Files.createTempDirectory("handover-test");
        node = HaNode.builder(NodeId.of("local"))
                .voters(Voters.SELF)
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(directory)
                .start();
    }

    public SharedState join() {
        return SharedState.join(node);
    }

    @Override
    public void close() throws IOException {
        node.close();
        FileSystemUtils.deleteRecursively(directory);
    }
}
