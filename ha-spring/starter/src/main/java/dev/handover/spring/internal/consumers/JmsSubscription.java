package dev.handover.spring.internal.consumers;

import dev.handover.logging.internal.Loggers;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.jms.listener.AbstractMessageListenerContainer;
import org.springframework.jms.support.JmsUtils;

/** Creates the durable subscription of a held container, which otherwise exists only from its first start. */
final class JmsSubscription {
    private static final Logger LOG = Loggers.of(JmsSubscription.class);

    private JmsSubscription() {}

    /** Implements {@link Container#keepMessages}. */
    static @Nullable String keep(AbstractMessageListenerContainer container) {
        if (!container.isPubSubDomain()) {
            return null;
        } else if (!container.isSubscriptionDurable()) {
            return "its subscription is not durable. Make it durable";
        }
        try (Connection connection =
                Objects.requireNonNull(container.getConnectionFactory()).createConnection()) {
            if (container.getClientId() != null) {
                connection.setClientID(container.getClientId());
            }
            subscribe(container, connection);
        } catch (InvalidClientIDException e) {
            LOG.debug("Another instance has the client id of {}, and with it the subscription", container, e);
        } catch (JMSException e) {
            throw JmsUtils.convertJmsAccessException(e);
        }
        return null;
    }

    /** Receives nothing. The transaction keeps whatever the provider prefetches. */
    private static void subscribe(AbstractMessageListenerContainer container, Connection connection)
            throws JMSException {
        try (Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            Destination destination = container.getDestination();
            if (destination == null) {
                destination = container
                        .getDestinationResolver()
                        .resolveDestinationName(session, Objects.requireNonNull(container.getDestinationName()), true);
            }
            if (destination instanceof Topic topic) {
                String name = container.getSubscriptionName();
                String selector = container.getMessageSelector();
                MessageConsumer consumer = container.isSubscriptionShared()
                        ? session.createSharedDurableConsumer(topic, name, selector)
                        : session.createDurableSubscriber(topic, name, selector, container.isPubSubNoLocal());
                consumer.close();
            }
        }
    }
}
