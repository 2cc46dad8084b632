package dev.handover.spring.internal.consumers;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.fields.SpringField;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.springframework.core.InfrastructureProxy;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.jms.listener.SimpleMessageListenerContainer;

/**
 * Lets a {@link SimpleMessageListenerContainer} start again after a shutdown. It keeps its closed consumers until it
 * recovers from a lost connection. So this class begins a recovery, and cancels it before it connects.
 *
 * <p>A complete recovery at the next start would hide the broker's errors. Until then, another shutdown would also
 * close pooled sessions that have a new user.
 */
final class ClosedConsumers {
    private static final Logger LOG = Loggers.of(ClosedConsumers.class);

    private ClosedConsumers() {}

    /** Makes a container that is shut down discard its consumers. Its exception listener is not called. */
    static void discard(SimpleMessageListenerContainer container) {
        ConnectionFactory connections = Objects.requireNonNull(container.getConnectionFactory());
        ExceptionListener listener = container.getExceptionListener();
        boolean recovers = SpringField.JMS_RECOVERS.read(container).orElse(true);
        try {
            container.setConnectionFactory(new Cancelling(connections));
            container.setExceptionListener(null);
            container.setRecoverOnException(true);
            container.onException(new JMSException("Handover has closed the connection to hold the listener back"));
            LOG.warn(
                    "{} has a recovery of its own. It may keep messages while this instance must not consume, or take"
                            + " none afterwards. Use a DefaultMessageListenerContainer",
                    container);
        } catch (CancellationException expected) {
            LOG.debug("{} has discarded its consumers", container);
        } finally {
            container.setRecoverOnException(recovers);
            container.setExceptionListener(listener);
            container.setConnectionFactory(connections);
        }
    }

    /** Refuses the thread that creates it. For other threads and their transactions, it is the original factory. */
    private static final class Cancelling extends DelegatingConnectionFactory implements InfrastructureProxy {
        private final Thread refused = Thread.currentThread();

        Cancelling(ConnectionFactory original) {
            setTargetConnectionFactory(original);
        }

        @Override
        public Connection createConnection() throws JMSException {
            if (Thread.currentThread().equals(refused)) {
                throw new CancellationException("the listener is held back");
            }
            return super.createConnection();
        }

        @Override
        public Object getWrappedObject() {
            return Objects.requireNonNull(getTargetConnectionFactory());
        }
    }
}
