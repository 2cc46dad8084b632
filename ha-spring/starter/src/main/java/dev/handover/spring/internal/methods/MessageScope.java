package dev.handover.spring.internal.methods;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Marks a thread that handles a message which no other instance gets. Skipping a call there would lose it. */
public final class MessageScope {
    private static final ThreadLocal<Boolean> OPEN = ThreadLocal.withInitial(() -> false);

    private MessageScope() {}

    static boolean isOpen() {
        return OPEN.get();
    }

    /** Calls a listener within the scope. */
    public static @Nullable Object proceed(MethodInvocation delivery) throws Throwable {
        boolean before = OPEN.get();
        OPEN.set(true);
        try {
            return delivery.proceed();
        } finally {
            OPEN.set(before);
        }
    }
}
