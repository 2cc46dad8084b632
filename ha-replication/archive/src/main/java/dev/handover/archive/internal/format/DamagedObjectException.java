package dev.handover.archive.internal.format;

import java.io.IOException;

/**
 * Thrown if an object of an archive does not verify. The message names it and says what is wrong. Reading the object
 * again may succeed.
 */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1;

    private final String name;
    private final String what;

    public DamagedObjectException(String name, String what) {
        super(name + " in the archive is damaged: " + what);
        this.name = name;
        this.what = what;
    }

    /** Returns the name of the object. */
    public String name() {
        return name;
    }

    /** Returns what is wrong, without the name. */
    public String what() {
        return what;
    }
}
