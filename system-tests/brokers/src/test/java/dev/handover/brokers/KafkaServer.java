package dev.handover.brokers;

import dev.handover.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Kafka in this process. */
final class KafkaServer implements TestBroker {
    private final EmbeddedKafkaKraftBroker server = new EmbeddedKafkaKraftBroker(1, 1);
    private final DefaultKafkaProducerFactory<String, String> producers;
    final Admin admin;

    KafkaServer() {
        server.brokerProperties(Map.of(
                "offsets.topic.num.partitions",
                "1",
                "group.initial.rebalance.delay.ms",
                "0",
                "transaction.state.log.num.partitions",
                "1",
                "transaction.state.log.replication.factor",
                "1",
                "transaction.state.log.min.isr",
                "1"));
        server.setAdminTimeout(60);
        server.afterPropertiesSet();
        producers = new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", server.getBrokersAsString()),
                new StringSerializer(),
                new StringSerializer());
        admin = Admin.create(Map.of("bootstrap.servers", server.getBrokersAsString()));
    }

    KafkaTemplate<String, String> template() {
        return new KafkaTemplate<>(producers);
    }

    /** Returns the group's offset in the first partition of the topic; -1 if it has none. */
    long committed(String group, String topic) throws Exception {
        OffsetAndMetadata offset = Await.get(
                        admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .get(new TopicPartition(topic, 0));
        return offset == null ? -1 : offset.offset();
    }

    /** Returns the values in the first partition of the topic. */
    List<String> read(String topic) {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", server.getBrokersAsString(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<String> values = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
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
        template().send(queue, message, message).join();
    }

    @Override
    public void stop() throws Exception {
        admin.close();
        producers.destroy();
        server.destroy();
    }
}
