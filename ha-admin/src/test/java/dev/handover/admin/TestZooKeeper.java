package dev.handover.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import java.nio.file.Path;

/** A ZooKeeper server, or its substitute in a simulated test. */
record TestZooKeeper(String connectString, Runnable stop) implements AutoCloseable {
    static TestZooKeeper start(Path data) throws Exception {
        if (TestNodes.host() instanceof SimulatedHost simulated) {
            return simulated.startZooKeeper();
        }
        EmbeddedZooKeeper server = TestNodes.startZooKeeper(data);
        return new TestZooKeeper(server.connectString(), server::close);
    }

    ConfigurationStore connect() {
        return TestNodes.zooKeeperStore(connectString);
    }

    @Override
    public void close() {
        stop.run();
    }
}
