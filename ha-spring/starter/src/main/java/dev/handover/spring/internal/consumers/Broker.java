package dev.handover.spring.internal.consumers;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** The part that differs between Spring's libraries for messaging. Each is loaded only if its library is present. */
interface Broker {
    Class<?> registryType();

    Class<? extends SmartLifecycle> containerType();

    /** Describes an endpoint of the registry. */
    Listener describe(Object endpoint);

    SmartLifecycle find(Object registry, String id);

    /** Returns whether the registry of a started application ignores {@code autoStartup}. */
    default boolean startsEveryLateContainer(Object registry) {
        return true;
    }

    /** Returns the object that gets the messages; null for a template's replies and for unknown kinds of containers. */
    @Nullable
    Object listenerOf(SmartLifecycle container);

    /** Passes the container's messages through the advice. */
    void advise(SmartLifecycle container, DeliveryAdvice advice);

    /**
     * Takes control of a container.
     *
     * @param limit how long a stop waits for the present messages
     */
    Container control(SmartLifecycle container, Duration limit);
}
