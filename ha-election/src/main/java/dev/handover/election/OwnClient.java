package dev.handover.election;

import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.election.zookeeper.ZooKeeperTls;
import dev.handover.election.zookeeper.internal.QuietZooKeeperFactory;
import dev.handover.logging.internal.Libraries;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Creates the ZooKeeper client of an election if the application provides none. */
final class OwnClient {
    private static final int CONNECT_MILLIS = 2000;

    private OwnClient() {}

    /**
     * Returns a client that is not started yet.
     *
     * @param servers without a chroot, which the client could not create
     * @param tls null if only ZooKeeper's system properties can enable it
     */
    static CuratorFramework create(
            String servers, Duration sessionTimeout, @Nullable ZooKeeperTls tls, ZooKeeperAccess access) {
        Libraries.require("ZooKeeper's client 3.6", "org.apache.zookeeper", () -> AddWatchMode.class);
        QuietZooKeeperFactory sessions = new QuietZooKeeperFactory();
        ZKClientConfig config = tls == null ? null : tls.clientConfig(); // Curator 5.1 has no setting for it
        AtomicReference<CuratorFramework> client = new AtomicReference<>();
        CuratorFrameworkFactory.Builder settings = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .sessionTimeoutMs((int) Math.max(1, sessionTimeout.toMillis()))
                .connectionTimeoutMs((int) Math.max(1, Math.min(CONNECT_MILLIS, sessionTimeout.toMillis())))
                .zookeeperFactory((hosts, millis, watcher, readOnly) -> {
                    // Curator also replaces a session that expires while it closes, and would never end the new one.
                    if (Objects.requireNonNull(client.get()).getState() == CuratorFrameworkState.STOPPED) {
                        throw new IOException("the election is closed");
                    }
                    return sessions.newZooKeeper(hosts, millis, watcher, readOnly, config);
                })
                .retryPolicy(new RetryOneTime(100));
        Libraries.require("Curator 5.1", "org.apache.curator", () -> settings.ensembleTracker(false));
        if (!access.credentials().isEmpty()) {
            settings.authorization(access.credentials());
        }
        CuratorFramework built = settings.build();
        client.set(built);
        return built;
    }
}
