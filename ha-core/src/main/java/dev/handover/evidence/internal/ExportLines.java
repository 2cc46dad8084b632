package dev.handover.evidence.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from a text that is no longer in the form in which it was exported: with other line ends, blanks, marks
 * or quotes, wrapped by a mail program, or formatted by a program for JSON. The hash of each record shows whether it
 * was read correctly, so a changed record is never accepted.
 */
final class ExportLines {
    /** One line, or several lines into which one record was wrapped. */
    record Line(int number, String text, @Nullable HashedRecord record) {}

    /** Maximum number of line breaks in a record for which all combinations of a blank and nothing are tried. */
    private static final int MAX_BREAKS = 10;
    /** Maximum number of lines of one wrapped record. No record that was written is longer. */
    private static final int MAX_LINES = 2000;

    private static final Pattern LINE_END = Pattern.compile("\\r*\\n|\\r");
    /** Blanks and byte order marks around a line. {@code AROUND} adds the marks of quoted mails and JSON arrays. */
    private static final String BLANK = " \t\f\u000b\u00a0\ufeff\ufffd";

    private static final String AROUND = BLANK + "[],>";

    private static final Pattern QUOTES = Pattern.compile("[\\u201c-\\u201f\\u00ab\\u00bb]");
    /** Beginning of the output of {@code evidence export --json}. */
    private static final Pattern ANSWER = Pattern.compile("\\s*\\{\\s*\"export\"");

    private static final Pattern MAILED = Pattern.compile("=(?:3D|[ \\t]*\\r?\\n)");

    private ExportLines() {}

    /** Returns the lines that are not empty. */
    static List<Line> of(String export) {
        if (ANSWER.matcher(export).lookingAt()) {
            try {
                return read(FlatJson.required(FlatJson.read(export.strip()), "export", String.class));
            } catch (IllegalArgumentException e) {
                return read(export);
            }
        }
        List<Line> lines = read(export);
        if (isWhole(lines) || !MAILED.matcher(export).find()) {
            return lines;
        }
        List<Line> unquoted = read(StoredText.unquoted(export));
        return count(unquoted) > count(lines) ? unquoted : lines;
    }

    private static boolean isWhole(List<Line> lines) {
        return count(lines) == lines.size();
    }

    private static long count(List<Line> lines) {
        return lines.stream().filter(line -> line.record() != null).count();
    }

    private static List<Line> read(String export) {
        String[] raw = LINE_END.split(export, -1);
        List<Line> lines = new ArrayList<>();
        for (int i = 0; i < raw.length; i++) {
            String line = stripped(raw[i]);
            if (line.isEmpty()) {
                continue;
            }
            HashedRecord record = recordOrNull(line);
            int next = i + 1;
            if (record == null && line.startsWith("{")) {
                while (next < raw.length
                        && next - i < MAX_LINES
                        && !stripped(raw[next]).startsWith("{")) {
                    next++;
                }
                record = joined(List.of(raw).subList(i, next));
            }
            lines.add(new Line(i + 1, line, record));
            i = record == null ? i : next - 1;
        }
        return lines;
    }

    private static String stripped(String line) {
        int begin = skip(line, 0, 1, AROUND);
        if (begin == line.length()) {
            return "";
        }
        int end = skip(line, line.length() - 1, -1, AROUND) + 1;
        if (line.charAt(begin) != '{') { // a part of a record that was wrapped
            begin = skip(line, 0, 1, BLANK);
            begin = line.charAt(begin) == '>' ? skip(line, begin + 1, 1, BLANK) : begin;
        }
        return line.substring(begin, line.charAt(end - 1) == '}' ? end : skip(line, line.length() - 1, -1, BLANK) + 1);
    }

    private static int skip(String line, int from, int step, String characters) {
        int at = from;
        while (at >= 0 && at < line.length() && characters.indexOf(line.charAt(at)) >= 0) {
            at += step;
        }
        return at;
    }

    /**
     * Returns the record that was wrapped into these lines; null if they contain none. Each line break has either
     * replaced a blank or was inserted.
     */
    private static @Nullable HashedRecord joined(List<String> parts) {
        List<String> stripped = new ArrayList<>();
        for (String part : parts) {
            String text = stripped(part);
            if (!text.isEmpty()) {
                stripped.add(text);
            }
        }
        int breaks = stripped.size() - 1;
        HashedRecord record = recordOrNull(String.join("", parts).strip()); // keeps blanks beside the line breaks
        record = record == null ? recordOrNull(String.join("", stripped)) : record;
        record = record == null && breaks > 0 ? recordOrNull(String.join(" ", stripped)) : record;
        for (int blanks = 1; record == null && breaks <= MAX_BREAKS && blanks < (1 << breaks) - 1; blanks++) {
            StringBuilder line = new StringBuilder(stripped.get(0));
            for (int i = 0; i < breaks; i++) {
                line.append((blanks >> i & 1) == 0 ? "" : " ").append(stripped.get(i + 1));
            }
            record = recordOrNull(line.toString());
        }
        return record;
    }

    /** Returns null if the line is not a record, or the record was changed. */
    private static @Nullable HashedRecord recordOrNull(String line) {
        try {
            return HashedRecord.read(line);
        } catch (RuntimeException e) { // also thrown for a name or time that is not valid
            if (!line.startsWith("{") || !line.endsWith("}")) {
                return null;
            }
        }
        try {
            return HashedRecord.read(FlatJson.write(fields(line)));
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static Map<String, @Nullable Object> fields(String line) {
        try {
            return FlatJson.read(line);
        } catch (IllegalArgumentException e) { // word processors and mail programs replace the quotes
            return FlatJson.read(QUOTES.matcher(line).replaceAll("\""));
        }
    }

    /** Returns a known reason why a line cannot be read as a record; empty if there is none. */
    static String form(String line) {
        if (line.startsWith("\"number\"") || line.startsWith("number,") || line.startsWith("\"number\";")) {
            return "this is a table for people (--csv); check the lines of 'evidence export' without --csv";
        }
        try {
            List<String> names = List.copyOf(fields(line).keySet());
            boolean isSorted = names.containsAll(List.of("number", "previous", "hash"))
                    && !(names.get(0).equals("number")
                            && names.get(names.size() - 1).equals("hash"));
            return isSorted
                    ? "a program has sorted the fields of the record, which cannot be undone; check the file as it was"
                            + " exported"
                    : "";
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
