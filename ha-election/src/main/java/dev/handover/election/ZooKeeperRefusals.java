package dev.handover.election;

import org.apache.zookeeper.KeeperException.Code;

/** Explains ZooKeeper's refusals to operators. */
final class ZooKeeperRefusals {
    private ZooKeeperRefusals() {}

    /** Returns whether the refusal would also occur with a good connection and a quorum. */
    static boolean isLasting(Code code) {
        return switch (code) {
            case OK,
                    BADVERSION,
                    NODEEXISTS,
                    CONNECTIONLOSS,
                    SESSIONEXPIRED,
                    SESSIONMOVED,
                    OPERATIONTIMEOUT,
                    REQUESTTIMEOUT,
                    NOTREADONLY -> false;
            default -> true;
        };
    }

    /** Returns cause and remedy. */
    static String explain(String what, String node, Code code) {
        String remedy =
                switch (code) {
                    case NONODE ->
                        node.equals("/")
                                ? "the chroot at the end of the client's connect string does not exist, and neither does what is above it; create it with zkCli.sh, or correct the connect string"
                                : "a znode above it does not exist";
                    case NOAUTH, AUTHFAILED ->
                        "check this process's credentials (handover.zookeeper.password, ZooKeeperAccess), and the ACL with getAcl in zkCli.sh; or let an administrator create it";
                    case INVALIDACL -> "ZooKeeper does not understand the ACL that the election was given";
                    case NOCHILDRENFOREPHEMERALS -> "the znode above it belongs to a session; use another path";
                    default -> "it is tried again";
                };
        return "ZooKeeper refuses to " + what + " " + node + " with " + code + ": " + remedy;
    }
}
