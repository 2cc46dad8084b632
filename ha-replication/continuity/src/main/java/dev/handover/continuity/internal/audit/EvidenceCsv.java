package dev.handover.continuity.internal.audit;

import dev.handover.evidence.internal.HashedRecord;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes records as a table for spreadsheets. Text from other sources is protected from being interpreted as a formula.
 */
public final class EvidenceCsv {
    /**
     * Beginnings of text that a spreadsheet could interpret as a formula. Some spreadsheets separate cells with another
     * character than the comma, so a cell may also begin within a text.
     */
    private static final Pattern FORMULA = Pattern.compile("(^|[,;|\"])(?=\\s*[=+\\-@\\uff0b\\uff0d\\uff1d\\uff20])");

    private static final String LINE_END = "\r\n";

    private EvidenceCsv() {}

    /** Returns the table. It has a column for each field that any of the records has, in the order of the fields. */
    public static String of(List<HashedRecord> chain) {
        Set<String> names = new LinkedHashSet<>();
        List<Map<String, @Nullable Object>> records = new ArrayList<>();
        for (HashedRecord record : chain) {
            Map<String, @Nullable Object> fields = record.fields();
            records.add(fields);
            names.addAll(fields.keySet());
        }
        StringBuilder table = new StringBuilder();
        table.append(names.stream().map(EvidenceCsv::cell).collect(Collectors.joining(",")))
                .append(LINE_END);
        for (Map<String, @Nullable Object> record : records) {
            table.append(names.stream().map(name -> cell(record.get(name))).collect(Collectors.joining(",")))
                    .append(LINE_END);
        }
        return table.toString();
    }

    private static String cell(@Nullable Object value) {
        if (value == null) {
            return "";
        }
        if (!(value instanceof String text)) {
            return value.toString();
        }
        String harmless = FORMULA.matcher(Loggers.escaped(text)).replaceAll("$1'");
        return "\"" + harmless.replace("\"", "\"\"") + "\"";
    }
}
