package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.brokers.KafkaListeners.Assigned;
import dev.handover.brokers.KafkaListeners.Async;
import dev.handover.brokers.KafkaListeners.Batch;
import dev.handover.brokers.KafkaListeners.ByType;
import dev.handover.brokers.KafkaListeners.Forgiving;
import dev.handover.brokers.KafkaListeners.Forwarding;
import dev.handover.brokers.KafkaListeners.Indexed;
import dev.handover.brokers.KafkaListeners.Manual;
import dev.handover.brokers.KafkaListeners.Picky;
import dev.handover.brokers.KafkaListeners.Plain;
import dev.handover.brokers.KafkaListeners.RetryTopics;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CommonDelegatingErrorHandler;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.CommonLoggingErrorHandler;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaListenerErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;
import org.springframework.kafka.support.serializer.ErrorHandlingDeserializer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.backoff.FixedBackOff;

/** A live instance does with a colour what it does without one, and the switch gets each message once. */
@Timeout(300)
@Tag(Tier.BROKERS)
class KafkaSideBySideTest {
    private static final List<String> MESSAGES = List.of("1", "bad", "flaky", "4");
    private static final String LISTENER = "spring.kafka.listener.";
    private static final String[] UNREADABLE = {
        "spring.kafka.consumer.value-deserializer=" + ErrorHandlingDeserializer.class.getName(),
        "spring.kafka.consumer.properties.spring.deserializer.value.delegate.class=" + Picky.class.getName()
    };

    private static KafkaServer broker;

    /** An application, and how many messages must count as failed. */
    record Kind(String name, Class<?> listener, int failed, List<String> properties, List<Class<?>> beans) {
        Kind(String name, Class<?> listener, int failed, Class<?>... beans) {
            this(name, listener, failed, List.of(), List.of(beans));
        }

        Kind with(String... settings) {
            return new Kind(name, listener, failed, List.of(settings), beans);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    record Seen(List<String> attempts, List<String> deadLetters, long offset, Map<String, Long> timers) {}

    @BeforeAll
    static void start() {
        broker = new KafkaServer();
    }

    @AfterAll
    static void stop() throws Exception {
        broker.stop();
    }

    static Stream<Kind> kinds() {
        return Stream.of(
                new Kind("defaults", Plain.class, 1),
                new Kind("observed", Plain.class, 1).with(LISTENER + "observation-enabled=true"),
                new Kind("dead letters", Plain.class, 1, DeadLetters.class),
                new Kind("retries without a seek", Plain.class, 1, InMemory.class),
                new Kind("a handler that logs", Plain.class, 2, CommonLoggingErrorHandler.class),
                new Kind("handlers by exception", Plain.class, 2, Delegating.class),
                new Kind("commit of each record", Plain.class, 1).with(LISTENER + "ack-mode=record"),
                new Kind("manual commits", Manual.class, 1).with(LISTENER + "ack-mode=manual_immediate"),
                new Kind("observed manual commits", Manual.class, 1)
                        .with(LISTENER + "ack-mode=manual", LISTENER + "observation-enabled=true"),
                new Kind("manual commits behind a filter", Manual.class, 0, Filter.class)
                        .with(LISTENER + "ack-mode=manual", LISTENER + "observation-enabled=true"),
                new Kind("a class of handlers", ByType.class, 1),
                new Kind("assigned partitions", Assigned.class, 1),
                new Kind("the listener's error handler", Forgiving.class, 0, Forgive.class),
                new Kind("replies", Forwarding.class, 1),
                new Kind("futures", Async.class, 2, Delegating.class),
                new Kind("a filter", Plain.class, 0, Filter.class).with(LISTENER + "observation-enabled=true"),
                new Kind("an interceptor", Plain.class, 0, Interceptors.class),
                new Kind("retry topics", RetryTopics.class, 2, ThreadPoolTaskScheduler.class),
                new Kind("transactions", Plain.class, 1, AfterRollback.class)
                        .with("spring.kafka.producer.transaction-id-prefix=${queue}"),
                new Kind("unreadable", Plain.class, 1).with(UNREADABLE),
                new Kind("a failing poll", Plain.class, 1, Seeking.class)
                        .with("spring.kafka.consumer.value-deserializer=" + Picky.class.getName()),
                new Kind("a batch", Batch.class, 4, DeadLetters.class, Interceptors.class),
                new Kind("a batch that names the record", Indexed.class, 1, DeadLetters.class),
                new Kind("unreadable in a batch", Indexed.class, 1, DeadLetters.class).with(UNREADABLE));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void shouldBehaveAsWithoutAColour(Kind kind) throws Exception {
        Seen plain = run(kind, false);

        assertThat(plain.timers()).isNotEmpty();
        assertThat(run(kind, true)).isEqualTo(plain);
    }

    private static Seen run(Kind kind, boolean hasColour) throws Exception {
        String queue = "queue-" + UUID.randomUUID();
        Stream.of(queue, queue + "-dlt").forEach(broker::create);
        MESSAGES.forEach(message -> broker.send(queue, message));
        Instance instance = new Instance();
        instance.isLive = true;
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        List<Timer> timers = new CopyOnWriteArrayList<>(); // a stop removes them from the registry
        meters.config().onMeterAdded(meter -> {
            if (meter instanceof Timer timer && timer.getId().getName().equals("spring.kafka.listener")) {
                timers.add(timer);
            }
        });
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
        ApplicationContextRunner runner = (hasColour ? instance.coloured(broker, queue) : instance.plain(broker, queue))
                .withBean(SimpleMeterRegistry.class, () -> meters)
                .withBean(ObservationRegistry.class, () -> observations)
                .withBean(kind.listener())
                .withUserConfiguration(kind.beans().toArray(Class<?>[]::new))
                .withPropertyValues(LISTENER + "poll-timeout=100ms")
                .withPropertyValues(kind.properties().toArray(String[]::new));
        runner.run(context -> {
            assertThat(context).hasNotFailed();
            Await.until("all are committed", () -> broker.committed(queue, queue) == MESSAGES.size());
            if (kind.listener() == RetryTopics.class) {
                Await.until("all attempts are made", () -> instance.handled.size() == 7);
                Await.until(
                        "the dead letter is handled",
                        () -> broker.committed(queue + "-dlt", queue + "-dlt") == 1
                                || broker.committed(queue, queue + "-dlt") == 1);
            }
            if (hasColour) {
                instance.awaitCounted(MESSAGES.size() - kind.failed(), kind.failed());
            }
        });
        if (kind.listener() == RetryTopics.class) {
            instance.handled.sort(null); // each topic has a thread of its own
        }
        Map<String, Long> counts = new TreeMap<>();
        timers.stream()
                .filter(timer -> timer.count() > 0 && !timer.getId().toString().contains("BackoffException"))
                .forEach(timer -> counts.merge(timer.getId().toString().replace(queue, ""), timer.count(), Long::sum));
        return new Seen(
                List.copyOf(instance.handled), broker.read(queue + "-dlt"), broker.committed(queue, queue), counts);
    }

    static class DeadLetters {
        @Bean
        DefaultErrorHandler handler() {
            return new DefaultErrorHandler(
                    new DeadLetterPublishingRecoverer(broker.template()), new FixedBackOff(0, 2));
        }
    }

    static class InMemory {
        @Bean
        DefaultErrorHandler handler() {
            DefaultErrorHandler handler = new DeadLetters().handler();
            handler.setSeekAfterError(false);
            return handler;
        }
    }

    static class Delegating {
        @Bean
        CommonErrorHandler handler() {
            var handler = new CommonDelegatingErrorHandler(new DefaultErrorHandler());
            handler.addDelegate(
                    IllegalStateException.class,
                    new DefaultErrorHandler(
                            new DeadLetterPublishingRecoverer(broker.template()), new FixedBackOff(0, 0)));
            return handler;
        }
    }

    /** Skips a record at which the poll fails. */
    static class Seeking extends DefaultErrorHandler {
        @Override
        public void handleOtherException(
                Exception failure, Consumer<?, ?> consumer, MessageListenerContainer container, boolean isBatch) {
            RecordDeserializationException unreadable = (RecordDeserializationException) failure;
            consumer.seek(unreadable.topicPartition(), unreadable.offset() + 1);
        }
    }

    static class AfterRollback {
        @Bean
        AfterRollbackProcessor<Object, Object> processor() {
            return new DefaultAfterRollbackProcessor<>(
                    new DeadLetterPublishingRecoverer(broker.template()), new FixedBackOff(0, 2));
        }
    }

    static class Forgive {
        @Bean
        KafkaListenerErrorHandler forgive() {
            return (message, failure) -> null;
        }
    }

    static class Filter {
        @Bean
        RecordFilterStrategy<Object, Object> filter() {
            return record -> record.value().equals("bad");
        }
    }

    static class Interceptors {
        @Bean
        RecordInterceptor<Object, Object> records() {
            return (record, consumer) -> record.value().equals("bad") ? null : record;
        }

        @Bean
        BatchInterceptor<Object, Object> batches(Instance instance) {
            return (records, consumer) -> {
                instance.handle("a batch of " + records.count());
                return records;
            };
        }
    }
}
