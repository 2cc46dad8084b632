package dev.handover.spring.internal.consumers;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.ConsumeOkEvent;
import org.springframework.amqp.rabbit.listener.ListenerContainerConsumerFailedEvent;
import org.springframework.amqp.rabbit.listener.MissingQueueEvent;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationEvent;

/** A container of RabbitMQ. It shows the failures of its consumers only as events. */
class RabbitContainer extends Container {
    private static final String FAILED = "cannot consume from its queue";

    private final AbstractMessageListenerContainer target;
    private final ListableBeanFactory beans;
    private volatile @Nullable Fault failure;
    private volatile boolean isFatal;

    RabbitContainer(AbstractMessageListenerContainer target, Duration limit, ListableBeanFactory beans) {
        super(target, limit, target::setAutoStartup);
        this.target = target;
        this.beans = beans;
    }

    /** Opens the connection as a start does, so that each {@code RabbitAdmin} declares its queues and bindings. */
    @Override
    final @Nullable String keepMessages() {
        target.getConnectionFactory().createConnection().close();
        List<String> own = List.of(target.getQueueNames());
        return Stream.concat(
                        beans.getBeansOfType(Queue.class, false, false).values().stream(),
                        beans.getBeansOfType(Declarables.class, false, false).values().stream()
                                .flatMap(several -> several.getDeclarablesByType(Queue.class).stream()))
                .filter(queue -> queue.isAutoDelete() && own.contains(queue.getActualName()))
                .map(queue -> "the broker deletes its queue " + queue.getActualName()
                        + " when the last consumer stops. Declare it without auto-delete")
                .findFirst()
                .orElse(null);
    }

    @Override
    final void onEvent(ApplicationEvent event) {
        if (event instanceof ConsumeOkEvent consumes) { // its source is a consumer
            if (target.isRunning() && List.of(target.getQueueNames()).contains(consumes.getQueue())) {
                failure = null;
                isFatal = false;
            }
        } else if (event.getSource() == target && event instanceof MissingQueueEvent missing) {
            failure = new Fault(FAILED, missing.getQueue() + " does not exist", true);
        } else if (event.getSource() == target && event instanceof ListenerContainerConsumerFailedEvent failed) {
            Fault fault = Fault.error(FAILED, failed.getThrowable());
            if (!fault.cause().contains("in exclusive use")) { // it waits for its turn
                failure = fault;
                isFatal = failed.isFatal();
            }
        }
    }

    @Override
    final @Nullable Fault fault() {
        return isFatal || target.isRunning() ? failure : null;
    }
}
