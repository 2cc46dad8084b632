package dev.handover.spring.internal.zookeeper;

import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.election.zookeeper.internal.CuratorSettings;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.PropertyNames;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;

/** Finds ZooKeeper's servers and credentials. The application's Curator client counts if nothing else names servers. */
final class ZooKeeperSource {
    private static final Logger LOG = Loggers.of(ZooKeeperSource.class);
    private static final String KEY = "handover.zookeeper.connect-string";

    private final HandoverProperties.Zookeeper properties;
    private final String connectString;
    private final @Nullable CuratorFramework client;

    /** @param ofBeans the servers of connection details or of an embedded ZooKeeper; null if there are none */
    ZooKeeperSource(
            HandoverProperties.Zookeeper properties,
            @Nullable String ofBeans,
            ObjectProvider<CuratorFramework> clients) {
        this.properties = properties;
        if (ofBeans != null
                || properties.connectString() != null
                || clients.stream().findAny().isEmpty()) {
            client = null;
            connectString = ofBeans != null ? ofBeans : properties.requiredConnectString();
            return;
        }
        CuratorFramework only = clients.getIfUnique();
        if (only == null) {
            throw new InvalidPropertyException(
                    KEY,
                    "is not set, and there are several beans of type CuratorFramework",
                    "Set it, or mark one of them with @Primary.");
        }
        client = only;
        connectString = checked(
                () -> CuratorSettings.connectString(only, properties.ssl().bundle() != null));
    }

    ZooKeeperConfigurationStore.Builder newStore() {
        ZooKeeperConfigurationStore.Builder builder = ZooKeeperConfigurationStore.builder(connectString);
        builder.internals().namespace = client == null ? null : client.getNamespace();
        return builder;
    }

    LeaderElection.Builder newElection(String path) {
        LeaderElection.Builder builder = LeaderElection.builder(connectString, path);
        if (client != null) {
            builder.internals().accept(client.getNamespace());
        }
        return builder;
    }

    /**
     * Returns the store, or closes it and fails if its cluster belongs to another application. Waits for ZooKeeper's
     * answer. Without one, the replicas are checked when they start.
     */
    static ZooKeeperConfigurationStore claimed(ZooKeeperConfigurationStore store) {
        try {
            String refusal = store.internals().claimCluster().join();
            if (!refusal.isEmpty()) {
                store.close();
                throw new InvalidPropertyException("handover.cluster", new IllegalArgumentException(refusal));
            }
        } catch (CompletionException e) {
            LOG.debug("the owner of the cluster is checked when the first group starts", e);
        }
        return store;
    }

    /** Returns the access for the znodes below this path. Properties take precedence over the client. */
    ZooKeeperAccess access(String path) {
        ZooKeeperAccess set = ZooKeeperSettings.access(properties.username(), properties.password(), properties.acl());
        CuratorFramework own = client;
        if (own == null || !set.credentials().isEmpty()) {
            return set;
        }
        ZooKeeperAccess found = checked(() -> CuratorSettings.access(own, path));
        return properties.acl() == null ? found : found.withAcl(set.acl());
    }

    private static <T> T checked(Supplier<T> setting) {
        return PropertyNames.checked(KEY, Map.of(), setting);
    }
}
