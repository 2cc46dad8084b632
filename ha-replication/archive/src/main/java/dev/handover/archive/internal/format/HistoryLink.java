package dev.handover.archive.internal.format;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says that a new history begins with a state that is archived under an earlier lineage (D4). Its first log objects are
 * then useful at once, while that state is still being copied. A link is an empty object:
 *
 * <pre>
 * GROUP/link/LINEAGE.EPOCH.PARENT.INDEX
 * </pre>
 *
 * @param epoch the first one of the new history
 * @param index the last entry that both histories are known to share
 */
public record HistoryLink(GroupId group, UUID lineage, long epoch, UUID parent, long index) {
    private static final String ID_AND_NUMBER = "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\\.([0-9]{1,18})";
    private static final Pattern NAME = Pattern.compile("[^/]+/link/" + ID_AND_NUMBER + "\\." + ID_AND_NUMBER);

    /** Returns whether an object with this name is a link. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Lists the links of a group. */
    public static List<HistoryLink> list(ArchiveStore store, GroupId group) throws IOException {
        List<HistoryLink> links = new ArrayList<>();
        for (ArchiveStore.Item item : ArchiveHistory.items(store, group + "/link/", "")) {
            Matcher name = NAME.matcher(item.name());
            if (name.matches()) {
                links.add(new HistoryLink(
                        group,
                        UUID.fromString(name.group(1)),
                        Long.parseLong(name.group(2)),
                        UUID.fromString(name.group(3)),
                        Long.parseLong(name.group(4))));
            }
        }
        return links;
    }

    /** Returns the link with which a history begins; empty if it has none, or no longer needs it. */
    public static Optional<HistoryLink> of(ArchiveStore store, GroupId group, UUID lineage) throws IOException {
        return list(store, group).stream()
                .filter(link -> link.lineage.equals(lineage))
                .findAny();
    }

    public void storeIn(ArchiveStore store) throws IOException {
        store.putIfAbsent(name(), InputStream.nullInputStream());
    }

    public String name() {
        return group + "/link/" + lineage + "." + epoch + "." + parent + "." + index;
    }
}
