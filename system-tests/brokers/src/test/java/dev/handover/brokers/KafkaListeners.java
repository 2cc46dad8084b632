package dev.handover.brokers;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.annotation.TopicPartition;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.messaging.handler.annotation.SendTo;

/** The kinds of listeners. Each fails at the message "bad", and once at "flaky". */
final class KafkaListeners {
    private KafkaListeners() {}

    private static void handle(Instance instance, String message) {
        instance.handle(String.valueOf(message));
        if ("bad".equals(message)
                || ("flaky".equals(message) && Collections.frequency(instance.handled, message) == 1)) {
            throw new IllegalStateException("cannot handle " + message);
        }
    }

    record Plain(Instance instance) {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
        public void on(String message) {
            handle(instance, message);
        }
    }

    record Manual(Instance instance) {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
        public void on(ConsumerRecord<String, String> record, Acknowledgment acknowledgment) {
            handle(instance, record.value());
            acknowledgment.acknowledge();
        }
    }

    @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
    static class ByType {
        @Autowired
        Instance instance;

        @KafkaHandler
        public void text(String message) {
            handle(instance, message);
        }
    }

    record Assigned(Instance instance) {
        @KafkaListener(
                id = "orders",
                topicPartitions = @TopicPartition(topic = "${queue}", partitions = "0"),
                groupId = "${queue}")
        public void on(String message) {
            handle(instance, message);
        }
    }

    record Forgiving(Instance instance) {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}", errorHandler = "forgive")
        public void on(String message) {
            handle(instance, message);
        }
    }

    record Forwarding(Instance instance) {
        @SendTo("${queue}-dlt")
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
        public String on(String message) {
            handle(instance, message);
            return "reply to " + message;
        }
    }

    record Async(Instance instance) {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
        public CompletableFuture<Void> on(String message) {
            return CompletableFuture.runAsync(() -> handle(instance, message), Runnable::run);
        }
    }

    record RetryTopics(Instance instance) {
        @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 50))
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
        public void on(String message) {
            handle(instance, message);
        }
    }

    record Batch(Instance instance) {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}", batch = "true")
        public void on(List<String> messages) {
            messages.forEach(message -> handle(instance, message));
        }
    }

    record Indexed(Instance instance) {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}", batch = "true")
        public void on(ConsumerRecords<String, String> records) {
            for (ConsumerRecord<String, String> record : records) {
                try {
                    handle(instance, record.value());
                } catch (IllegalStateException e) {
                    throw new BatchListenerFailedException("see the cause", e, record);
                }
            }
        }
    }

    /** Cannot read the message "bad". */
    public static class Picky extends StringDeserializer {
        public Picky() {}

        @Override
        public String deserialize(String topic, Headers headers, ByteBuffer data) {
            return checked(super.deserialize(topic, headers, data));
        }

        @Override
        public String deserialize(String topic, byte[] data) {
            return checked(super.deserialize(topic, data));
        }

        private static String checked(String text) {
            if ("bad".equals(text)) {
                throw new SerializationException("a field has another type");
            }
            return text;
        }
    }
}
