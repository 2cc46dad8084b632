package dev.handover.internal;

import dev.handover.CommandRejectedException;
import dev.handover.FencedException;
import org.jspecify.annotations.Nullable;

/**
 * The epoch that a fence has last refused on the present thread. A leader learns from it that its own token was
 * refused, even if the application has caught the exception. This happens if the application also passes the group's
 * present epoch to the fence ({@code docs/internals/design/leadership.md}). Fences know no node, so the thread is
 * the only link.
 *
 * <p>The leader then begins a new term in the present epoch, if that is higher. It sees a refusal by {@code JdbcFence}
 * or {@code InMemoryFence} at the next {@code isValid()}, {@code current()} or {@code status()} on that thread, or when
 * the task ends. It sees one by an {@code EpochRegister} at the next confirmation of the leadership. It sees any other
 * only if the task fails with a {@code FencedException} or {@code CommandRejectedException}, also as a cause.
 */
public final class RefusedEpoch {
    /** Limits the search in a chain of causes, which may be a circle. */
    private static final int MAX_CAUSES = 16;

    private static final ThreadLocal<@Nullable Long> LAST = new ThreadLocal<>();

    private RefusedEpoch() {}

    /** Notes that a fence has refused the epoch. */
    public static void note(long epoch) {
        LAST.set(epoch);
    }

    /** Notes the epoch if work in it has failed because a fence or a state machine refused something. */
    public static void noteIfCause(@Nullable Throwable failure, long epoch) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
            if (cause instanceof FencedException || cause instanceof CommandRejectedException) {
                note(epoch);
                return;
            }
            cause = cause.getCause();
        }
    }

    /** Returns whether this epoch is noted. */
    public static boolean is(long epoch) {
        Long last = LAST.get();
        return last != null && last == epoch;
    }

    /** Forgets the noted epoch. */
    public static void forget() {
        LAST.remove();
    }
}
