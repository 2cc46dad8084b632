package dev.handover.election.zookeeper;

import dev.handover.election.zookeeper.internal.AccessLists;
import dev.handover.election.zookeeper.internal.CuratorSettings;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.curator.framework.AuthInfo;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/**
 * Says how this process authenticates itself to ZooKeeper, and which clients may use the znodes that it creates:
 *
 * <pre>{@code
 * ZooKeeperAccess access = ZooKeeperAccess.digest("orders", password);
 * ZooKeeperConfigurationStore.builder("zk1:2181,zk2:2181").cluster("orders").access(access).build()
 * LeaderElection.builder("zk1:2181,zk2:2181", "/jobs/billing").access(access)...
 * }</pre>
 *
 * <p>All instances of a cluster or an election need the same access. The password goes to the server in clear text, so
 * use {@link ZooKeeperTls} with it. ZooKeeper does not check the password when a client connects. With a wrong
 * password, each operation is refused with {@code NOAUTH}. {@code docs/operations/zookeeper-security.md} has the
 * steps that protect the znodes of a running cluster. Immutable.
 */
public final class ZooKeeperAccess {
    /**
     * No credentials: the default. Znodes are open to every client of ZooKeeper, unless the JVM has a SASL login. Then
     * a new cluster or election admits only that login, and an existing one keeps its access list.
     */
    public static final ZooKeeperAccess OPEN = new ZooKeeperAccess(List.of(), ZooDefs.Ids.OPEN_ACL_UNSAFE, true);

    private final List<AuthInfo> credentials;
    private final List<ACL> acl;
    private final boolean hasDefaultAcl;

    /**
     * Creates the access of a Curator client. Not for applications.
     *
     * @hidden
     */
    public ZooKeeperAccess(CuratorSettings.Access copied) {
        this(copied.credentials(), copied.acl(), copied.acl().equals(ZooDefs.Ids.OPEN_ACL_UNSAFE));
    }

    private ZooKeeperAccess(List<AuthInfo> credentials, List<ACL> acl, boolean hasDefaultAcl) {
        this.credentials = credentials;
        this.acl = List.copyOf(acl);
        this.hasDefaultAcl = hasDefaultAcl;
    }

    /**
     * Returns the access of a user with a password, ZooKeeper's {@code digest} scheme. Only this user may read and
     * change the znodes that are created, unless {@link #withAcl} says otherwise.
     *
     * @throws IllegalArgumentException if the user or the password is empty, or the user's name contains a colon
     */
    public static ZooKeeperAccess digest(String user, String password) {
        if (user.isBlank() || user.indexOf(':') >= 0) {
            throw new IllegalArgumentException(
                    "ZooKeeper user '" + user + "' cannot be used; give a name without a colon");
        }
        if (password.isEmpty()) {
            throw new IllegalArgumentException("the password of ZooKeeper user '" + user + "' is empty; set it");
        }
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return new ZooKeeperAccess(List.of(new AuthInfo("digest", pair)), ZooDefs.Ids.CREATOR_ALL_ACL, false);
    }

    /**
     * Returns the access of a process whose connection authenticates it: by its client certificate ({@link
     * ZooKeeperTls#key}, scheme {@code x509}) or by a SASL login (the JVM's login configuration, scheme {@code sasl}).
     *
     * @param entries of the access list, as for {@link #withAcl(String...)}. They have to name all instances, because
     *     each may have its own certificate
     */
    public static ZooKeeperAccess ofConnection(String... entries) {
        return OPEN.withAcl(entries);
    }

    /** Returns the same credentials with another access list for the znodes that are created. */
    public ZooKeeperAccess withAcl(List<ACL> newAcl) {
        if (newAcl.isEmpty()) {
            throw new IllegalArgumentException(
                    "an empty access list would lock everybody out; give at least one entry");
        }
        return new ZooKeeperAccess(credentials, newAcl, false);
    }

    /**
     * Returns the same credentials with another access list for the znodes that are created.
     *
     * @param entries {@code scheme:id:permissions} as in {@code zkCli.sh}, such as {@code x509:CN=orders-1:cdrwa};
     *     {@code auth::cdrwa} stands for the creator, {@code world:anyone:r} for everybody
     * @throws IllegalArgumentException if an entry is malformed; the message names it
     */
    public ZooKeeperAccess withAcl(String... entries) {
        return withAcl(Arrays.stream(entries).map(AccessLists::parse).toList());
    }

    /** Returns the credentials, for {@code CuratorFrameworkFactory.Builder.authorization} of a client of your own. */
    public List<AuthInfo> credentials() {
        return credentials;
    }

    /** Returns the access list of the znodes that are created. */
    public List<ACL> acl() {
        return acl;
    }

    /**
     * Returns whether the access list is open only because none was chosen. Not for applications.
     *
     * @hidden
     */
    public boolean hasDefaultAcl() {
        return hasDefaultAcl;
    }

    @Override
    public String toString() {
        return "ZooKeeperAccess["
                + credentials.stream().map(AuthInfo::getScheme).toList() + ", "
                + acl.stream().map(AccessLists::format).toList() + "]"; // no passwords
    }
}
