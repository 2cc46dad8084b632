package dev.handover.continuity.internal.budget;

import dev.handover.NodeId;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.evidence.internal.FlatJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The nodes whose error budgets burn. It is stored as one record of the configuration store: the format, then a JSON
 * object in each line. A node renews its line, so that the line of a dead node expires. Immutable.
 */
public record BudgetHolds(List<Hold> holds) {
    /** Name of the record. */
    public static final String RECORD = "holds";

    public static final BudgetHolds NONE = new BudgetHolds(List.of());

    public static final SharedRecord.Format<BudgetHolds> STORED = new SharedRecord.Format<>() {
        @Override
        public BudgetHolds begin() {
            return NONE;
        }

        @Override
        public BudgetHolds decode(byte[] record) {
            return BudgetHolds.decode(record);
        }

        @Override
        public byte[] encode(BudgetHolds content) {
            return content.encode();
        }
    };

    private static final String FORMAT = "format=1";
    private static final long LIFE_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final long RENEW_MILLIS = Duration.ofMinutes(2).toMillis();
    /** One line holds the cluster back, so further ones are not needed. */
    private static final int MAX_HOLDS = 16;

    /** A burning budget, as its node has reported it at that time. */
    public record Hold(NodeId node, String detail, long atMillis) {
        /** A line from the future also expires, or a wrong clock would hold the cluster back for long. */
        boolean isValid(long nowMillis) {
            return atMillis > nowMillis - LIFE_MILLIS && atMillis < nowMillis + LIFE_MILLIS;
        }

        public String describe() {
            return "held back by node " + node + ", whose " + detail;
        }
    }

    public BudgetHolds {
        holds = List.copyOf(holds);
    }

    /**
     * Returns why automatic actions are held back.
     *
     * @param except node whose line is ignored; null for none
     */
    public Optional<String> reason(@Nullable NodeId except, long nowMillis) {
        return holds.stream()
                .filter(hold -> hold.isValid(nowMillis) && !hold.node.equals(except))
                .findFirst()
                .map(Hold::describe);
    }

    /**
     * Returns the record with the state of a node; this one if nothing has to be written.
     *
     * @param burning null if none of its budgets burns
     */
    public BudgetHolds with(NodeId node, @Nullable String burning, long nowMillis) {
        Optional<Hold> own =
                holds.stream().filter(hold -> hold.node.equals(node)).findFirst();
        boolean isFresh = own.filter(hold -> hold.isValid(nowMillis) && nowMillis - hold.atMillis < RENEW_MILLIS)
                .isPresent();
        if (burning == null ? own.isEmpty() : isFresh) {
            return this;
        }
        List<Hold> next = new ArrayList<>(holds);
        next.removeIf(hold -> hold.node.equals(node) || !hold.isValid(nowMillis));
        if (burning != null && next.size() < MAX_HOLDS) {
            next.add(new Hold(node, RecordText.shortened(burning), nowMillis));
        }
        return new BudgetHolds(next);
    }

    private byte[] encode() {
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        for (Hold hold : holds) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            fields.put("node", hold.node.value());
            fields.put("detail", hold.detail);
            fields.put("atMillis", hold.atMillis);
            text.append(FlatJson.write(fields)).append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static BudgetHolds decode(byte[] content) {
        List<Hold> holds = new ArrayList<>();
        for (String line : RecordText.linesAfter(FORMAT, content)) {
            Map<String, @Nullable Object> fields = FlatJson.read(line);
            holds.add(new Hold(
                    NodeId.of(FlatJson.required(fields, "node", String.class)),
                    FlatJson.required(fields, "detail", String.class),
                    FlatJson.required(fields, "atMillis", Long.class)));
        }
        return new BudgetHolds(holds);
    }
}
