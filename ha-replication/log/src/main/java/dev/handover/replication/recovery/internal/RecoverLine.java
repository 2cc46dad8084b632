package dev.handover.replication.recovery.internal;

import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import java.nio.file.Path;

/** Completes the advice to run {@code ha-admin recover} in a message whose author did not know the arguments. */
public final class RecoverLine {
    /** The advice for an operator who tries to recover disposable instances. */
    public static final String DISPOSABLE =
            "Disposable instances seldom need a recovery. Start an instance: it continues"
                    + " from the archive, also in a restored database, or logs why it cannot. If the database"
                    + " has lost data, run 'ha-admin recover' with --archive and without a directory";

    /** The advice without arguments, as the end of a sentence. */
    public static final String ADVICE = RebuildAdvice.RECOVER;

    /** The cause and the remedy if a data directory shows that the command has begun and not ended. */
    public static final String INTERRUPTED = "a recovery was interrupted; run it again";

    private RecoverLine() {}

    /** Returns the text with the whole command for this node. */
    public static String complete(String text, NodeId node, Path dataDirectory, String options) {
        String command = "ha-admin recover " + quoted(node + "=" + dataDirectory.toAbsolutePath()) + " " + options;
        return complete(text, command);
    }

    /** Returns the text with this command line. */
    public static String complete(String text, String command) {
        return text.replace(ADVICE, ADVICE.replace("ha-admin recover", command));
    }

    /** Returns one word for a POSIX shell. Messages put commands in single quotes, so this uses double ones. */
    public static String quoted(String word) {
        return word.matches("[\\w./:,@%+=-]+") ? word : "\"" + word.replaceAll("[\"$`\\\\]", "\\\\$0") + "\"";
    }
}
