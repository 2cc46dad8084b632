package dev.handover.election.zookeeper.internal;

import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.logging.internal.Loggers;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;

/** Finds znodes that were created before their application had an access list. */
public final class OpenZnodes {
    private static final Logger LOG = Loggers.of(OpenZnodes.class);

    private OpenZnodes() {}

    /**
     * Logs a warning if every client may change the znode although the application wants to restrict that. Does not
     * wait for the answer.
     *
     * @param path znode above everything that the application has created
     * @param wanted access of the znodes that the application creates
     */
    public static void warn(ZooKeeper zooKeeper, String path, ZooKeeperAccess wanted) {
        if (AccessLists.isOpen(wanted.acl())) {
            return;
        }
        zooKeeper.getACL(
                path,
                new Stat(),
                (rc, p, context, acl, stat) -> {
                    if (rc == Code.OK.intValue() && AccessLists.isOpen(acl)) {
                        LOG.warn(
                                "Every client of ZooKeeper may change {}, which is older than the access list of this process."
                                        + " When all instances have their credentials, close it in zkCli.sh:"
                                        + " 'addauth digest USER:PASSWORD', then 'setAcl -R {} {}'",
                                path,
                                path,
                                describe(wanted));
                    }
                },
                null);
    }

    private static String describe(ZooKeeperAccess access) {
        return access.acl().stream().map(AccessLists::format).collect(Collectors.joining(","));
    }
}
