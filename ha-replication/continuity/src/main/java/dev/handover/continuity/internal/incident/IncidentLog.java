package dev.handover.continuity.internal.incident;

import dev.handover.continuity.Clue;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.continuity.internal.support.SharedRecord;
import dev.handover.evidence.internal.FlatJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of a cluster share about its continuity, apart from the {@code AuditTrail} of failovers: targets,
 * incidents, and switches of versions. Immutable. Stored as UTF-8 text. The first line is the format, and each other
 * line is a JSON object whose field {@code line} names its kind. Unknown lines and fields are kept.
 *
 * @param targets targets of the node that was started last
 * @param incidents oldest first
 * @param switches oldest first
 * @param others lines that only later releases know
 * @param more fields that later releases have added to lines of this one, by {@link IncidentLogCodec#key}
 */
public record IncidentLog(
        Targets targets,
        List<Incident> incidents,
        List<VersionSwitch> switches,
        List<String> others,
        Map<String, Map<String, @Nullable Object>> more) {
    /** Name of the record. */
    public static final String RECORD = "continuity";

    /** The empty log. */
    public static final IncidentLog NONE = new IncidentLog(Targets.NONE, List.of(), List.of(), List.of(), Map.of());

    public static final SharedRecord.Format<IncidentLog> STORED = new SharedRecord.Format<>() {
        @Override
        public IncidentLog begin() {
            return NONE;
        }

        @Override
        public IncidentLog decode(byte[] record) {
            return IncidentLog.decode(record);
        }

        @Override
        public byte[] encode(IncidentLog content) {
            return content.encode();
        }
    };

    private static final String FORMAT = "format=1";
    private static final int MAX_BYTES = 96 << 10;
    private static final int MAX_SWITCHES = 100;

    public IncidentLog {
        incidents = List.copyOf(incidents);
        switches = List.copyOf(switches);
        others = List.copyOf(others);
        more = Map.copyOf(more);
    }

    public IncidentLog withTargets(Targets next) {
        return new IncidentLog(next, incidents, switches, others, more);
    }

    IncidentLog withIncidents(List<Incident> next) {
        return new IncidentLog(targets, next, switches, others, more);
    }

    /** Returns the log with another switch, unless it is already known. */
    IncidentLog with(VersionSwitch next) {
        if (switches.stream().anyMatch(next::isSameAs)) {
            return this;
        }
        List<VersionSwitch> all = new ArrayList<>(switches);
        all.add(next);
        List<VersionSwitch> kept = all.subList(Math.max(0, all.size() - MAX_SWITCHES), all.size());
        return new IncidentLog(targets, incidents, kept, others, more);
    }

    /** Encodes the log. If it is too long, the oldest closed incidents are left out. */
    public byte[] encode() {
        List<Incident> kept = new ArrayList<>(incidents);
        while (true) {
            byte[] text = withIncidents(kept).text().getBytes(StandardCharsets.UTF_8);
            if (text.length <= MAX_BYTES || kept.isEmpty()) {
                return text;
            }
            kept.remove(kept.stream()
                    .filter(incident -> !incident.isOpen())
                    .findFirst()
                    .orElse(kept.get(0)));
        }
    }

    private String text() {
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        if (!targets.equals(Targets.NONE)) {
            add(text, fields(targets));
        }
        for (Incident incident : incidents) {
            incident.troubles().forEach(trouble -> add(text, IncidentLogCodec.fields(incident.id(), trouble)));
            incident.clues().forEach(clue -> add(text, IncidentLogCodec.fields(incident.id(), clue)));
        }
        switches.forEach(each -> add(text, IncidentLogCodec.fields(each)));
        others.forEach(line -> text.append(line).append('\n'));
        return text.toString();
    }

    private void add(StringBuilder text, Map<String, @Nullable Object> fields) {
        more.getOrDefault(IncidentLogCodec.key(fields), Map.of()).forEach(fields::putIfAbsent);
        text.append(FlatJson.write(fields)).append('\n');
    }

    private static Map<String, @Nullable Object> fields(Targets targets) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(IncidentLogCodec.LINE, "targets");
        fields.put("maxAge", targets.maxAge().toString());
        targets.recovery().forEach((failure, target) -> fields.put(failure.id(), target.toString()));
        if (targets.availability() != null) {
            fields.put("availability", targets.availability().toString());
        }
        return fields;
    }

    private static Targets targets(Map<String, @Nullable Object> fields) {
        Targets targets = Targets.NONE.withMaxAge(Duration.parse(FlatJson.required(fields, "maxAge", String.class)));
        for (Failure failure : Failure.values()) {
            if (fields.get(failure.id()) instanceof String target) {
                targets = targets.with(failure, Duration.parse(target));
            }
        }
        return fields.get("availability") instanceof String percent
                ? targets.withAvailability(Double.parseDouble(percent))
                : targets;
    }

    /**
     * Decodes a log that {@link #encode} has encoded.
     *
     * @throws IllegalArgumentException if it is damaged, or a later release wrote it in another format
     */
    public static IncidentLog decode(byte[] content) {
        Targets targets = Targets.NONE;
        Map<String, List<Trouble>> troubles = new LinkedHashMap<>();
        Map<String, List<Clue>> clues = new LinkedHashMap<>();
        Map<String, List<String>> clueLines = new LinkedHashMap<>();
        List<VersionSwitch> switches = new ArrayList<>();
        List<String> others = new ArrayList<>();
        Map<String, Map<String, @Nullable Object>> more = new HashMap<>();
        for (String line : RecordText.linesAfter(FORMAT, content)) {
            Map<String, @Nullable Object> fields = FlatJson.read(line);
            String incident = fields.get(IncidentLogCodec.INCIDENT) instanceof String id ? id : "";
            Trouble trouble = IncidentLogCodec.trouble(fields);
            Clue clue = IncidentLogCodec.clue(fields);
            VersionSwitch switched = IncidentLogCodec.switched(fields);
            if ("targets".equals(fields.get(IncidentLogCodec.LINE))) {
                targets = targets(fields);
                keep(more, fields, fields(targets));
            } else if (trouble != null) {
                keep(more, fields, IncidentLogCodec.fields(incident, trouble));
                troubles.computeIfAbsent(incident, id -> new ArrayList<>()).add(trouble);
            } else if (clue != null) {
                keep(more, fields, IncidentLogCodec.fields(incident, clue));
                clues.computeIfAbsent(incident, id -> new ArrayList<>()).add(clue);
                clueLines.computeIfAbsent(incident, id -> new ArrayList<>()).add(line);
            } else if (switched != null) {
                keep(more, fields, IncidentLogCodec.fields(switched));
                switches.add(switched);
            } else {
                others.add(line);
            }
        }
        clueLines.keySet().removeAll(troubles.keySet());
        clueLines.values().forEach(others::addAll); // clues of an incident that only later releases know
        List<Incident> incidents = new ArrayList<>();
        troubles.forEach(
                (id, found) -> incidents.add(IncidentMerge.incident(id, found, clues.getOrDefault(id, List.of()))));
        return new IncidentLog(targets, incidents, switches, others, more);
    }

    /** Keeps fields that this release would not write. */
    private static void keep(
            Map<String, Map<String, @Nullable Object>> more,
            Map<String, @Nullable Object> read,
            Map<String, @Nullable Object> known) {
        if (!known.keySet().containsAll(read.keySet())) {
            Map<String, @Nullable Object> added = new LinkedHashMap<>(read);
            added.keySet().removeAll(known.keySet());
            more.put(IncidentLogCodec.key(known), added);
        }
    }
}
