package dev.handover.testkit.internal.files;

import dev.handover.testkit.internal.files.Inode.Directory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The changes of names that are not durable yet, oldest first. A power loss undoes those after a random moment.
 *
 * <p>A sync of a directory makes the changes in it durable, and those that lead to it from the root, as ext4, XFS and
 * Btrfs do. A sync of a file does nothing for its name.
 */
final class NameJournal {
    /** Older changes become durable by themselves, as they do when a kernel writes its journal. */
    private static final int MAX_PENDING = 256;

    /** One name that was set or removed. Null stands for a name that does not exist. */
    record Edit(Directory directory, String name, @Nullable Inode before, @Nullable Inode after) {}

    /**
     * Edits that are durable together or not at all.
     *
     * @param ordered whether all earlier changes are durable before it, because the tree could be broken otherwise
     */
    private record Change(List<Edit> edits, boolean ordered) {}

    private final Deque<Change> pending = new ArrayDeque<>();

    void add(boolean ordered, Edit... edits) {
        pending.add(new Change(List.of(edits), ordered));
        if (pending.size() > MAX_PENDING) {
            pending.remove();
        }
    }

    void sync(Directory synced) {
        List<Directory> complete = new ArrayList<>(List.of(synced)); // all their earlier changes become durable
        boolean all = false;
        for (Iterator<Change> newestFirst = pending.descendingIterator(); newestFirst.hasNext(); ) {
            Change change = newestFirst.next();
            if (all || change.edits.stream().anyMatch(edit -> isNeeded(edit, synced, complete))) {
                newestFirst.remove();
                change.edits.forEach(edit -> complete.add(edit.directory));
                all |= change.ordered;
            }
        }
    }

    private static boolean isNeeded(Edit edit, Directory synced, List<Directory> complete) {
        return complete.contains(edit.directory) || (edit.after != null && synced.isWithin(edit.after));
    }

    void syncAll() {
        pending.clear();
    }

    /** Returns the edits that a power loss undoes, newest first. All others are durable afterwards. */
    List<Edit> losePower(RandomGenerator random) {
        List<Edit> lost = new ArrayList<>();
        pending.stream().skip(random.nextInt(pending.size() + 1)).forEach(change -> lost.addAll(change.edits));
        pending.clear();
        Collections.reverse(lost);
        return lost;
    }
}
