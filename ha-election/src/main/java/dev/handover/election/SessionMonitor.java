package dev.handover.election;

import dev.handover.election.zookeeper.internal.ConnectionProbe;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;

/**
 * Watches whether a client has a session with ZooKeeper. While there is none, a {@link ConnectionProbe} looks for the
 * reason.
 */
final class SessionMonitor implements ConnectionStateListener, AutoCloseable {
    private final CuratorFramework client;
    private final ConnectionProbe probe;

    /**
     * Creates a watch, which {@link #start} starts.
     *
     * @param finding called on the probe's thread with each reason that is found
     */
    SessionMonitor(CuratorFramework client, Consumer<String> finding) {
        this.client = client;
        probe = new ConnectionProbe(
                servers(client),
                () -> client.getZookeeperClient().getZooKeeper().getClientConfig(),
                finding);
    }

    private static String servers(CuratorFramework client) {
        String connectString = client.getZookeeperClient().getCurrentConnectionString();
        int root = connectString.indexOf('/');
        return root < 0 ? connectString : connectString.substring(0, root);
    }

    void start() {
        client.getConnectionStateListenable().addListener(this, Runnable::run);
        if (!client.getZookeeperClient().isConnected()) {
            probe.disconnected();
        }
    }

    @Override
    public void stateChanged(CuratorFramework changed, ConnectionState state) {
        if (state.isConnected()) {
            probe.connected();
        } else {
            probe.disconnected();
        }
    }

    @Override
    public void close() {
        client.getConnectionStateListenable().removeListener(this);
        probe.close();
    }
}
