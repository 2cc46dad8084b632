package dev.handover.spring.internal.consumers;

import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * Why a listener that should consume does not.
 *
 * @param what follows the listener's name in a sentence, and is the same in every version
 * @param cause empty if there is no exception
 * @param isError false if it can also be an ordinary wait
 */
record Fault(String what, String cause, boolean isError) {
    private static final int LONGEST_CAUSE = 200;

    static Fault waiting(String what) {
        return new Fault(what, "", false);
    }

    static Fault error(String what, @Nullable Throwable cause) {
        String text = cause == null
                ? ""
                : NestedExceptionUtils.getMostSpecificCause(cause).toString().replaceAll("\\s+", " ");
        return new Fault(what, text.substring(0, Math.min(LONGEST_CAUSE, text.length())), true);
    }

    @Override
    public String toString() {
        return cause.isEmpty() ? what : what + " (" + cause + ")";
    }
}
