package dev.handover.testkit;

import dev.handover.replication.Command;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A command of a check.
 *
 * @param number position in the log, from 1
 * @param description text for messages
 */
record CheckedCommand(int number, byte[] payload, String description) {
    /** A time in November 2023, which reveals a state machine that compares it with a clock. */
    private static final long FIRST_MILLIS = 1_700_000_000_000L;

    private static final int MAX_TEXT = 300;
    private static final int MAX_BYTES = 64;

    /** Returns the command as it is in the log. The time advances by one second for each command. */
    Command entry() {
        return new Command(number, 1, FIRST_MILLIS + number * 1000L, payload.clone());
    }

    String in(List<CheckedCommand> log) {
        return "command " + number + " of " + log.size() + ", " + description + ",";
    }

    /** Returns the bytes as text if they are valid text, and in hexadecimal otherwise. */
    static String text(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.chars().noneMatch(c -> Character.isISOControl(c) && !Character.isWhitespace(c))) {
                return "'" + (text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "…" : text) + "'";
            }
        } catch (CharacterCodingException e) {
            // not a text
        }
        return bytes.length + " bytes "
                + HexFormat.of().formatHex(Arrays.copyOf(bytes, Math.min(bytes.length, MAX_BYTES)))
                + (bytes.length > MAX_BYTES ? "…" : "");
    }
}
