package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.fields.SpringField;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.amqp.ImmediateRequeueAmqpException;
import org.springframework.amqp.core.AmqpTemplate;
import org.springframework.amqp.core.AsyncAmqpTemplate;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.rabbit.annotation.RabbitHandler;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.DirectReplyToMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.MethodRabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.MultiMethodRabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Spring AMQP with RabbitMQ. */
final class RabbitBroker implements Broker {
    @Override
    public Class<?> registryType() {
        return RabbitListenerEndpointRegistry.class;
    }

    @Override
    public Class<? extends SmartLifecycle> containerType() {
        return AbstractMessageListenerContainer.class;
    }

    @Override
    public Listener describe(Object endpoint) {
        String id = String.valueOf(((RabbitListenerEndpoint) endpoint).getId());
        if (endpoint instanceof MultiMethodRabbitListenerEndpoint several) {
            return Listener.ofClass(
                    id, several.getBean(), method -> AnnotatedElementUtils.hasAnnotation(method, RabbitHandler.class));
        }
        return endpoint instanceof MethodRabbitListenerEndpoint one
                ? Listener.ofMethod(id, one.getBean(), one.getMethod())
                : new Listener(id, List.of());
    }

    @Override
    public SmartLifecycle find(Object registry, String id) {
        // The method's return type differs between the supported versions.
        Method getter = ClassUtils.getMethod(registryType(), "getListenerContainer", String.class);
        return (SmartLifecycle) Objects.requireNonNull(ReflectionUtils.invokeMethod(getter, registry, id));
    }

    @Override
    public @Nullable Object listenerOf(SmartLifecycle container) {
        Object listener =
                container instanceof AbstractMessageListenerContainer usual ? usual.getMessageListener() : null;
        boolean awaitsReplies = listener instanceof AmqpTemplate
                || listener instanceof AsyncAmqpTemplate
                || container instanceof DirectReplyToMessageListenerContainer;
        return awaitsReplies ? null : listener;
    }

    @Override
    public void watch(SmartLifecycle container, Deliveries deliveries) {
        AbstractMessageListenerContainer target = (AbstractMessageListenerContainer) container;
        RabbitAcknowledgements manual = new RabbitAcknowledgements();
        boolean isManual = deliveries.counts() && target.getAcknowledgeMode().isManual();
        DeliveryAdvice advice = new DeliveryAdvice(
                deliveries, data -> id((Message) data), call -> isManual ? manual.expect(call, deliveries) : List.of());
        target.setMessageListener((MessageListener) advice.around(Objects.requireNonNull(listenerOf(container))));
    }

    /** A message need not have an id, and each delivery has a tag of its own. */
    static Deliveries.Id id(Message message) {
        MessageProperties properties = message.getMessageProperties();
        boolean isRepeated = Boolean.TRUE.equals(properties.getRedelivered())
                || properties.getHeaders().containsKey("x-death");
        return new Deliveries.Id(
                Arrays.asList(properties.getMessageId(), Arrays.hashCode(message.getBody())),
                isRepeated ? null : Arrays.asList(properties.getConsumerTag(), properties.getDeliveryTag()));
    }

    @Override
    public Container control(SmartLifecycle container, Duration limit, ListableBeanFactory beans) {
        AbstractMessageListenerContainer target = (AbstractMessageListenerContainer) container;
        SpringField.RABBIT_SHUTDOWN_MILLIS // the listener is interrupted after it
                .read(target)
                .ifPresent(millis -> target.setShutdownTimeout(Math.max(millis, limit.toMillis())));
        return target.getAcknowledgeMode().isAutoAck()
                ? new Draining(target, limit, beans)
                : new Requeuing(target, limit, beans);
    }

    /** Handles its prefetched messages before it stops, because the broker expects no acknowledgement for them. */
    private static final class Draining extends RabbitContainer {
        private final AbstractMessageListenerContainer target;

        Draining(AbstractMessageListenerContainer target, Duration limit, ListableBeanFactory beans) {
            super(target, limit, beans);
            this.target = target;
        }

        @Override
        boolean isRunning() {
            return target.isRunning() && target.isActive();
        }

        @Override
        boolean stop() {
            target.stop(); // the stop with a callback rejects them. This one logs its own time-out
            return true;
        }
    }

    /** Gives prefetched messages back to the broker, also if the application starts the container during a hold. */
    private static final class Requeuing extends RabbitContainer {
        private static final Duration STOP_WAIT = Duration.ofSeconds(10);

        private volatile boolean isHeld;

        Requeuing(AbstractMessageListenerContainer target, Duration limit, ListableBeanFactory beans) {
            super(target, limit, beans);
            // A direct container would notice a forced stop only at its next message.
            target.setForceStop(target instanceof SimpleMessageListenerContainer);
            target.addAfterReceivePostProcessors(this::admit);
        }

        /** Waits for the stop first, because each redelivery may count towards the queue's limit. */
        private Message admit(Message message) {
            if (isHeld) {
                Polling.until(STOP_WAIT, () -> !isHeld || !isRunning());
                if (isHeld) {
                    throw new ImmediateRequeueAmqpException("the message goes back to its queue, because this"
                            + " instance is not live or does not lead. The container starts again when it may");
                }
            }
            return message;
        }

        @Override
        void hold() {
            super.hold();
            isHeld = true;
        }

        @Override
        void release() {
            isHeld = false;
            super.release();
        }
    }
}
