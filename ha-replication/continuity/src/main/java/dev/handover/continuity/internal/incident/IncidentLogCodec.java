package dev.handover.continuity.internal.incident;

import dev.handover.NodeId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Trouble;
import dev.handover.evidence.internal.FlatJson;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the lines of {@link IncidentLog}. Additions of later releases are ignored. */
final class IncidentLogCodec {
    /** Field with the kind of a line. */
    static final String LINE = "line";
    /** Field with the incident to which a line belongs. */
    static final String INCIDENT = "incident";

    private static final String TROUBLE = "trouble";
    private static final String CLUE = "clue";
    private static final String SWITCH = "switch";

    /** Fields that identify a line, as far as it has them. They never change. */
    private static final List<String> IDENTITY = List.of(
            LINE, INCIDENT, "kind", "cause", "node", "from", "at", "about", "evidence", "service", "generation");

    private IncidentLogCodec() {}

    /** Returns a key that identifies a line. */
    static String key(Map<String, @Nullable Object> fields) {
        Map<String, @Nullable Object> identity = new LinkedHashMap<>(fields);
        identity.keySet().retainAll(IDENTITY);
        return FlatJson.write(identity);
    }

    static Map<String, @Nullable Object> fields(String incident, Trouble trouble) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        Instant to = trouble.to();
        NodeId about = trouble.about();
        fields.put(LINE, TROUBLE);
        fields.put(INCIDENT, incident);
        fields.put("kind", trouble.kind().id());
        fields.put("node", trouble.node().value());
        fields.put("subject", trouble.subject());
        fields.put("subjects", (long) trouble.subjects());
        fields.put("from", trouble.from().toString());
        fields.put("to", to == null ? null : to.toString());
        fields.put("about", about == null ? null : about.value());
        fields.put("detail", trouble.detail());
        return fields;
    }

    /** Returns the trouble in a line; null if the line has none, or a kind that this release does not know. */
    static @Nullable Trouble trouble(Map<String, @Nullable Object> fields) {
        Trouble.Kind kind = null;
        for (Trouble.Kind known : Trouble.Kind.values()) {
            kind = known.id().equals(fields.get("kind")) ? known : kind;
        }
        if (kind == null || !TROUBLE.equals(fields.get(LINE))) {
            return null;
        }
        return new Trouble(
                kind,
                NodeId.of(FlatJson.required(fields, "node", String.class)),
                FlatJson.required(fields, "subject", String.class),
                Math.toIntExact(FlatJson.required(fields, "subjects", Long.class)),
                Instant.parse(FlatJson.required(fields, "from", String.class)),
                fields.get("to") instanceof String to ? Instant.parse(to) : null,
                fields.get("about") instanceof String about ? NodeId.of(about) : null,
                FlatJson.required(fields, "detail", String.class));
    }

    static Map<String, @Nullable Object> fields(String incident, Clue clue) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(LINE, CLUE);
        fields.put(INCIDENT, incident);
        fields.put("cause", clue.cause().id());
        fields.put("node", clue.node().value());
        fields.put("at", clue.at().toString());
        fields.put("about", clue.about().value());
        fields.put("evidence", clue.evidence());
        return fields;
    }

    /** Returns the clue in a line; null if the line has none, or a cause that this release does not know. */
    static @Nullable Clue clue(Map<String, @Nullable Object> fields) {
        Clue.Cause cause = null;
        for (Clue.Cause known : Clue.Cause.values()) {
            cause = known.id().equals(fields.get("cause")) ? known : cause;
        }
        if (cause == null || !CLUE.equals(fields.get(LINE))) {
            return null;
        }
        return new Clue(
                cause,
                NodeId.of(FlatJson.required(fields, "node", String.class)),
                Instant.parse(FlatJson.required(fields, "at", String.class)),
                NodeId.of(FlatJson.required(fields, "about", String.class)),
                FlatJson.required(fields, "evidence", String.class));
    }

    static Map<String, @Nullable Object> fields(VersionSwitch switched) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        Duration restored = switched.restored();
        fields.put(LINE, SWITCH);
        fields.put("service", switched.service());
        fields.put("generation", switched.generation());
        fields.put("at", switched.at().toString());
        fields.put("restoredMillis", restored == null ? null : restored.toMillis());
        return fields;
    }

    /** Returns the switch in a line; null if the line has none. */
    static @Nullable VersionSwitch switched(Map<String, @Nullable Object> fields) {
        return !SWITCH.equals(fields.get(LINE))
                ? null
                : new VersionSwitch(
                        FlatJson.required(fields, "service", String.class),
                        FlatJson.required(fields, "generation", Long.class),
                        Instant.parse(FlatJson.required(fields, "at", String.class)),
                        fields.get("restoredMillis") instanceof Long millis ? Duration.ofMillis(millis) : null);
    }
}
