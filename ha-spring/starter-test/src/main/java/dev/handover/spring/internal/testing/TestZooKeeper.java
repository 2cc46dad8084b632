package dev.handover.spring.internal.testing;

import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** The ZooKeeper of a test's cluster. Only this class needs ha-election, which the application may not have. */
public final class TestZooKeeper implements AutoCloseable {
    private final EmbeddedZooKeeper server;

    /** Starts the server, and waits until it answers. */
    public TestZooKeeper(Path directory, Duration timeout) throws IOException, InterruptedException, TimeoutException {
        server = EmbeddedZooKeeper.builder().dataDirectory(directory).start();
        server.awaitServing(timeout);
    }

    /** Returns a new connection. */
    public CuttableStore connect() {
        return new CuttableStore(ZooKeeperConfigurationStore.builder(server.connectString())
                .cluster("handover")
                .build());
    }

    @Override
    public void close() {
        server.close();
    }
}
