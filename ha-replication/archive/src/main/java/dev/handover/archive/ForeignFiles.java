package dev.handover.archive;

import java.nio.file.Path;

/** Recognises files that operating systems and volumes add to directories. */
final class ForeignFiles {
    private ForeignFiles() {}

    /** Returns whether the file is {@code lost+found} or hidden, like {@code .snapshot} and {@code .DS_Store}. */
    static boolean isOfSystem(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.startsWith(".") || name.equals("lost+found");
    }
}
