package dev.handover.spring.internal.consumers;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.fields.SpringField;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.jms.config.JmsListenerEndpoint;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.listener.AbstractMessageListenerContainer;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SimpleMessageListenerContainer;

/** Spring JMS. A hold shuts the container down, because a stopped one keeps the messages that it has prefetched. */
final class JmsBroker implements Broker {
    private static final Logger LOG = Loggers.of(JmsBroker.class);

    @Override
    public Class<?> registryType() {
        return JmsListenerEndpointRegistry.class;
    }

    @Override
    public Class<? extends SmartLifecycle> containerType() {
        return AbstractMessageListenerContainer.class;
    }

    @Override
    public Listener describe(Object endpoint) {
        String id = ((JmsListenerEndpoint) endpoint).getId();
        return endpoint instanceof MethodJmsListenerEndpoint one
                ? Listener.ofMethod(id, one.getBean(), one.getMethod())
                : new Listener(id, List.of());
    }

    @Override
    public SmartLifecycle find(Object registry, String id) {
        return Objects.requireNonNull(((JmsListenerEndpointRegistry) registry).getListenerContainer(id));
    }

    @Override
    public @Nullable Object listenerOf(SmartLifecycle container) {
        return container instanceof AbstractMessageListenerContainer usual ? usual.getMessageListener() : null;
    }

    @Override
    public void watch(SmartLifecycle container, Deliveries deliveries) {
        AbstractMessageListenerContainer target = (AbstractMessageListenerContainer) container;
        if (!target.isSessionTransacted() && target.getSessionAcknowledgeMode() > Session.DUPS_OK_ACKNOWLEDGE) {
            deliveries.mayHideRejections(); // in a provider's own mode, Spring does not acknowledge
        }
        DeliveryAdvice advice = new DeliveryAdvice(deliveries, JmsBroker::id, call -> List.of());
        target.setupMessageListener(advice.around(Objects.requireNonNull(listenerOf(container))));
    }

    private static Deliveries.Id id(Object message) {
        try {
            return new Deliveries.Id(Objects.requireNonNullElseGet(((Message) message).getJMSMessageID(), Object::new));
        } catch (JMSException e) {
            LOG.debug("A message has no readable id, so each attempt at it counts", e);
            return new Deliveries.Id(new Object());
        }
    }

    @Override
    public Container control(SmartLifecycle container, Duration limit, ListableBeanFactory beans) {
        AbstractMessageListenerContainer target = (AbstractMessageListenerContainer) container;
        target.setAcceptMessagesWhileStopping(true); // without a transaction, a rejected message is lost
        if (target.getConnectionFactory() instanceof CachingConnectionFactory cache && cache.isCacheConsumers()) {
            LOG.warn(
                    "The listener of {} uses a CachingConnectionFactory that keeps its consumers open. They hold"
                            + " messages back while this instance is not live or does not lead. Set cacheConsumers to false",
                    target.getDestinationName());
        }
        if (target instanceof DefaultMessageListenerContainer polled) {
            return new Polled(polled, limit);
        }
        return target instanceof SimpleMessageListenerContainer pushed
                ? new Pushed(pushed, limit)
                : new Container(target, limit, target::setAutoStartup);
    }

    /**
     * A container that is shut down has no threads. Its {@code start} and {@code stop} then only set a flag, which
     * shows what the application wants.
     */
    private static final class Polled extends Container {
        /** Lets former threads end before the flag is set, because they would otherwise schedule themselves again. */
        private static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(1);

        private static final Fault DISCONNECTED = Fault.error("cannot connect to its destination", null);

        private final DefaultMessageListenerContainer target;
        private final Duration limit;
        private final int cacheLevel;
        private long settledNanos = System.nanoTime();

        Polled(DefaultMessageListenerContainer target, Duration limit) {
            super(target, limit, target::setAutoStartup);
            this.target = target;
            this.limit = limit;
            cacheLevel = target.getCacheLevel();
            SpringField.JMS_RECEIVE_MILLIS
                    .read(target)
                    .filter(millis -> millis == 0 || millis > 1000)
                    .ifPresent(millis -> target.setReceiveTimeout(1000)); // a stop waits for the present receive
        }

        @Override
        void hold() {
            boolean hadThreads = target.getActiveConsumerCount() > 0 || isRunning();
            super.hold();
            target.setAcceptMessagesWhileStopping(awaitIdle(hadThreads && !isWanted() ? limit : Duration.ZERO));
            try {
                target.shutdown(); // interrupts listeners, unless messages are accepted
            } finally {
                target.setAcceptMessagesWhileStopping(true);
            }
            target.setCacheLevel(DefaultMessageListenerContainer.CACHE_NONE); // a start opens no connection
            settledNanos = System.nanoTime() + (hadThreads ? SETTLING_NANOS : 0);
        }

        @Override
        boolean stop() {
            target.stop(); // its callback is never called if no thread is active
            return awaitIdle(limit);
        }

        private boolean awaitIdle(Duration time) {
            return Polling.until(time, () -> target.getActiveConsumerCount() == 0);
        }

        @Override
        void keepHeld() {
            boolean isIdle = target.getActiveConsumerCount() == 0;
            if (target.isActive() || (isRunning() && !isIdle)) {
                hold();
            } else if (!isIdle) {
                settledNanos = System.nanoTime() + SETTLING_NANOS;
            } else if (isWanted() && System.nanoTime() - settledNanos >= 0) {
                super.release();
            }
        }

        @Override
        void release() {
            target.setCacheLevel(cacheLevel);
            if (isRunning()) {
                target.start(); // opens the connection
            }
            if (!target.isActive()) {
                target.initialize();
            }
            super.release();
        }

        @Override
        @Nullable
        String keepMessages() {
            return JmsSubscription.keep(target);
        }

        @Override
        @Nullable
        Fault fault() {
            return isRunning() && target.isRecovering() ? DISCONNECTED : null;
        }

        @Override
        void end() {
            super.end();
            target.stop();
        }
    }

    /** A container whose listener is called by the provider's threads. */
    private static final class Pushed extends Container {
        private final SimpleMessageListenerContainer target;

        Pushed(SimpleMessageListenerContainer target, Duration limit) {
            super(target, limit, target::setAutoStartup);
            this.target = target;
            target.setConnectLazily(true);
        }

        @Override
        void hold() {
            super.hold();
            target.shutdown(); // closing a consumer waits for its listener
            ClosedConsumers.discard(target); // otherwise a start creates none
            target.initialize();
        }

        @Override
        @Nullable
        String keepMessages() {
            return JmsSubscription.keep(target);
        }
    }
}
