package dev.handover.continuity.internal.drill;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.DrillKind;
import dev.handover.evidence.internal.FlatJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What all nodes must know before a drill begins. It is stored as one record of the configuration store, a JSON object.
 * Immutable.
 *
 * @param stop who has stopped all drills and automatic actions; null if they are allowed
 * @param running the drill that is running; null for none
 * @param missed the missed drill that nobody has acknowledged; null for none
 * @param scheduledMillis when a drill last began automatically, in milliseconds since 1970; 0 for never
 */
public record DrillState(
        @Nullable Stop stop, @Nullable Running running, @Nullable Missed missed, long scheduledMillis) {
    /** Name of the record. */
    public static final String RECORD = "drills";

    public static final DrillState NONE = new DrillState(null, null, null, 0);

    private static final long FORMAT = 1;

    /** Records that all drills and automatic actions are stopped. */
    public record Stop(String by, String reason, long atMillis) {
        public String describe() {
            return "stopped by " + by + " at " + Instant.ofEpochMilli(atMillis) + " (" + reason + ")";
        }
    }

    /**
     * Records that a drill is running.
     *
     * @param id id that identifies the records of the drill
     */
    public record Running(String id, DrillKind kind, GroupId group, NodeId node, long sinceMillis) {}

    /**
     * Records that a drill was not passed.
     *
     * @param number number of the record with which it began
     */
    public record Missed(long number, GroupId group, String problem) {}

    public DrillState withStop(@Nullable Stop value) {
        return new DrillState(value, running, missed, scheduledMillis);
    }

    DrillState withRunning(@Nullable Running value) {
        return new DrillState(stop, value, missed, scheduledMillis);
    }

    public DrillState withMissed(@Nullable Missed value) {
        return new DrillState(stop, running, value, scheduledMillis);
    }

    public DrillState withScheduled(long millis) {
        return new DrillState(stop, running, missed, millis);
    }

    /**
     * Encodes the state.
     *
     * @param nonce distinguishes this proposal from all others
     */
    byte[] encode(String nonce) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("format", FORMAT);
        fields.put("nonce", nonce);
        fields.put("scheduledMillis", scheduledMillis);
        if (stop != null) {
            fields.put("stoppedBy", stop.by);
            fields.put("stopReason", stop.reason);
            fields.put("stoppedMillis", stop.atMillis);
        }
        if (running != null) {
            fields.put("running", running.id);
            fields.put("runningKind", running.kind.id());
            fields.put("runningGroup", running.group.value());
            fields.put("runningNode", running.node.value());
            fields.put("runningMillis", running.sinceMillis);
        }
        if (missed != null) {
            fields.put("missed", missed.number);
            fields.put("missedGroup", missed.group.value());
            fields.put("missedProblem", missed.problem);
        }
        return FlatJson.write(fields).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Decodes a state that {@link #encode} has encoded.
     *
     * @throws IllegalArgumentException if it is damaged, or a later release wrote it in another format
     */
    public static DrillState decode(byte[] content) {
        Map<String, @Nullable Object> fields = FlatJson.read(new String(content, StandardCharsets.UTF_8));
        if (!Objects.equals(fields.get("format"), FORMAT)) {
            throw new IllegalArgumentException("its format is " + fields.get("format") + ", a later release wrote it");
        }
        return new DrillState(
                fields.get("stoppedBy") == null
                        ? null
                        : new Stop(
                                text(fields, "stoppedBy"), text(fields, "stopReason"), number(fields, "stoppedMillis")),
                fields.get("running") == null
                        ? null
                        : new Running(
                                text(fields, "running"),
                                DrillKind.of(text(fields, "runningKind")),
                                GroupId.of(text(fields, "runningGroup")),
                                NodeId.of(text(fields, "runningNode")),
                                number(fields, "runningMillis")),
                fields.get("missed") == null
                        ? null
                        : new Missed(
                                number(fields, "missed"),
                                GroupId.of(text(fields, "missedGroup")),
                                text(fields, "missedProblem")),
                number(fields, "scheduledMillis"));
    }

    static String nonce(byte[] content) {
        return text(FlatJson.read(new String(content, StandardCharsets.UTF_8)), "nonce");
    }

    private static String text(Map<String, @Nullable Object> fields, String name) {
        return FlatJson.required(fields, name, String.class);
    }

    private static long number(Map<String, @Nullable Object> fields, String name) {
        return FlatJson.required(fields, name, Long.class);
    }
}
