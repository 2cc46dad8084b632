package dev.handover.spring.internal.consumers;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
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

    /** Returns whether the container only gets messages that another listener has counted. */
    default boolean repeatsMessages(SmartLifecycle container) {
        return false;
    }

    /** Reports each attempt at a message, and runs it in a {@code MessageScope}. */
    void watch(SmartLifecycle container, Deliveries deliveries);

    /**
     * Takes control of a container.
     *
     * @param limit how long a stop waits for the present messages
     */
    Container control(SmartLifecycle container, Duration limit, ListableBeanFactory beans);
}
