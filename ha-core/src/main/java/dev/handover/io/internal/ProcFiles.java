package dev.handover.io.internal;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * The file descriptors of this process, as Linux reports them in {@code /proc}. The JDK reports the same numbers, but
 * loads a hundred classes for that.
 */
final class ProcFiles implements OpenFiles.Source {
    private static final File LIMITS = new File("/proc/self/limits");
    private static final File DESCRIPTORS = new File("/proc/self/fd");
    private static final String ROW = "Max open files";

    private volatile long lastLimit = Long.MAX_VALUE;

    /** Returns whether this system has the files. */
    static boolean exist() {
        return LIMITS.canRead() && DESCRIPTORS.canRead();
    }

    @Override
    public long limit() {
        try (InputStream in = new FileInputStream(LIMITS)) {
            lastLimit = limitIn(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
            return lastLimit;
        } catch (IOException e) {
            return lastLimit; // no descriptor is left to read it
        }
    }

    /** Returns the soft limit in the text of {@code /proc/self/limits}; {@link Long#MAX_VALUE} if it has none. */
    static long limitIn(String limits) {
        int row = limits.indexOf(ROW);
        String columns = row < 0 ? "" : limits.substring(row + ROW.length()).stripLeading();
        int digits = 0;
        while (digits < columns.length() && Character.isDigit(columns.charAt(digits))) {
            digits++;
        }
        return digits == 0 ? Long.MAX_VALUE : Long.parseLong(columns.substring(0, digits));
    }

    @Override
    public long open() {
        String[] all = DESCRIPTORS.list();
        return all == null ? limit() : all.length - 1; // the listing needs a descriptor of its own
    }
}
