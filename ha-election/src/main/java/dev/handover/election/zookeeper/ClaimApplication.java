package dev.handover.election.zookeeper;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Records to which application the default cluster belongs. Its result is the refusal of any other application, or an
 * empty text. The claim is no record, because it concerns this place, and must not move with a backup.
 */
final class ClaimApplication extends ZooKeeperOperation<String> {
    private final ZooKeeperSession session;
    private final String path;
    private final List<String> names;
    private final boolean creates;

    /**
     * @param names under which the application is admitted. It claims with the first, which is empty if it has none
     * @param creates whether a missing claim is created
     */
    ClaimApplication(ZooKeeperSession session, Paths paths, List<String> names, boolean creates) {
        super("claim of " + paths.root());
        this.session = session;
        this.names = names;
        this.creates = creates;
        path = paths.root() + "/application";
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
            switch (Code.get(rc)) {
                case OK -> complete(refusal(data));
                case NONODE -> missing(zooKeeper);
                default -> trouble(Code.get(rc), path);
            }
        });
    }

    private void missing(ZooKeeper zooKeeper) {
        if (!creates) {
            complete("");
            return;
        }
        zooKeeper.create(
                path,
                names.get(0).getBytes(StandardCharsets.UTF_8),
                session.acl(),
                CreateMode.PERSISTENT,
                (rc, p, context, name) -> {
                    switch (Code.get(rc)) {
                        case OK -> complete("");
                        case NODEEXISTS -> attempt(zooKeeper);
                        case NONODE ->
                            ZooKeeperRequests.createParents(
                                    zooKeeper, path, session.acl(), () -> attempt(zooKeeper), this::trouble);
                        default -> trouble(Code.get(rc), path);
                    }
                },
                null);
    }

    private void trouble(Code code, String where) {
        retryOrFail(session, code, where);
    }

    private String refusal(byte @Nullable [] claim) {
        String owner = claim == null ? "" : new String(claim, StandardCharsets.UTF_8);
        return names.contains(owner)
                ? ""
                : "the default cluster in this ZooKeeper belongs to " + application(owner) + ", and this is "
                        + application(names.get(0)) + ". Both would share their sessions, jobs and state. Give this"
                        + " application its own handover.cluster. Only if"
                        + " the stored state is its own, as after a change of its name, run in zkCli.sh: delete "
                        + path;
    }

    private static String application(String name) {
        return name.isEmpty() ? "an application without a name" : "the application '" + name + "'";
    }
}
