package dev.handover.evidence.internal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of an export, and the first problem in their chain.
 *
 * @param records the records before the first problem; all of them if there is none
 * @param lines number of lines that are not empty
 * @param finding null if each record follows the one before, and none is missing at the beginning
 */
public record ChainCheck(List<HashedRecord> records, int lines, @Nullable Finding finding) {

    /** A problem, and the number of the first record that is concerned. */
    public record Finding(long record, String problem) {}

    /**
     * Reads and checks an export. Programs may have stored it in another form, such as with other line ends, as long as
     * the content of the records is the same.
     */
    public static ChainCheck read(String export) {
        List<ExportLines.Line> lines = ExportLines.of(export);
        List<@Nullable HashedRecord> all = new ArrayList<>();
        lines.forEach(line -> all.add(line.record()));
        List<HashedRecord> good = new ArrayList<>();
        Finding finding = null;
        for (int i = 0; i < lines.size() && finding == null; i++) {
            finding = finding(all, i, good.isEmpty() ? null : good.get(good.size() - 1), lines.get(i));
            HashedRecord record = all.get(i);
            if (finding == null && record != null) {
                good.add(record);
            }
        }
        if (finding == null && !good.isEmpty()) {
            finding = beginning(good);
        }
        return new ChainCheck(List.copyOf(good), lines.size(), finding);
    }

    private static @Nullable Finding finding(
            List<@Nullable HashedRecord> all, int at, @Nullable HashedRecord before, ExportLines.Line line) {
        HashedRecord record = all.get(at);
        long expected = before == null ? first(all) : before.number() + 1;
        String place = "line " + line.number() + ": record ";
        if (record == null) {
            return new Finding(expected, unreadable(line.text(), place + expected, at == all.size() - 1));
        } else if (before == null) {
            return null;
        } else if (isOfAnother(record, before)) {
            return new Finding(
                    record.number(),
                    place + record.number()
                            + " is of another chain: the records started again when their place, such as"
                            + " the configuration store, had been lost; check each export by itself");
        } else if (record.number() < expected) {
            return new Finding(record.number(), place + record.number() + " was moved here, or is there twice");
        } else if (record.number() > expected) {
            boolean isLater = all.stream().anyMatch(other -> other != null && other.number() == expected);
            return new Finding(
                    expected,
                    place + expected + (isLater ? " was moved" : " was removed") + ", here is record "
                            + record.number());
        } else if (!record.previous().equals(before.hash())) {
            HashedRecord next = at + 1 < all.size() ? all.get(at + 1) : null;
            boolean isItself = next != null && !next.previous().equals(record.hash());
            long changed = isItself ? expected : before.number();
            return new Finding(
                    changed,
                    "record " + changed + " was changed and given another hash: record " + record.number()
                            + " does not follow record " + before.number());
        }
        return null;
    }

    private static boolean isOfAnother(HashedRecord record, HashedRecord before) {
        return record.number() <= before.number()
                && !record.chain().isEmpty()
                && !before.chain().isEmpty()
                && !record.chain().equals(before.chain());
    }

    private static String unreadable(String line, String record, boolean isLast) {
        String text = line.length() > 300 ? line.substring(0, 300) + "…" : line;
        String form = ExportLines.form(line);
        if (!form.isEmpty()) {
            return record + " cannot be checked: " + form;
        }
        boolean isPart = line.startsWith("{") && !line.endsWith("}");
        String problem = !isPart
                ? " was changed, or is no record: "
                : isLast
                        ? " was cut off within the line: "
                        : " was changed, or a program has wrapped its line (then check the file as it was exported): ";
        return record + problem + text;
    }

    /** Returns the number that the record in the first line should have, derived from the first readable record. */
    private static long first(List<@Nullable HashedRecord> all) {
        for (int i = 0; i < all.size(); i++) {
            HashedRecord record = all.get(i);
            if (record != null) {
                return Math.max(1, record.number() - i);
            }
        }
        return 1;
    }

    private static @Nullable Finding beginning(List<HashedRecord> records) {
        HashedRecord first = records.get(0);
        HashedRecord last = records.get(records.size() - 1);
        return first.number() <= last.oldest()
                ? null
                : new Finding(
                        last.oldest(),
                        "record " + last.oldest() + " was cut off: the export begins with record " + first.number()
                                + ", and record " + last.oldest() + " was kept when record " + last.number()
                                + " was written; or the end was cut off");
    }
}
