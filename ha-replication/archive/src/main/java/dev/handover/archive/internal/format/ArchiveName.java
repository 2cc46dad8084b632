package dev.handover.archive.internal.format;

import dev.handover.GroupId;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an object in an archive. It describes the content:
 *
 * <pre>
 * GROUP/LINEAGE/snapshot/INDEX.EPOCH.TIME.ID
 * GROUP/LINEAGE/log/FIRST-LAST.EPOCH.TIME.ID
 * GROUP/LINEAGE/manifest/NUMBER.EPOCH.TIME.ID
 * </pre>
 *
 * Indexes and numbers have 19 digits, so that the order of the names is the order of the numbers.
 *
 * @param first first entry in a log object; index of a snapshot; number of a manifest
 * @param last last entry in a log object; otherwise the same as {@code first}
 * @param epoch epoch of the group when the object was written; at least that of the last entry
 * @param timeMillis log time of the last entry contained, in milliseconds since 1970; in a manifest, that of the last
 *     archived entry
 * @param id 16 hexadecimal digits of the hash of the object's header, which no other object has
 */
public record ArchiveName(
        GroupId group, UUID lineage, Kind kind, long first, long last, long epoch, long timeMillis, String id)
        implements Comparable<ArchiveName> {
    /** The kind of an object. */
    public enum Kind {
        /** A snapshot of the state at one index. */
        SNAPSHOT,
        /** Committed entries without a hole. */
        LOG,
        /** A list of what was archived, for detecting missing objects. */
        MANIFEST;

        /** Returns the name of the folder with the objects of this kind. */
        String folder() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Pattern PATTERN = Pattern.compile("([^/]+)/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/"
            + "(snapshot|log|manifest)/([0-9]{19})(?:-([0-9]{19}))?\\.([0-9]{1,18})\\.([0-9]{1,18})\\.([0-9a-f]{16})");

    public ArchiveName {
        if (first < 1 || last < first || epoch < 0 || timeMillis < 0 || (kind != Kind.LOG && last != first)) {
            throw new IllegalArgumentException(
                    "no " + kind + " has index " + first + " to " + last + ", epoch " + epoch + ", time " + timeMillis);
        }
    }

    /** Returns the prefix of the names of all objects of a group. */
    public static String prefix(GroupId group) {
        return group + "/";
    }

    /** Returns the prefix of the names of all objects of one kind in one history. */
    public static String prefix(GroupId group, UUID lineage, Kind kind) {
        return prefix(group) + lineage + "/" + kind.folder() + "/";
    }

    /**
     * Returns a name that sorts before all objects of this kind that begin at this index or number, or at a later one.
     */
    public static String before(GroupId group, UUID lineage, Kind kind, long first) {
        return prefix(group, lineage, kind) + digits(first);
    }

    /** Parses a name. Returns empty if no object in an archive can have it. */
    public static Optional<ArchiveName> parse(String name) {
        Matcher matcher = PATTERN.matcher(name);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        try {
            Kind kind = Kind.valueOf(matcher.group(3).toUpperCase(Locale.ROOT));
            String last = matcher.group(5);
            if ((kind == Kind.LOG) != (last != null)) {
                return Optional.empty();
            }
            long first = Long.parseLong(matcher.group(4));
            return Optional.of(new ArchiveName(
                    GroupId.of(matcher.group(1)),
                    UUID.fromString(matcher.group(2)),
                    kind,
                    first,
                    last == null ? first : Long.parseLong(last),
                    Long.parseLong(matcher.group(6)),
                    Long.parseLong(matcher.group(7)),
                    matcher.group(8)));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // for example, a number above the greatest long
        }
    }

    private static String digits(long value) {
        String digits = Long.toString(value);
        return "0".repeat(19 - digits.length()) + digits;
    }

    /** Orders names by their place in the log. If two begin with the same entry, the longer one comes first. */
    @Override
    public int compareTo(ArchiveName other) {
        int order = Long.compare(first, other.first);
        if (order == 0) {
            order = Long.compare(other.last, last);
        }
        return order == 0 ? toString().compareTo(other.toString()) : order;
    }

    @Override
    public String toString() {
        return prefix(group, lineage, kind) + digits(first) + (kind == Kind.LOG ? "-" + digits(last) : "") + "." + epoch
                + "." + timeMillis + "." + id;
    }
}
