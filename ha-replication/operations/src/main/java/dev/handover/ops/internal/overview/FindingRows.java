package dev.handover.ops.internal.overview;

import dev.handover.NodeId;
import dev.handover.ops.internal.verdict.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The tables {@code findings} and {@code limits}, in which a node tells others what is wrong on it. */
public final class FindingRows {
    private static final String TABLE = "findings";
    private static final String LIVE = "limits";

    private FindingRows() {}

    /** Returns the worst first, because the end of a long answer is dropped. */
    public static List<Row> encode(List<Finding> findings) {
        return findings.stream()
                .sorted(Comparator.comparing(Finding::kind))
                .map(one -> new Row(one.kind().isLive() ? LIVE : TABLE)
                        .with("kind", one.kind())
                        .with("subject", line(one.subject()))
                        .with("text", line(one.text()))
                        .with("remedy", line(one.remedy()))
                        .with("epoch", one.epoch())
                        .with("until", one.untilMillis()))
                .toList();
    }

    private static String line(String text) {
        return text.replaceAll("\\p{Cntrl}", " ");
    }

    public static List<Finding> decode(NodeId node, List<Row> rows) {
        return rows.stream()
                .filter(row -> row.table().equals(TABLE) || row.table().equals(LIVE))
                .map(row -> new Finding(
                        Finding.Kind.of(
                                row.text("kind").toUpperCase(Locale.ROOT).replace(' ', '_')),
                        node,
                        row.text("subject"),
                        row.text("text"),
                        row.text("remedy"),
                        row.number("epoch"),
                        row.number("until")))
                .toList();
    }
}
