package dev.handover.spring.internal.methods;

import dev.handover.internal.RefusedEpoch;
import dev.handover.leadership.Leadership;
import java.lang.reflect.Method;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * The time in which the container of a {@code @LeaderOnly} listener runs, until it has finished its last message. Its
 * calls are neither refused nor interrupted, because the broker may already have the acknowledgement.
 *
 * @param first the leadership in which the container was started
 * @param awaitStop keeps a former leader from fetching further messages; waits briefly for its container to stop
 */
public record ListenerTerm(
        List<Method> methods, LeadershipSources.Named leadership, Leadership.Leading first, Runnable awaitStop) {
    private static final ThreadLocal<@Nullable ListenerTerm> CURRENT = new ThreadLocal<>();

    /** Returns the term of the listener method that runs on this thread; null if there is none. */
    static @Nullable ListenerTerm current() {
        return CURRENT.get();
    }

    @Nullable
    Object proceed(MethodInvocation invocation, Method method) throws Throwable {
        ListenerTerm outer = CURRENT.get();
        Leadership.Leading leading = leadership.source().current() instanceof Leadership.Leading now ? now : first;
        if (outer == null && !leading.isValid()) {
            awaitStop.run();
        }
        CURRENT.set(this);
        try {
            return LeaderCall.proceed(invocation, method, leading);
        } catch (Throwable e) {
            RefusedEpoch.noteIfCause(e, leading.epoch());
            throw e;
        } finally {
            CURRENT.set(outer);
            if (RefusedEpoch.is(leading.epoch())) { // the source sees a fence's refusal only on this thread
                leadership.source().current();
                RefusedEpoch.forget();
            }
        }
    }
}
