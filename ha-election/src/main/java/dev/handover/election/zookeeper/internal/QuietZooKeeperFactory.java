package dev.handover.election.zookeeper.internal;

import java.io.IOException;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * Opens the ZooKeeper sessions of a Curator client so that it does not fill the log while ZooKeeper is away: {@code
 * CuratorFrameworkFactory.Builder.zookeeperFactory}. Each client needs one of its own.
 *
 * <p>A slow name server delays only the first look-up of a host. Later connections use the last address if there is no
 * answer within 200 ms. Addresses are not resolved to names (PTR records), unless a JAAS login with Kerberos needs
 * that. Handover's own clients behave in the same way. ZooKeeper itself looks up the name of this host once in each
 * process; an entry in {@code /etc/hosts} avoids that wait.
 */
public final class QuietZooKeeperFactory implements ZookeeperFactory {
    private @Nullable Servers last;

    @Override
    public ZooKeeper newZooKeeper(String connectString, int sessionTimeout, Watcher watcher, boolean canBeReadOnly)
            throws IOException {
        return newZooKeeper(connectString, sessionTimeout, watcher, canBeReadOnly, null);
    }

    @Override
    public synchronized ZooKeeper newZooKeeper(
            String connectString,
            int sessionTimeout,
            Watcher watcher,
            boolean canBeReadOnly,
            @Nullable ZKClientConfig config)
            throws IOException {
        ZKClientConfig settings = config == null ? new ZKClientConfig() : config;
        Sasl.disableUnlessConfigured(settings); // SASL would need a reverse DNS lookup before every connection
        Servers before = last;
        Servers servers = new Servers(
                connectString,
                settings.getBoolean(ZKClientConfig.SECURE_CLIENT),
                sessionTimeout,
                before == null ? 0 : before.attempts(),
                found -> {}, // the owner of the client uses a ConnectionProbe
                () -> expire(watcher));
        last = servers;
        return new Client(connectString, sessionTimeout, watcher, canBeReadOnly, servers, settings);
    }

    /**
     * Makes Curator open a new session. It would otherwise try for ever to resume the old one, which servers refuse if
     * they were restored from an older state. This needs another thread than the client's, because Curator closes the
     * client here and waits for it.
     */
    private static void expire(Watcher curator) {
        Thread thread = new Thread(
                () -> curator.process(
                        new WatchedEvent(Watcher.Event.EventType.None, Watcher.Event.KeeperState.Expired, null)),
                "handover-zookeeper-renewal");
        thread.setDaemon(true);
        thread.start();
    }
}
