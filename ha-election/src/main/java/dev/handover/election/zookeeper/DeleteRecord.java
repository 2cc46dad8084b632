package dev.handover.election.zookeeper;

import static dev.handover.coordination.RecordStore.NOT_EXISTING;

import dev.handover.coordination.RecordOutcome;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/**
 * Removes a record if its version is still the expected one. A record that is missing counts as removed, whichever
 * process has removed it.
 */
final class DeleteRecord extends ZooKeeperOperation<RecordOutcome> {
    private final ZooKeeperSession session;
    private final KnownRecords known;
    private final String path;
    private final int expectedVersion;

    DeleteRecord(ZooKeeperSession session, KnownRecords known, String path, int expectedVersion) {
        super("deletion of " + path);
        this.session = session;
        this.known = known;
        this.path = path;
        this.expectedVersion = expectedVersion;
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        if (isDone()) {
            return; // reported as in doubt, so nothing more is sent
        }
        zooKeeper.delete(
                path,
                expectedVersion,
                (rc, p, context) -> {
                    Code code = Code.get(rc);
                    if (code == Code.BADVERSION) {
                        resolveOutcome(zooKeeper);
                    } else {
                        deleted(code);
                    }
                },
                null);
    }

    @Override
    void unanswered(String cause) {
        complete(new RecordOutcome.InDoubt(cause));
    }

    private void deleted(Code code) {
        if (code == Code.OK || code == Code.NONODE) {
            known.forget(path);
            complete(new RecordOutcome.Applied(NOT_EXISTING));
        } else {
            retryOrFail(session, code, path);
        }
    }

    private void resolveOutcome(ZooKeeper zooKeeper) {
        ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
            Code code = Code.get(rc);
            if (code == Code.OK) {
                complete(new RecordOutcome.Conflict(ZooKeeperRequests.record(path, data, stat.getVersion())));
            } else {
                deleted(code);
            }
        });
    }
}
