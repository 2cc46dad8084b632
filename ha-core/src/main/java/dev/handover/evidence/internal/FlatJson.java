package dev.handover.evidence.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one JSON object (RFC 8259) without nested objects: the values are {@link String}, {@link Long},
 * {@link Boolean} or null. The output of {@link #write} can still be read after another program has changed its spaces
 * and escapes.
 */
public final class FlatJson {
    private static final int FIRST_PRINTABLE = ' ';

    private final String text;
    private int at;

    private FlatJson(String text) {
        this.text = text;
    }

    /** Writes an object without spaces, in the order of the map, and in ASCII. */
    public static String write(Map<String, @Nullable Object> values) {
        StringBuilder out = new StringBuilder(512).append('{');
        values.forEach((name, value) -> {
            if (out.length() > 1) {
                out.append(',');
            }
            quote(out, name);
            out.append(':');
            if (value instanceof String string) {
                quote(out, string);
            } else {
                out.append(value);
            }
        });
        return out.append('}').toString();
    }

    private static void quote(StringBuilder out, String value) {
        out.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < FIRST_PRINTABLE || c > '~' || c == '<' || c == '>' || c == '&') {
                out.append(String.format("\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /**
     * Reads an object.
     *
     * @throws IllegalArgumentException if the text is not such an object; the message says where
     */
    public static Map<String, @Nullable Object> read(String text) {
        FlatJson json = new FlatJson(text);
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        json.expect('{');
        if (json.token() != '}') {
            do {
                String name = json.string();
                json.expect(':');
                if (values.containsKey(name)) {
                    throw json.wrong("the name '" + name + "' twice");
                }
                values.put(name, json.value());
            } while (json.skip(','));
        }
        json.expect('}');
        json.blanks();
        if (json.at != text.length()) {
            throw json.wrong("text behind the object");
        }
        return values;
    }

    /**
     * Returns a value that an object must have.
     *
     * @throws IllegalArgumentException if it is missing or has another type
     */
    public static <T> T required(Map<String, @Nullable Object> fields, String name, Class<T> type) {
        T value = optional(fields, name, type);
        if (value == null) {
            throw new IllegalArgumentException("the record has no " + name + ": " + fields);
        }
        return value;
    }

    /**
     * Returns a value that may be null or missing.
     *
     * @throws IllegalArgumentException if it has another type
     */
    public static <T> @Nullable T optional(Map<String, @Nullable Object> fields, String name, Class<T> type) {
        Object value = fields.get(name);
        if (value != null && !type.isInstance(value)) {
            throw new IllegalArgumentException(
                    "the record has " + name + " " + value + ", expected " + type.getSimpleName() + ": " + fields);
        }
        return type.cast(value);
    }

    private @Nullable Object value() {
        char c = token();
        if (c == '"') {
            return string();
        }
        int begin = at;
        while (at < text.length() && ",}".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        String word = text.substring(begin, at).strip();
        switch (word) {
            case "null":
                return null;
            case "true":
                return true;
            case "false":
                return false;
            default:
                try {
                    return Long.valueOf(word);
                } catch (NumberFormatException e) {
                    throw wrong("the value '" + word + "'");
                }
        }
    }

    private String string() {
        expect('"');
        StringBuilder value = new StringBuilder();
        while (next() != '"') {
            char c = text.charAt(at++);
            value.append(c == '\\' ? escaped() : c);
        }
        at++;
        return value.toString();
    }

    private char escaped() {
        char c = next();
        at++;
        if (c == '"' || c == '\\' || c == '/') {
            return c;
        }
        int control = "btnfr".indexOf(c);
        if (control >= 0) {
            return "\b\t\n\f\r".charAt(control);
        }
        if (c == 'u' && at + 4 <= text.length()) {
            try {
                char code = (char) Integer.parseInt(text.substring(at, at + 4), 16);
                at += 4;
                return code;
            } catch (NumberFormatException e) {
                throw wrong("the escape '\\u" + text.substring(at, at + 4) + "'");
            }
        }
        throw wrong("the escape '\\" + c + "'");
    }

    private char next() {
        if (at >= text.length()) {
            throw wrong("its end");
        }
        return text.charAt(at);
    }

    private void blanks() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    /** Returns the next character outside of a string, without consuming it. */
    private char token() {
        blanks();
        return next();
    }

    private boolean skip(char wanted) {
        if (token() == wanted) {
            at++;
            return true;
        }
        return false;
    }

    private void expect(char wanted) {
        if (!skip(wanted)) {
            throw wrong("'" + text.charAt(at) + "' instead of '" + wanted + "'");
        }
    }

    private IllegalArgumentException wrong(String what) {
        return new IllegalArgumentException("no record: " + what + " at character " + at + " of '" + text + "'");
    }
}
