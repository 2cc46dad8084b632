package dev.handover.ops.internal.overview;

import dev.handover.evidence.internal.FlatJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row of a named table, whose fields are texts, whole numbers or flags. Times and durations are in milliseconds. A
 * missing field reads as empty, so that releases can add fields and tables.
 */
public record Row(String table, Map<String, Object> fields) {
    private static final int MAX_TEXT = 2_000;
    private static final String TABLE = "table";

    /** Creates a row without fields. */
    public Row(String table) {
        this(table, new LinkedHashMap<>());
    }

    /** Adds a field, unless the value is null. Long texts are cut. */
    public Row with(String name, @Nullable Object value) {
        if (value instanceof Instant time) {
            fields.put(name, time.toEpochMilli());
        } else if (value instanceof Duration duration) {
            fields.put(name, duration.toMillis());
        } else if (value instanceof Number number) {
            fields.put(name, number.longValue());
        } else if (value instanceof Boolean) {
            fields.put(name, value);
        } else if (value instanceof Enum<?> word) {
            fields.put(name, word(word));
        } else if (value != null) {
            String text = value.toString();
            fields.put(name, text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "…" : text);
        }
        return this;
    }

    /** Returns a constant as it stands in a row, such as {@code timed out}. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public String text(String name) {
        return fields.getOrDefault(name, "").toString();
    }

    public long number(String name) {
        return fields.get(name) instanceof Long number ? number : 0;
    }

    public boolean has(String name) {
        return !text(name).isEmpty();
    }

    /** Returns the rows of one table. */
    public static List<Row> select(List<Row> rows, String table) {
        return rows.stream().filter(row -> row.table.equals(table)).toList();
    }

    /** Returns one line of ASCII for each row: its number, an equals sign, and a JSON object. */
    public static String encode(List<Row> rows) {
        List<String> lines = new ArrayList<>();
        for (Row row : rows) {
            Map<String, @Nullable Object> all = new LinkedHashMap<>(row.fields);
            all.put(TABLE, row.table);
            lines.add(lines.size() + "=" + FlatJson.write(all));
        }
        return String.join("\n", lines);
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static List<Row> decode(String lines) {
        return lines.lines()
                .map(line -> ofJson(line.substring(line.indexOf('=') + 1)))
                .toList();
    }

    /** Decodes one line without its number. */
    public static Row ofJson(String json) {
        Map<String, @Nullable Object> all = FlatJson.read(json);
        Row row = new Row(FlatJson.required(all, TABLE, String.class));
        all.remove(TABLE);
        all.forEach(row::with);
        return row;
    }
}
