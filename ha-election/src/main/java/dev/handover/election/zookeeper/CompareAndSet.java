package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;

import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.Arrays;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Stores content if the version is still the expected one (R10). Without errors this takes one request. After every
 * answer other than success, {@code sync} and a read decide:
 *
 * <ul>
 *   <li>the proposal itself is stored: applied, whichever attempt did it;
 *   <li>the version is still the expected one: the same bytes are sent again. At most one of the attempts in progress
 *   can find the expected version;
 *   <li>anything else: conflict. No attempt in progress can find the expected version any more, because versions only
 *   grow.
 * </ul>
 */
abstract class CompareAndSet<O> extends ZooKeeperOperation<O> implements AsyncCallback.StatCallback {
    private final ZooKeeperSession session;
    private final String path;
    private final int expectedVersion;
    private final byte[] content;
    private boolean inDoubt;

    CompareAndSet(ZooKeeperSession session, String path, int expectedVersion, byte[] content) {
        super("compare-and-set of " + path);
        this.session = session;
        this.path = path;
        this.expectedVersion = expectedVersion;
        this.content = content;
    }

    /** Returns the outcome if the content is stored with this version. */
    abstract O applied(int version);

    /**
     * Returns the outcome if something else is stored, or nothing if the version is
     * {@link dev.handover.coordination.ConfigurationStore#NOT_EXISTING}.
     */
    abstract O conflict(byte @Nullable [] data, int version) throws MalformedContentException;

    abstract O inDoubt(String cause);

    /** Called with each content that ZooKeeper has confirmed. */
    void seen(byte[] data, Stat stat) {}

    @Override
    void attempt(ZooKeeper zooKeeper) {
        if (inDoubt) {
            resolve(zooKeeper);
        } else {
            write(zooKeeper);
        }
    }

    @Override
    void unanswered(String cause) {
        complete(inDoubt(cause));
    }

    private void write(ZooKeeper zooKeeper) {
        if (isDone()) {
            return; // reported as in doubt, so nothing more is sent
        }
        if (expectedVersion == NOT_EXISTING) {
            zooKeeper.create(
                    path,
                    content,
                    session.acl(),
                    CreateMode.PERSISTENT,
                    (rc, p, context, name, stat) -> written(zooKeeper, Code.get(rc), stat),
                    null);
        } else {
            update(zooKeeper);
        }
    }

    /** Sends the write of a failover. It uses no lambda, because linking it would take time during the failover. */
    private void update(ZooKeeper zooKeeper) {
        zooKeeper.setData(path, content, expectedVersion, this, zooKeeper);
    }

    @Override
    public void processResult(int rc, String ignored, Object context, @Nullable Stat stat) {
        written((ZooKeeper) context, Code.get(rc), stat);
    }

    private void written(ZooKeeper zooKeeper, Code code, @Nullable Stat stat) {
        if (code == Code.OK && stat != null) {
            seen(content, stat);
            complete(applied(stat.getVersion()));
        } else if (code == Code.BADVERSION || code == Code.NODEEXISTS) {
            resolve(zooKeeper);
        } else if (code == Code.NONODE) {
            if (expectedVersion == NOT_EXISTING) {
                ZooKeeperRequests.createParents(
                        zooKeeper, path, session.acl(), created -> afterParents(zooKeeper, created));
            } else {
                resolve(zooKeeper);
            }
        } else {
            trouble(code);
        }
    }

    private void afterParents(ZooKeeper zooKeeper, ZooKeeperRequests.Creation parent) {
        if (parent.isThere()) {
            write(zooKeeper);
        } else {
            trouble(parent.code(), parent.path());
        }
    }

    private void trouble(Code code) {
        trouble(code, path);
    }

    private void trouble(Code code, String where) {
        inDoubt |= transientTrouble(code);
        retryOrFail(session, code, where);
    }

    private void resolve(ZooKeeper zooKeeper) {
        inDoubt = true;
        ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
            Code code = Code.get(rc);
            if (code == Code.OK) {
                seen(data == null ? new byte[0] : data, stat);
                decide(data, stat.getVersion());
            } else if (code == Code.NONODE) {
                decide(null, NOT_EXISTING);
            } else {
                trouble(code);
            }
        });
    }

    private void decide(byte @Nullable [] stored, int version) {
        if (version == expectedVersion) {
            inDoubt = false;
            session.again(this, "the version was still " + expectedVersion + " when an attempt was resolved");
        } else if (version != NOT_EXISTING && Arrays.equals(stored, content)) {
            complete(applied(version));
        } else {
            try {
                complete(conflict(stored, version));
            } catch (MalformedContentException e) {
                fail(e);
            }
        }
    }
}
