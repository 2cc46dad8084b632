package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.fields.SpringField;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.config.MultiMethodKafkaListenerEndpoint;
import org.springframework.kafka.core.KafkaOperations;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListenerContainer;

/** Spring for Apache Kafka. */
final class KafkaBroker implements Broker {
    @Override
    public Class<?> registryType() {
        return KafkaListenerEndpointRegistry.class;
    }

    @Override
    public Class<? extends SmartLifecycle> containerType() {
        return MessageListenerContainer.class;
    }

    @Override
    public Listener describe(Object endpoint) {
        String id = String.valueOf(((KafkaListenerEndpoint) endpoint).getId());
        if (endpoint instanceof MultiMethodKafkaListenerEndpoint<?, ?> several) {
            return Listener.ofClass(
                    id, several.getBean(), method -> AnnotatedElementUtils.hasAnnotation(method, KafkaHandler.class));
        }
        return endpoint instanceof MethodKafkaListenerEndpoint<?, ?> one
                ? Listener.ofMethod(id, one.getBean(), one.getMethod())
                : new Listener(id, List.of());
    }

    @Override
    public SmartLifecycle find(Object registry, String id) {
        return Objects.requireNonNull(((KafkaListenerEndpointRegistry) registry).getListenerContainer(id));
    }

    @Override
    public boolean startsEveryLateContainer(Object registry) {
        return SpringField.KAFKA_ALWAYS_STARTS.read(registry).orElse(false);
    }

    @Override
    public @Nullable Object listenerOf(SmartLifecycle container) {
        Object listener = properties(container).getMessageListener();
        return listener instanceof KafkaOperations ? null : listener;
    }

    @Override
    public boolean repeatsMessages(SmartLifecycle container) {
        return container instanceof AbstractMessageListenerContainer<?, ?> usual
                && usual.getMainListenerId() != null; // of a retry topic or its dead letters
    }

    @Override
    public void watch(SmartLifecycle container, Deliveries deliveries) {
        if (container instanceof AbstractMessageListenerContainer<?, ?> usual) {
            KafkaOutcomes.watch(KafkaHooks.of(usual), deliveries);
            return;
        }
        // Share groups have no hooks.
        DeliveryAdvice advice = new DeliveryAdvice(deliveries, KafkaOutcomes::id, call -> List.of());
        ContainerProperties properties = properties(container);
        Advice[] chain = properties.getAdviceChain();
        if (chain.length > 0) { // a new listener would get the chain a second time
            properties.setAdviceChain(advice);
        } else {
            properties.setMessageListener(advice.around(Objects.requireNonNull(properties.getMessageListener())));
        }
    }

    private static ContainerProperties properties(SmartLifecycle container) {
        return ((MessageListenerContainer) container).getContainerProperties();
    }

    @Override
    public Container control(SmartLifecycle container, Duration limit, ListableBeanFactory beans) {
        return container instanceof AbstractMessageListenerContainer<?, ?> usual
                ? new KafkaContainer(usual, limit)
                : new Container(container, limit, ((MessageListenerContainer) container)::setAutoStartup);
    }
}
