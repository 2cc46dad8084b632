package dev.handover.io.internal;

/**
 * Recognizes threads that have called {@link System#exit}. Such a thread never returns to its caller: it waits for the
 * shutdown hooks. A hook that closes something must therefore not wait for it in turn.
 */
public final class SystemExit {
    private static final String SHUTDOWN =
            "java.lang.Shutdown"; // the same in all JDKs; entered after the last check that can fail

    private SystemExit() {}

    /**
     * Returns whether the thread is in {@link System#exit}, so that its own code never continues. Do not call this
     * method often, because it takes a stack trace.
     */
    public static boolean isCalledBy(Thread thread) {
        for (StackTraceElement frame : thread.getStackTrace()) {
            if (frame.getClassName().equals(SHUTDOWN)) {
                return true;
            }
        }
        return false;
    }
}
