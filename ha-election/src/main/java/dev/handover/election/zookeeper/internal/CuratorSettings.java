package dev.handover.election.zookeeper.internal;

import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.logging.internal.Loggers;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.framework.AuthInfo;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import org.slf4j.Logger;

/**
 * Reads the settings of an application's Curator client. Handover opens a session of its own with them, because it
 * ends its session to withdraw a node, and replaces one that is stuck.
 */
public final class CuratorSettings {
    private static final Logger LOG = Loggers.of(CuratorSettings.class);

    public static final String TRACKER_ADVICE =
            "Curator replaces the servers of its client by those in the ensemble's own"
                    + " configuration. If these cannot be reached from here, build the client with ensembleTracker(false), or"
                    + " give Handover the connect string, in Spring handover.zookeeper.connect-string";

    /** The name, address and port of a handle's server. ZooKeeper shows them only in the handle's text. */
    private static final Pattern SERVER = Pattern.compile(" remoteserver:([^/ ]*)/([^ ]+)(:[0-9]+) ");

    /** The credentials of a client, and the access list that it gives to new znodes. */
    public record Access(List<AuthInfo> credentials, List<ACL> acl) {}

    private CuratorSettings() {}

    /**
     * Returns the client's servers and chroot.
     *
     * @param hasTls whether the new session has TLS settings
     * @throws IllegalArgumentException if the client is not started, or only the client would use TLS
     */
    public static String connectString(CuratorFramework client, boolean hasTls) {
        if (client.getState() != CuratorFrameworkState.STARTED) {
            throw new IllegalArgumentException("the Curator client is " + client.getState()
                    + "; start it first, in Spring with @Bean(initMethod = \"start\")");
        }
        ZooKeeper handle;
        try {
            handle = client.getZookeeperClient().getZooKeeper();
        } catch (Exception e) {
            throw new IllegalArgumentException("the Curator client cannot open a session; check its settings: " + e, e);
        }
        boolean isSecure = handle.getClientConfig().getBoolean(ZKClientConfig.SECURE_CLIENT);
        if (isSecure && !hasTls && !Boolean.getBoolean(ZKClientConfig.SECURE_CLIENT)) {
            throw new IllegalArgumentException("the Curator client uses TLS, whose settings Handover does not copy;"
                    + " set tls(ZooKeeperTls), in Spring handover.zookeeper.ssl.bundle");
        }
        String servers = client.getZookeeperClient().getCurrentConnectionString();
        QuorumVerifier tracked = client.getCurrentConfig();
        return tracked == null || tracked.getAllMembers().isEmpty()
                ? servers
                : withServerOf(handle.toString(), servers);
    }

    /** Curator's tracker overwrites the application's addresses. Only the one that is in use can still be had. */
    public static String withServerOf(String handle, String connectString) {
        Matcher server = SERVER.matcher(handle);
        if (!server.find()) {
            return connectString;
        }
        String address = server.group(2) + server.group(3);
        String name = server.group(1).isEmpty() ? address : server.group(1) + server.group(3);
        List<String> listed = List.of(ConnectStrings.servers(connectString).split(",", -1));
        if (listed.contains(name) || listed.contains(address)) {
            return connectString;
        }
        LOG.warn(
                "Handover uses {}, and {}, to which the Curator client is connected. {}", listed, name, TRACKER_ADVICE);
        return name + "," + connectString;
    }

    /**
     * Returns the client's credentials, and the access list that it would give this znode.
     *
     * @throws IllegalArgumentException if the list needs credentials, and this implementation does not reveal them
     */
    public static ZooKeeperAccess access(CuratorFramework client, String path) {
        List<ACL> acl = accessList(client, path);
        try {
            return new ZooKeeperAccess(new Access(credentials(client), acl));
        } catch (ReflectiveOperationException | InaccessibleObjectException | ClassCastException e) {
            if (acl.equals(ZooKeeperAccess.OPEN.acl())) {
                LOG.warn(
                        "Handover connects without credentials, because {} does not reveal them ({}). If ZooKeeper"
                                + " needs some, set access(ZooKeeperAccess), in Spring handover.zookeeper.username",
                        client.getClass().getName(),
                        e.toString());
                return ZooKeeperAccess.OPEN;
            }
            throw new IllegalArgumentException(
                    "Handover knows the clients of CuratorFrameworkFactory in Curator 5.7 to 5.9, and cannot copy the"
                            + " settings of "
                            + client.getClass().getName()
                            + "; set access(ZooKeeperAccess), in Spring handover.zookeeper.connect-string and the"
                            + " credentials beside it",
                    e);
        }
    }

    /** Reads the list from a request that is never sent. */
    private static List<ACL> accessList(CuratorFramework client, String path) {
        try {
            return ((CreateRequest) client.usingNamespace(null)
                            .transactionOp()
                            .create()
                            .forPath(path)
                            .get()
                            .toRequestRecord())
                    .getAcl();
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "the Curator client has no access list for " + path + "; check the path and its ACLProvider: " + e,
                    e);
        }
    }

    /** Neither Curator nor ZooKeeper has an accessor for credentials. A view with a namespace refers to its client. */
    private static List<AuthInfo> credentials(Object client) throws ReflectiveOperationException {
        for (Class<?> type = client.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals("authInfos")) {
                    return ((List<?>) read(field, client))
                            .stream().map(AuthInfo.class::cast).toList();
                }
                if (field.getName().equals("client") && CuratorFramework.class.isAssignableFrom(field.getType())) {
                    return credentials(read(field, client));
                }
            }
        }
        throw new NoSuchFieldException("authInfos");
    }

    private static Object read(Field field, Object client) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(client);
    }
}
