package dev.handover.election.zookeeper.internal;

import dev.handover.coordination.StoreRefusedException;
import java.nio.charset.StandardCharsets;

/** Thrown when the content of a znode cannot be understood. The message names path, problem, content and remedy. */
public final class MalformedContentException extends StoreRefusedException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN = 1000;

    /** Creates the exception without path and content, which are added later because the codecs do not know them. */
    public MalformedContentException(String problem) {
        super(problem);
    }

    private MalformedContentException(String message, MalformedContentException cause) {
        super(message, cause);
    }

    public MalformedContentException at(String path, byte[] content) {
        return new MalformedContentException(
                "Cannot read " + path + ": " + getMessage() + ". It holds " + content.length + " bytes:\n"
                        + shown(content)
                        + "\nIf a newer release wrote it, upgrade this node. Otherwise stop all nodes of the cluster and put back"
                        + " the content of before with ZooKeeper's zkCli.sh (set " + path
                        + " ...), with no epoch below the highest one"
                        + " in the nodes' logs",
                this);
    }

    private static String shown(byte[] content) {
        String text = new String(content, 0, Math.min(content.length, SHOWN), StandardCharsets.UTF_8);
        return content.length > SHOWN ? text + "..." : text;
    }
}
