package dev.handover.takeover.bluegreen;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What an application does during a switch, on each of its instances. Unless they say otherwise, methods are
 * called on one thread of the instance's {@link BlueGreen}, one at a time, and may block. They are interrupted when
 * their time is over, and the switch continues without them. A switch may be repeated, so each method may be called
 * again.
 */
public interface BlueGreenHooks {
    /**
     * Prepares an instance of the new version before it can become live, for example by filling caches, opening
     * connections, and sending requests to itself. If it throws or does not return in time, the switch ends.
     *
     * @param time available time, after which it is interrupted
     */
    default void warmUp(Duration time) throws Exception {}

    /**
     * Returns why an instance of the new version cannot serve yet; empty if it can. Called repeatedly until it is ready
     * or the step's time-out has passed. An exception counts as a reason. It is also called during the bake time, where
     * a reason causes a roll-back, and on an instance that could become live without a switch, or begin one.
     */
    default Optional<String> notReady() throws Exception {
        return Optional.empty();
    }

    /**
     * Returns whether this instance takes requests when its colour is live. The live colour counts as gone if none of
     * its instances has done so for 30 s. An exception counts as false. Called on any thread; must not block.
     */
    default boolean acceptsTraffic() {
        return true;
    }

    /**
     * Returns the operations, such as {@code GET /orders}, whose requests have recently waited very long, each with the
     * number that got no answer. Three on a new instance prevent the commit, unless the old version named the operation
     * before the switch, as it does for a long poll. Called on any thread; must not block.
     */
    default Map<String, Integer> overdueRequests() {
        return Map.of();
    }

    /**
     * Returns how many of this instance's circuit breakers are open. By default, it counts {@link
     * #openBreakerNames}. Called on any thread; must not block.
     */
    default int openBreakers() {
        return openBreakerNames().size();
    }

    /**
     * Returns the names of this instance's open circuit breakers. An open breaker delays the gate. One that keeps
     * opening during the bake time rolls the new version back. Called often, on any thread; must not block.
     */
    default Set<String> openBreakerNames() {
        return Set.of();
    }

    /**
     * Ends the work of an instance of the old version after the switch was committed: finish present requests, and
     * close what is no longer needed. The instance remains a replica until it is stopped.
     *
     * @param time available time, after which it is interrupted
     */
    default void drain(Duration time) throws Exception {}

    /**
     * Returns whether this instance can still serve after {@link #drain}, so that it may {@linkplain
     * BlueGreen.Builder#takeOver take over}. By default, it can unless {@code drain} is overridden. Otherwise, {@link
     * #warmUp} runs before it serves again. Called on any thread; must not block.
     */
    default boolean servesAfterDrain() {
        try {
            return getClass().getMethod("drain", Duration.class).getDeclaringClass() == BlueGreenHooks.class;
        } catch (NoSuchMethodException e) {
            return false; // a native image without reflection
        }
    }
}
