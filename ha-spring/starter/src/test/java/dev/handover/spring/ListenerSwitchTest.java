package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.ops.OpsModel;
import dev.handover.replication.transport.Transport;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;

/** Switches and the verdict with listeners that do not consume. The consumers are mocks, and get no messages. */
@Timeout(180)
@Tag(Tier.EXTENDED)
class ListenerSwitchTest {
    @TempDir
    Path directory;

    static class Orders {
        @LeaderOnly("orders")
        @KafkaListener(id = "orders", topics = "orders")
        public void book(String order) {}
    }

    @EnableKafka
    @EnableAutoConfiguration
    @Import(Orders.class)
    static class Worker implements HealthIndicator {
        final AtomicInteger refusals = new AtomicInteger();
        final AtomicInteger polls = new AtomicInteger();

        @Value("${ready}")
        volatile boolean ready;

        @Override
        public Health health() {
            return (ready ? Health.up() : Health.down()).build();
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
            var containers = new ConcurrentKafkaListenerContainerFactory<String, String>();
            containers.setConsumerFactory(
                    new DefaultKafkaConsumerFactory<String, String>(Map.of("auto.offset.reset", "earliest")) {
                        @Override
                        public Consumer<String, String> createConsumer(
                                String group, String prefix, String suffix, Properties properties) {
                            return consumer();
                        }
                    });
            return containers;
        }

        private Consumer<String, String> consumer() {
            if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new KafkaException("the trust store is missing");
            }
            return new MockConsumer<>("earliest") {
                @Override
                public synchronized ConsumerRecords<String, String> poll(Duration timeout) {
                    polls.incrementAndGet();
                    LockSupport.parkNanos(10_000_000);
                    return super.poll(timeout);
                }
            };
        }
    }

    @Test
    void shouldCommitOnlyAVersionWhoseListenerConsumes() throws Exception {
        try (Memory memory = new Memory(directory);
                ConfigurableApplicationContext blue = run(memory, "blue");
                ConfigurableApplicationContext green = run(memory, "green")) {
            Worker worker = green.getBean(Worker.class);
            Await.until("blue consumes", () -> blue.getBean(Worker.class).polls.get() > 0);
            CompletableFuture<SwitchResult> waiting = switchTo(green);
            Await.until("the readiness names the hold", () -> green.getBean(BlueGreen.class)
                    .status()
                    .reason()
                    .contains("Handover holds back the listeners [orders]"));
            Await.get(green.getBean(BlueGreen.class).abort("seen"));
            Await.get(waiting);
            worker.ready = true;

            worker.refusals.set(Integer.MAX_VALUE);
            SwitchResult refused = Await.get(switchTo(green));
            assertThat(refused.live()).isEqualTo("blue");
            assertThat(refused.reason()).contains("the listener orders cannot start", "the trust store is missing");

            worker.refusals.set(1);
            assertThat(Await.get(switchTo(green)).live()).isEqualTo("green");
            assertThat(worker.refusals).hasValue(0);
            assertThat(worker.polls).hasPositiveValue();

            green.getBean(KafkaListenerEndpointRegistry.class)
                    .getListenerContainer("orders")
                    .stopAbnormally(() -> {});
            Await.until(
                    "the verdict names it", () -> green.getBean(OpsModel.class).snapshot().verdict().problems().stream()
                            .anyMatch(problem -> problem.title().equals("Listener orders does not consume")));
        }
    }

    private static CompletableFuture<SwitchResult> switchTo(ConfigurableApplicationContext next) {
        BlueGreen service = next.getBean(BlueGreen.class);
        return service.switchTo(service.plan("green").withTimeout(SwitchStep.BAKE, Await.LIMIT));
    }

    private ConfigurableApplicationContext run(Memory memory, String colour) {
        SpringApplication application = new SpringApplication(Worker.class);
        application.addInitializers((GenericApplicationContext context) -> {
            context.registerBean("store", ConfigurationStore.class, memory.store::connect);
            context.registerBean("transport", Transport.class, memory.network::transport);
        });
        return application.run(
                "--spring.application.name=orders",
                "--spring.main.web-application-type=none",
                "--handover.blue-green.colour=" + colour,
                "--handover.blue-green.bake-time=500ms",
                "--handover.blue-green.balancer-delay=0s",
                "--handover.failure-timeout=10s",
                "--ready=" + colour.equals("blue"),
                "--handover.node-id=" + colour,
                "--handover.data-directory=" + directory.resolve(colour),
                "--management.endpoint.health.group.readiness.include=*");
    }
}
