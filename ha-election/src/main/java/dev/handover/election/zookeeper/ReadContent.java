package dev.handover.election.zookeeper;

import dev.handover.election.zookeeper.internal.MalformedContentException;
import java.util.Optional;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/** Reads the content of a znode, linearizably. */
final class ReadContent<T> extends ZooKeeperOperation<Optional<T>> {
    private final ZooKeeperSession session;
    private final String path;
    private final Decoder<T> decoder;

    ReadContent(ZooKeeperSession session, String path, Decoder<T> decoder) {
        super("read of " + path);
        this.session = session;
        this.path = path;
        this.decoder = decoder;
    }

    @Override
    void attempt(ZooKeeper zooKeeper) {
        ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
            Code code = Code.get(rc);
            if (code == Code.OK) {
                try {
                    complete(Optional.of(decoder.decode(path, data, stat)));
                } catch (MalformedContentException e) {
                    fail(e);
                }
            } else if (code == Code.NONODE) {
                decoder.missing(path);
                complete(Optional.empty());
            } else {
                retryOrFail(session, code, path);
            }
        });
    }
}
