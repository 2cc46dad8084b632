package dev.handover.archive.internal.store;

import java.nio.file.Path;

/** Recognises files that operating systems and volumes add to directories. */
public final class ForeignFiles {
    private ForeignFiles() {}

    /** Returns whether the file is {@code lost+found} or hidden, like {@code .snapshot} and {@code .DS_Store}. */
    public static boolean isOfSystem(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.startsWith(".") || name.equals("lost+found");
    }
}
