package dev.handover.replication.internal.node;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/** Fits the lines of an answer to an operator's tool into a message. A fault can quote an exception of any length. */
public final class AdminText {
    /** Also fits into the frames of a tool, which does not know the node's limit. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_UTF8_BYTES = 3;

    private AdminText() {}

    /** Returns the size in bytes up to which an answer is not cut. */
    static int limit(int maxMessageBytes) {
        return Math.min(MAX_BYTES, maxMessageBytes);
    }

    /** Returns the text, with its long lines cut if it is too large. All lines stay, because tools parse them. */
    public static String fitted(String text, int maxMessageBytes) {
        int limit = limit(maxMessageBytes);
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes <= limit) {
            return text;
        }
        String note = " ... (cut: the answer has " + bytes + " bytes, and at most " + limit
                + " are sent; see the node's log)";
        int most = Math.max(
                note.length(), limit / MAX_UTF8_BYTES / (int) text.lines().count() - note.length());
        return text.lines()
                .map(line -> line.length() <= most ? line : line.substring(0, most) + note)
                .collect(Collectors.joining("\n"));
    }
}
