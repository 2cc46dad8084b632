package dev.handover.spring.internal.zookeeper;

import dev.handover.election.LeaderElection;
import dev.handover.election.zookeeper.internal.ConnectStrings;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.PropertyNames;
import dev.handover.spring.internal.properties.ZooKeeperSupport;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives the starter the beans of this package, and has ha-election check its settings without starting anything. */
public final class AvailableZooKeeper implements ZooKeeperSupport {
    @Override
    public Class<?> configuration() {
        return ZooKeeperBeans.class;
    }

    @Override
    public void checkConnectString(String servers) {
        try {
            ConnectStrings.check(servers);
        } catch (IllegalArgumentException e) {
            throw new InvalidPropertyException("handover.zookeeper.connect-string", e);
        }
    }

    @Override
    public void checkAccess(@Nullable String username, @Nullable String password, @Nullable List<String> acl) {
        ZooKeeperSettings.access(username, password, acl);
    }

    @Override
    public void checkElection(String path, @Nullable InetSocketAddress fastTakeOver) {
        LeaderElection.Builder builder = PropertyNames.checked(
                "handover.election.path", PropertyNames.NODE, () -> LeaderElection.builder("127.0.0.1:1", path));
        if (fastTakeOver != null) {
            PropertyNames.checked(
                    "handover.election.fast-take-over", PropertyNames.NODE, () -> builder.fastTakeOver(fastTakeOver));
        }
    }
}
