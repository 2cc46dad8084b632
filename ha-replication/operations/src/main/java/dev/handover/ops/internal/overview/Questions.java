package dev.handover.ops.internal.overview;

import java.util.List;

/** What a node can be asked over its operations channel. A question is one row, whose table has one of these names. */
public final class Questions {
    /** Asks for what only that node knows: its findings, guards and actions. */
    public static final String REPORT = "report";
    /** Asks for the overview of the whole cluster. */
    public static final String OVERVIEW = "overview";
    /** Forwards an operator's action. */
    public static final String ACT = "act";

    private Questions() {}

    /** Encodes a question without fields. */
    public static String of(String name) {
        return Row.encode(List.of(new Row(name)));
    }
}
