package dev.handover.continuity.internal.profile;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.evidence.internal.FlatJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link Profile}: lines of flat JSON. The first describes the node, and each further one is a
 * risk or a part. Fields and lines that this release does not know are ignored.
 *
 * <pre>
 * {"node":"a","started":1767225600000,"written":1767225601000,"host":"host1",...}
 * {"risk":"expiry","severity":"warning","subject":"...","problem":"...","remedy":"...","since":1767225601000}
 * {"part":"dependencies","text":"..."}
 * </pre>
 */
final class ProfileCodec {
    /** Beginning of the names of the records. */
    static final String PREFIX = "profile-";

    /** Size above which risks and parts are left out. */
    static final int MAX_BYTES = 128 * 1024;

    private static final int MAX_TEXT = 1000;

    private ProfileCodec() {}

    static String record(NodeId node) {
        return PREFIX + node;
    }

    /** Encodes a profile. What does not fit is left out, and its name is passed to {@code leftOut}. */
    static byte[] encode(Profile profile, Consumer<String> leftOut) {
        StringBuilder out = new StringBuilder(head(profile));
        for (Risk risk : profile.risks()) {
            append(out, line(risk), "risk " + risk.kind().id(), leftOut);
        }
        profile.parts().entrySet().stream()
                .sorted(Comparator.comparingInt(part -> part.getValue().length())) // the largest ones are left out
                .forEach(part -> {
                    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                    fields.put("part", part.getKey());
                    fields.put("text", part.getValue());
                    append(out, FlatJson.write(fields), "part " + part.getKey(), leftOut);
                });
        return out.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static void append(StringBuilder out, String line, String name, Consumer<String> leftOut) {
        if (out.length() + 1 + line.length() > MAX_BYTES) {
            leftOut.accept(name);
        } else {
            out.append('\n').append(line);
        }
    }

    private static String head(Profile profile) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("node", profile.node().value());
        fields.put("started", profile.started().toEpochMilli());
        fields.put("written", profile.written().toEpochMilli());
        fields.put("release", clipped(profile.release()));
        fields.put("version", clipped(profile.version()));
        fields.put("host", clipped(profile.host()));
        fields.put("machine", clipped(profile.machine()));
        fields.put("zone", clipped(profile.zone()));
        fields.put("address", clipped(profile.address()));
        fields.put("dataDirectory", clipped(profile.dataDirectory()));
        fields.put("groups", profile.groups().stream().map(GroupId::value).collect(Collectors.joining(" ")));
        fields.put("groupCount", (long) profile.groupCount());
        fields.put("archive", clipped(profile.archive()));
        fields.put("archiveEncrypted", profile.archiveEncrypted());
        fields.put("adminOptions", clipped(profile.adminOptions()));
        return FlatJson.write(fields);
    }

    private static String line(Risk risk) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("risk", risk.kind().id());
        fields.put("severity", risk.severity().id());
        fields.put("subject", clipped(risk.subject()));
        fields.put("problem", clipped(risk.problem()));
        fields.put("remedy", clipped(risk.remedy()));
        fields.put("since", risk.since() == null ? null : risk.since().toEpochMilli());
        return FlatJson.write(fields);
    }

    private static String clipped(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT - 3) + "...";
    }

    /**
     * Decodes a profile, as that of a node that does not run.
     *
     * @throws IllegalArgumentException if its first line is not that of a profile
     */
    static Profile decode(byte[] record) {
        List<String> lines =
                new String(record, StandardCharsets.US_ASCII).lines().toList();
        Map<String, @Nullable Object> head = FlatJson.read(lines.isEmpty() ? "" : lines.get(0));
        List<Risk> risks = new ArrayList<>();
        SortedMap<String, String> parts = new TreeMap<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith("{\"risk\":")) {
                risks.add(risk(FlatJson.read(line)));
            } else if (line.startsWith("{\"part\":")) {
                Map<String, @Nullable Object> fields = FlatJson.read(line);
                parts.put(text(fields, "part"), text(fields, "text"));
            }
        }
        List<GroupId> groups = Arrays.stream(text(head, "groups").split(" ", -1))
                .filter(name -> !name.isEmpty())
                .map(GroupId::of)
                .toList();
        return new Profile(
                NodeId.of(FlatJson.required(head, "node", String.class)),
                false,
                Instant.ofEpochMilli(FlatJson.required(head, "started", Long.class)),
                Instant.ofEpochMilli(FlatJson.required(head, "written", Long.class)),
                text(head, "release"),
                text(head, "version"),
                text(head, "host"),
                text(head, "machine"),
                text(head, "zone"),
                text(head, "address"),
                text(head, "dataDirectory"),
                groups,
                head.get("groupCount") instanceof Long count ? count.intValue() : groups.size(),
                text(head, "archive"),
                Boolean.TRUE.equals(head.get("archiveEncrypted")),
                text(head, "adminOptions"),
                risks,
                parts);
    }

    private static Risk risk(Map<String, @Nullable Object> fields) {
        return new Risk(
                Arrays.stream(Risk.Kind.values())
                        .filter(kind -> kind.id().equals(fields.get("risk")))
                        .findFirst()
                        .orElse(Risk.Kind.OTHER),
                Arrays.stream(Risk.Severity.values())
                        .filter(severity -> severity.id().equals(fields.get("severity")))
                        .findFirst()
                        .orElse(Risk.Severity.WARNING),
                text(fields, "subject"),
                text(fields, "problem"),
                text(fields, "remedy"),
                fields.get("since") instanceof Long millis ? Instant.ofEpochMilli(millis) : null);
    }

    private static String text(Map<String, @Nullable Object> fields, String name) {
        return fields.get(name) instanceof String text ? text : "";
    }
}
