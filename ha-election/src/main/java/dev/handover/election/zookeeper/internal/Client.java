package dev.handover.election.zookeeper.internal;

import java.io.IOException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * ZooKeeper's client with {@link Servers}. They are closed first, because the client waits for them when it is closed.
 */
@SuppressWarnings("try") // close() is that of the superclass
public final class Client extends ZooKeeper {
    private final Servers servers;

    public Client(
            String connectString,
            int timeoutMillis,
            Watcher watcher,
            boolean readOnly,
            Servers servers,
            ZKClientConfig config)
            throws IOException {
        super(connectString, timeoutMillis, watcher, readOnly, servers, config);
        this.servers = servers;
        servers.negotiated(this::getSessionTimeout);
    }

    @Override
    public synchronized void close() throws InterruptedException {
        servers.close();
        super.close();
    }
}
