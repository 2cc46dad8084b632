package dev.handover.ops.internal.verdict;

import dev.handover.continuity.Profile;
import dev.handover.ops.internal.verdict.Finding.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The findings of a node as a part of its profile. After the line {@code findings}, each line has these fields, with
 * tabs between them: kind, epoch, text, remedy, and one subject or more.
 */
public final class FindingsPart {
    /** Name of the part. A profile without it is that of a node that does not report its findings. */
    public static final String NAME = "handover.findings";

    private static final String HEADING = "findings";
    private static final int MAX_CHARACTERS = 24_000;
    private static final int MAX_TEXT = 1_000;
    private static final int FIXED_FIELDS = 4;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final Pattern EPOCH = Pattern.compile("[0-9]{1,18}");

    private FindingsPart() {}

    /** Returns the part. If it is too long, the least urgent findings are left out. */
    public static String encode(Collection<Finding> findings) {
        Map<String, StringBuilder> lines = new LinkedHashMap<>();
        int size = 0;
        for (Finding one :
                findings.stream().sorted(Comparator.comparing(Finding::kind)).toList()) {
            String start = String.join(
                    "\t", one.kind().name(), Long.toString(one.epoch()), field(one.text()), field(one.remedy()));
            String subject = "\t" + field(one.subject());
            size += subject.length() + (lines.containsKey(start) ? 0 : start.length() + 1);
            if (size > MAX_CHARACTERS) {
                break;
            }
            lines.computeIfAbsent(start, first -> new StringBuilder(first)).append(subject);
        }
        return lines.isEmpty() ? HEADING : HEADING + "\n" + String.join("\n", lines.values());
    }

    private static String field(String text) {
        return CONTROL.matcher(text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "…" : text)
                .replaceAll(" ");
    }

    /** Returns the findings in a profile. */
    public static List<Finding> decode(Profile profile) {
        List<Finding> found = new ArrayList<>();
        for (String line : profile.part(NAME).orElse("").split("\n", -1)) {
            List<String> fields = List.of(line.split("\t", -1));
            if (fields.size() > FIXED_FIELDS && EPOCH.matcher(fields.get(1)).matches()) {
                Kind kind = Kind.of(fields.get(0));
                long epoch = Long.parseLong(fields.get(1));
                for (String subject : fields.subList(FIXED_FIELDS, fields.size())) {
                    found.add(new Finding(kind, profile.node(), subject, fields.get(2), fields.get(3), epoch, 0));
                }
            }
        }
        return found;
    }
}
