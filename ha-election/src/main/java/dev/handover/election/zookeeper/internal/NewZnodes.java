package dev.handover.election.zookeeper.internal;

import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.logging.internal.Loggers;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZooKeeperSaslClient;
import org.apache.zookeeper.data.ACL;
import org.slf4j.Logger;

/**
 * Decides the access list of the znodes that a process creates below one path. A list that the user has set applies as
 * it is. Without one, a client with a login makes a new path private, and continues an existing path with the list that
 * it has, because running instances may have another login, or none. Any thread.
 */
public final class NewZnodes {
    private static final Logger LOG = Loggers.of(NewZnodes.class);

    private final ZooKeeperAccess access;
    private final String path;
    private volatile List<ACL> acl;
    private volatile boolean isDecided;

    /** @param path znode above everything that the process creates */
    public NewZnodes(ZooKeeperAccess access, String path) {
        this.access = access;
        this.path = path;
        acl = access.acl();
    }

    /** Returns the list for a new znode. */
    public List<ACL> acl() {
        return acl;
    }

    /**
     * Decides the list, once, and warns of an open path. Call it when the handle is connected.
     *
     * @param ready runs when znodes may be created, before later requests are answered; never if the connection is lost
     */
    public void decide(ZooKeeper zooKeeper, Runnable ready) {
        boolean mayBePrivate = access.hasDefaultAcl()
                ? hasPassword() || zooKeeper.getSaslClient() != null
                : !AccessLists.isOpen(access.acl());
        if (isDecided || !mayBePrivate) {
            ready.run();
            return;
        }
        zooKeeper.getACL(
                path,
                null,
                (rc, p, context, found, stat) -> {
                    Code code = Code.get(rc);
                    if (code != Code.CONNECTIONLOSS && code != Code.SESSIONEXPIRED && code != Code.AUTHFAILED) {
                        answered(zooKeeper, code, found);
                        ready.run();
                    }
                },
                null);
    }

    private void answered(ZooKeeper zooKeeper, Code code, List<ACL> found) {
        ZooKeeperSaslClient sasl = zooKeeper.getSaslClient(); // the client sends no request before its login has ended
        boolean hasLogin = hasPassword() || (sasl != null && sasl.isComplete());
        List<ACL> wanted = access.acl();
        if (access.hasDefaultAcl() && hasLogin) {
            wanted = ZooDefs.Ids.CREATOR_ALL_ACL;
            if (!adopt(code, found)) {
                acl = wanted;
            }
        }
        isDecided = true;
        if (code == Code.OK && AccessLists.isOpen(found) && !AccessLists.isOpen(wanted)) {
            LOG.warn(
                    "Every client of ZooKeeper may change {}, which is older than the login of this process. When all"
                            + " instances have their credentials, log in with zkCli.sh, and run 'setAcl -R {} {}'. See"
                            + " docs/operations/zookeeper-security.md#protect-a-running-cluster",
                    path,
                    path,
                    wanted.stream().map(AccessLists::format).collect(Collectors.joining(",")));
        }
    }

    private boolean hasPassword() {
        return access.credentials().stream().anyMatch(one -> one.getScheme().equals("digest"));
    }

    /** Takes the list in an answer to {@code getACL}, and returns whether the answer has shown it. */
    public boolean adopt(Code code, List<ACL> found) {
        // Without the permission ADMIN, ZooKeeper shows an x in place of each password's hash.
        boolean isKnown = code == Code.OK
                && found.stream().noneMatch(one -> one.getId().getId().endsWith(":x"));
        if (isKnown) {
            acl = found;
        }
        return isKnown;
    }
}
