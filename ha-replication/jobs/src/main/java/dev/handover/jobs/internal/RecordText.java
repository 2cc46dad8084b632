package dev.handover.jobs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.coordination.RecordStore;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Names and text of the records of jobs: a line with the format, and then lines such as {@code state=IDLE}. */
final class RecordText {
    private static final int LONGEST_TEXT = 200;

    private RecordText() {}

    /** Returns the beginning of a foreign text, fit for a line or a field. */
    static String firstLine(String text) {
        return firstLine(text, LONGEST_TEXT);
    }

    static String firstLine(String text, int longest) {
        int fit = 0;
        while (fit < Math.min(text.length(), longest) && !isUnfit(text.charAt(fit))) {
            fit++;
        }
        if (fit == text.length()) {
            return text;
        }
        StringBuilder line = new StringBuilder();
        text.chars()
                .limit(longest)
                .takeWhile(c -> c != '\n' && c != '\r')
                .forEach(c -> line.append(isUnfit(c) ? ' ' : (char) c));
        return line.toString();
    }

    private static boolean isUnfit(int c) {
        return Character.isISOControl(c) || Character.isSurrogate((char) c);
    }

    /** Returns a line, or nothing if there is no value. */
    static String line(String key, @Nullable Object value) {
        return value == null || value.equals("") ? "" : key + "=" + value + "\n";
    }

    /** Joins fields that have no control characters. */
    static String join(Object... fields) {
        return Arrays.stream(fields).map(String::valueOf).collect(Collectors.joining("\t"));
    }

    /** Returns at least this number of fields. Later releases may append others. */
    static List<String> split(String text, int fields) {
        List<String> all = List.of(text.split("\t", -1));
        if (all.size() < fields) {
            throw new IllegalArgumentException("'" + text + "' has fewer than " + fields + " fields");
        }
        return all;
    }

    /** Returns the values whose keys are the prefix and 0, 1, 2 and so on. */
    static List<String> numbered(Map<String, String> values, String prefix) {
        List<String> all = new ArrayList<>();
        for (String value = values.get(prefix + 0); value != null; value = values.get(prefix + all.size())) {
            all.add(value);
        }
        return all;
    }

    static @Nullable Instant time(Map<String, String> values, String key) {
        String text = values.get(key);
        return text == null ? null : Instant.parse(text);
    }

    /** Returns a name that the store accepts. */
    static String name(String wanted) {
        String name = wanted.replaceAll("[^A-Za-z0-9_.:-]", ".");
        return name.length() <= RecordStore.MAX_NAME
                ? name
                : name.substring(0, RecordStore.MAX_NAME - 9) + "-" + Integer.toHexString(name.hashCode());
    }

    /**
     * Decodes a record. Lines that only later releases know are ignored.
     *
     * @throws IllegalArgumentException if the record is damaged or has another format
     */
    static <T> T decode(byte[] content, String format, Function<Map<String, String>, T> decoder) {
        String text = new String(content, UTF_8);
        Map<String, String> values = new HashMap<>();
        text.lines()
                .filter(line -> line.indexOf('=') > 0)
                .forEach(line ->
                        values.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1)));
        try {
            if (!text.startsWith(format + "\n")) {
                throw new IllegalArgumentException("it does not begin with '" + format + "'");
            }
            return decoder.apply(values);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException("the record of a job's runs cannot be read: " + e.getMessage(), e);
        }
    }
}
