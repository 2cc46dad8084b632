package dev.handover.spring.internal.consumers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;

/** The libraries for messaging that the application has. */
final class Brokers {
    static final List<Broker> PRESENT = find();
    /** Null without Spring Cloud Stream, and in a native image, which has no proxy for it. */
    private static final @Nullable Class<?> BINDING_SERVICE =
            has(StreamBinding.SERVICE) && !NativeDetector.inNativeImage()
                    ? ClassUtils.resolveClassName(StreamBinding.SERVICE, Brokers.class.getClassLoader())
                    : null;

    private Brokers() {}

    private static List<Broker> find() {
        List<Broker> found = new ArrayList<>();
        if (has("org.springframework.jms.config.JmsListenerEndpointRegistry") && has("jakarta.jms.Message")) {
            found.add(new JmsBroker());
        }
        if (has("org.springframework.kafka.config.KafkaListenerEndpointRegistry")) {
            found.add(new KafkaBroker());
        }
        if (has("org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry")) {
            found.add(new RabbitBroker());
        }
        return List.copyOf(found);
    }

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, Brokers.class.getClassLoader());
    }

    static boolean isBindingService(Class<?> type) {
        return BINDING_SERVICE != null && BINDING_SERVICE.isAssignableFrom(type);
    }

    static Optional<Broker> ofRegistry(Class<?> type) {
        return PRESENT.stream()
                .filter(broker -> broker.registryType().isAssignableFrom(type))
                .findFirst();
    }
}
