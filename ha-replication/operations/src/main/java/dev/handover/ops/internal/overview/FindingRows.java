package dev.handover.ops.internal.overview;

import dev.handover.NodeId;
import dev.handover.ops.internal.verdict.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The table {@code findings}, in which a node tells others what is wrong on it. */
public final class FindingRows {
    private static final String TABLE = "findings";

    private FindingRows() {}

    /** Returns the worst first, because the end of a long answer is dropped. */
    public static List<Row> encode(List<Finding> findings) {
        return findings.stream()
                .sorted(Comparator.comparing(Finding::kind))
                .map(one -> new Row(TABLE)
                        .with("kind", one.kind())
                        .with("subject", line(one.subject()))
                        .with("text", line(one.text()))
                        .with("remedy", line(one.remedy()))
                        .with("epoch", one.epoch()))
                .toList();
    }

    private static String line(String text) {
        return text.replaceAll("\\p{Cntrl}", " ");
    }

    /** A kind that only a later release knows is a warning. */
    public static List<Finding> decode(NodeId node, List<Row> rows) {
        return Row.select(rows, TABLE).stream()
                .map(row -> new Finding(
                        Stream.of(Finding.Kind.values())
                                .filter(kind -> Row.word(kind).equals(row.text("kind")))
                                .findFirst()
                                .orElse(Finding.Kind.WARNING),
                        node,
                        row.text("subject"),
                        row.text("text"),
                        row.text("remedy"),
                        row.number("epoch")))
                .toList();
    }
}
