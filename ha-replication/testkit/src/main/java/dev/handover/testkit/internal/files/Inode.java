package dev.handover.testkit.internal.files;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A file or a directory, independent of its names. */
abstract sealed class Inode {
    final long number;
    long createdMillis;
    long modifiedMillis;

    private Inode(long number, long nowMillis) {
        this.number = number;
        createdMillis = nowMillis;
        modifiedMillis = nowMillis;
    }

    /** A file with content. */
    static final class RegularFile extends Inode {
        final FileContent content = new FileContent();
        /** Number of names and open channels. The file takes space on the disk while there is one. */
        int references;

        RegularFile(long number, long nowMillis) {
            super(number, nowMillis);
        }
    }

    /** A directory, whose entries only {@link Volume} changes. */
    static final class Directory extends Inode {
        final NavigableMap<String, Inode> entries = new TreeMap<>();
        /** The directory in which it had its last name; null for the root. */
        @Nullable
        Directory parent;

        Directory(long number, long nowMillis) {
            super(number, nowMillis);
        }

        /** Returns whether this is the other directory, or is somewhere below it. */
        boolean isWithin(Inode other) {
            return this == other || (parent != null && parent.isWithin(other));
        }
    }
}
