package dev.handover.brokers;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Kafka in this process. */
final class KafkaServer implements TestBroker {
    private final EmbeddedKafkaKraftBroker server = new EmbeddedKafkaKraftBroker(1, 1);
    private final DefaultKafkaProducerFactory<String, String> producers;

    KafkaServer() {
        server.brokerProperties(Map.of("offsets.topic.num.partitions", "1"));
        server.setAdminTimeout(60);
        server.afterPropertiesSet();
        producers = new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", server.getBrokersAsString()),
                new StringSerializer(),
                new StringSerializer());
    }

    @Override
    public Class<?> configuration() {
        return KafkaAutoConfiguration.class;
    }

    @Override
    public List<String> properties() {
        return List.of(
                "spring.kafka.bootstrap-servers=" + server.getBrokersAsString(),
                "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.consumer.heartbeat-interval=500ms",
                "spring.kafka.consumer.fetch-max-wait=50ms",
                "spring.kafka.consumer.properties.session.timeout.ms=10000");
    }

    @Override
    public void create(String queue) {
        server.addTopics(new NewTopic(queue, queue.equals("shared") ? 4 : 1, (short) 1));
    }

    @Override
    public void send(String queue, String message) {
        new KafkaTemplate<>(producers).send(queue, message, message).join();
    }

    @Override
    public void stop() throws Exception {
        producers.destroy();
        server.destroy();
    }
}
