package dev.handover.spring.internal.properties;

import dev.handover.leadership.LeadershipSource;
import org.springframework.util.ClassUtils;

/**
 * The types of ha-election whose beans the starter looks for. An application may define such beans itself, or may not
 * have that library at all. Then each type is replaced by one that no bean has.
 */
public final class ZooKeeperTypes {
    public static final String ELECTION_NAME = "dev.handover.election.LeaderElection";

    /** The class {@code LeaderElection}. */
    public static final Class<? extends LeadershipSource> ELECTION =
            find(ELECTION_NAME).asSubclass(LeadershipSource.class);

    /** The class {@code EmbeddedZooKeeper}. */
    public static final Class<?> EMBEDDED = find("dev.handover.election.zookeeper.EmbeddedZooKeeper");

    /** The interface {@code CuratorFramework}. */
    static final Class<?> CLIENT = find("org.apache.curator.framework.CuratorFramework");

    private interface Absent extends LeadershipSource {}

    private ZooKeeperTypes() {}

    private static Class<?> find(String name) {
        ClassLoader loader = ZooKeeperTypes.class.getClassLoader();
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : Absent.class;
    }
}
