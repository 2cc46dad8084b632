package dev.handover.continuity.internal.support;

import dev.handover.logging.internal.Passwords;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The rules for text in the records of the configuration store. */
public final class RecordText {

    /** Maximum length of a text that comes from outside, such as a message of an event. */
    private static final int MAX_TEXT = 200;

    private RecordText() {}

    /** Returns the text, cut off at the maximum length. */
    public static String shortened(String whole) {
        String text = Passwords.masked(whole);
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT - 1) + "…";
    }

    /**
     * Returns the lines of a record after the first one, which names its format.
     *
     * @throws IllegalArgumentException if it names another format
     */
    public static List<String> linesAfter(String format, byte[] content) {
        List<String> lines = new String(content, StandardCharsets.UTF_8).lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(format)) {
            throw new IllegalArgumentException("it begins with '" + (lines.isEmpty() ? "" : lines.get(0))
                    + "', expected '" + format + "': a later release wrote it");
        }
        return lines.subList(1, lines.size());
    }
}
