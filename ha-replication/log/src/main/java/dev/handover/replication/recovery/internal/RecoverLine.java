package dev.handover.replication.recovery.internal;

import dev.handover.NodeId;
import dev.handover.replication.protocol.RebuildAdvice;
import java.nio.file.Path;

/** Completes the advice to run {@code ha-admin recover} in a message whose author did not know the arguments. */
public final class RecoverLine {
    /** The advice without arguments, as the end of a sentence. */
    public static final String ADVICE = RebuildAdvice.RECOVER;

    private RecoverLine() {}

    /** Returns the text with the whole command for this node. */
    public static String complete(String text, NodeId node, Path dataDirectory, String options) {
        String command = "ha-admin recover " + quoted(node + "=" + dataDirectory.toAbsolutePath()) + " " + options;
        return text.replace(ADVICE, ADVICE.replace("ha-admin recover", command));
    }

    /** Returns one word for a POSIX shell. Messages put commands in single quotes, so this uses double ones. */
    public static String quoted(String word) {
        return word.matches("[\\w./:,@%+=-]+") ? word : "\"" + word.replaceAll("[\"$`\\\\]", "\\\\$0") + "\"";
    }
}
