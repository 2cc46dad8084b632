package dev.handover.logging.internal;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Replaces an exception in the log if its text, or that of a cause, has control characters. */
final class EscapedThrowable extends Exception {
    private static final long serialVersionUID = 1L;

    private EscapedThrowable(String text, @Nullable Throwable cause) {
        super(text, cause);
    }

    /** Returns an escaped copy, or the exception itself if nothing has to be escaped. */
    static Throwable of(Throwable logged) {
        return isClean(logged, seen()) ? logged : copy(logged, seen());
    }

    private static Set<Throwable> seen() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    private static boolean isClean(@Nullable Throwable logged, Set<Throwable> seen) {
        if (logged == null || !seen.add(logged)) {
            return true;
        }
        String text = logged.toString();
        if (text != null && !Loggers.escaped(text).equals(text) || !isClean(logged.getCause(), seen)) {
            return false;
        }
        for (Throwable suppressed : logged.getSuppressed()) {
            if (!isClean(suppressed, seen)) {
                return false;
            }
        }
        return true;
    }

    private static EscapedThrowable copy(Throwable logged, Set<Throwable> seen) {
        seen.add(logged);
        Throwable cause = logged.getCause();
        EscapedThrowable copy = new EscapedThrowable(
                Loggers.escaped(String.valueOf(logged)),
                cause == null || seen.contains(cause) ? null : copy(cause, seen));
        copy.setStackTrace(logged.getStackTrace());
        for (Throwable suppressed : logged.getSuppressed()) {
            if (!seen.contains(suppressed)) {
                copy.addSuppressed(copy(suppressed, seen));
            }
        }
        return copy;
    }

    /** Returns the escaped text, which begins with the class of the original exception. */
    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
