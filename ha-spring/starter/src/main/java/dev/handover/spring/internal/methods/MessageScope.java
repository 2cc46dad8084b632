package dev.handover.spring.internal.methods;

/** Marks a thread that handles a message which no other instance gets. Skipping a call there would lose it. */
public final class MessageScope {
    private static final ThreadLocal<Boolean> OPEN = ThreadLocal.withInitial(() -> false);

    private MessageScope() {}

    static boolean isOpen() {
        return OPEN.get();
    }

    /** Opens or closes the scope on this thread, and returns whether it was open. */
    public static boolean set(boolean open) {
        boolean before = OPEN.get();
        OPEN.set(open);
        return before;
    }
}
