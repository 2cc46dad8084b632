package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.spring.LeaderOnly;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.interceptor.SimpleTraceInterceptor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ContainerCustomizer;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@Tag(Tier.BROKERS)
class KafkaTest extends BrokerContract {
    @Override
    TestBroker startBroker(Path directory) throws Exception {
        return new KafkaServer();
    }

    @Override
    SmartLifecycle container(ApplicationContext context) {
        return context.getBean(KafkaListenerEndpointRegistry.class)
                .getListenerContainers()
                .iterator()
                .next();
    }

    @KafkaListener(topics = "${queue}", groupId = "${queue}")
    static class ByType {
        @Autowired
        Instance instance;

        @LeaderOnly("payments")
        @KafkaHandler
        public void text(String message) {
            instance.handle(message);
        }
    }

    @Test
    void shouldRunAClassOfHandlersOnlyOnTheLeader() {
        send("1");
        a.plain(broker, queue).withBean(ByType.class).run(context -> {
            assertThat(container(context).isRunning()).isFalse();
            a.leads = true;
            a.awaitHandled("1");
        });
    }

    @Test
    void shouldLeaveTheRepliesOfATemplateAlone() {
        a.coloured(broker, queue).withUserConfiguration(Replies.class).run(context -> {
            assertThat(context.getBean(ReplyingKafkaTemplate.class).waitForAssignment(Await.LIMIT))
                    .isTrue();
        });
    }

    static class Replies {
        @Bean
        ConcurrentMessageListenerContainer<Object, Object> replyContainer(
                ConsumerFactory<Object, Object> consumers, @Value("${queue}") String queue) {
            ConcurrentMessageListenerContainer<Object, Object> container =
                    new ConcurrentMessageListenerContainer<>(consumers, new ContainerProperties(queue));
            container.getContainerProperties().setGroupId(queue);
            return container;
        }

        @Bean
        ReplyingKafkaTemplate<Object, Object, Object> template(
                ProducerFactory<Object, Object> producers,
                ConcurrentMessageListenerContainer<Object, Object> container) {
            return new ReplyingKafkaTemplate<>(producers, container);
        }
    }

    record Batches(Instance instance) {
        @KafkaListener(id = "batches", topics = "${queue}", batch = "true")
        public void on(List<String> messages) {
            messages.forEach(instance::handle);
        }
    }

    @Test
    void shouldReportABatch() {
        send("1", "2");
        a.isLive = true;
        a.coloured(broker, queue).withBean(Batches.class).run(context -> {
            a.awaitHandled("1", "2");
            verify(a.traffic, timeout(60_000).atLeastOnce()).record(eq("listener batches"), anyLong(), eq(false));
        });
    }

    record Retried(Instance instance) {
        @RetryableTopic(attempts = "2")
        @KafkaListener(topics = "${queue}", groupId = "${queue}")
        public void on(String message) {
            instance.handle("attempt " + instance.handled.size());
            throw new IllegalStateException("a column is missing");
        }
    }

    @Test
    void shouldControlTheContainersOfRetryTopics() {
        send("1");
        a.coloured(broker, queue)
                .withBean(ThreadPoolTaskScheduler.class)
                .withBean(Retried.class)
                .run(context -> {
                    assertThat(context.getBean(KafkaListenerEndpointRegistry.class)
                                    .getListenerContainers())
                            .hasSize(3)
                            .noneMatch(SmartLifecycle::isRunning);
                    a.isLive = true;
                    a.awaitHandled("attempt 0", "attempt 1");
                    verify(a.traffic).record(eq("listener Retried.on"), anyLong(), eq(true));
                });
        assertThat(a.counted()).containsExactly(0L, 1L);
    }

    private KafkaServer kafka() {
        return (KafkaServer) broker;
    }

    record Fresh(Instance instance) {
        @KafkaListener(topics = "${topic}", groupId = "${queue}", properties = "auto.offset.reset=latest")
        public void on(String message) {
            instance.handle(message);
        }
    }

    private ApplicationContextRunner fresh(Instance instance, String topic) {
        return instance.coloured(broker, queue).withBean(Fresh.class).withPropertyValues("topic=" + topic);
    }

    @Test
    void shouldKeepTheMessagesOfANewGroupAlsoForAnotherInstance() {
        send("before");
        fresh(a, queue).run(context -> Await.until("it has a start", () -> kafka().committed(queue, queue) == 1));
        send("held");
        fresh(b, queue).run(context -> {
            b.awaitLooks(2);
            assertThat(kafka().committed(queue, queue)).isEqualTo(1);
            b.setLive(true);
            b.awaitHandled("held");
        });
        assertThat(b.handled).containsExactly("held");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheMessagesOfANewTopicInAGroupThatIsInUse(boolean exists) {
        String topic = queue + "-new";
        if (exists) {
            broker.create(topic);
            broker.send(topic, "before");
        }
        send("1");
        b.plain(broker, queue).withBean(Prices.class).run(live -> {
            b.awaitHandled("1");
            fresh(a, topic)
                    .withPropertyValues("spring.kafka.consumer.properties.allow.auto.create.topics=false")
                    .run(context -> {
                        a.awaitLooks(2);
                        if (!exists) {
                            broker.create(topic);
                        }
                        broker.send(topic, "held");
                        a.setLive(true);
                        a.awaitHandled("held");
                    });
        });
        assertThat(a.handled).containsExactly("held");
    }

    @Test
    void shouldNotJoinTheGroupWhileHeldHoweverOftenItIsStarted() {
        a.coloured(broker, queue).withBean(Prices.class).run(context -> {
            for (int start = 0; start < 10; start++) {
                container(context).start();
                Await.until("the start is undone", () -> !container(context).isRunning());
            }
            assertThat(Await.get(kafka().admin.listGroups().all()))
                    .noneMatch(group -> group.groupId().equals(queue));
            send("1");
            a.setLive(true);
            a.awaitHandled("1");
        });
    }

    @Test
    void shouldReportAListenerThatCannotReachItsBroker() {
        a.isLive = true;
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues("spring.kafka.consumer.bootstrap-servers=127.0.0.1:" + FreePort.next())
                .run(context -> Await.until("it is overdue", () -> overdue(context)
                        .containsKey("listener Prices.changed has not joined its consumer group")));
    }

    @Test
    void shouldNotReportAMemberWithoutAPartition() {
        send("1");
        a.isLive = true;
        b.isLive = true;
        a.coloured(broker, queue).withBean(Prices.class).run(first -> b.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues("spring.kafka.listener.poll-timeout=200ms")
                .run(second -> {
                    b.awaitLooks(2);
                    Await.until(
                            "both have joined",
                            () -> overdue(first).isEmpty() && overdue(second).isEmpty());
                }));
    }

    static class Rejecting {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}")
        public void on(String message, Acknowledgment acknowledgment) {
            if (message.equals("bad")) {
                acknowledgment.nack(Duration.ofMillis(50));
            } else {
                acknowledgment.acknowledge();
            }
        }
    }

    static class RejectingInBatch {
        @KafkaListener(id = "orders", topics = "${queue}", groupId = "${queue}", batch = "true")
        public void on(List<String> messages, Acknowledgment acknowledgment) {
            acknowledgment.nack(messages.indexOf("bad"), Duration.ofMillis(50));
        }
    }

    static class RejectingBehindAdvice extends Rejecting {
        @Bean
        static ContainerCustomizer<Object, Object, ConcurrentMessageListenerContainer<Object, Object>> advice() {
            return container -> container.getContainerProperties().setAdviceChain(new SimpleTraceInterceptor());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Rejecting.class, RejectingInBatch.class, RejectingBehindAdvice.class})
    void shouldCountARejectedRecordAsFailed(Class<?> listener) {
        send("1", "2", "bad", "4");
        a.isLive = true;
        a.coloured(broker, queue)
                .withUserConfiguration(listener)
                .withPropertyValues("spring.kafka.listener.ack-mode=manual", "spring.kafka.listener.poll-timeout=100ms")
                .run(context -> a.awaitCounted(2, 1));
        assertThat(a.isUnjudged()).isFalse();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldRunTheListenersOfTheGuide(@TempDir Path directory, CapturedOutput output)
            throws IOException, ClassNotFoundException {
        Path source = Files.writeString(
                directory.resolve("Orders.java"), "package page;" + block("java", "import dev.handover.spring"));
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString(), source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        for (String topic : List.of("orders", "payments")) {
            broker.create(topic);
            broker.send(topic, "17");
        }
        List<String> lines = block("text", "These listeners").lines().toList();
        try (URLClassLoader page =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            a.isLive = true;
            a.leads = true;
            a.coloured(broker, queue)
                    .withClassLoader(page)
                    .withBean(page.loadClass("page.Orders"))
                    .run(context -> {
                        Await.until("the log has " + lines, () -> lines.stream().allMatch(output.getAll()::contains));
                        a.isLive = false;
                        String held =
                                block("text", "The listener orders takes no").strip();
                        Await.until(held, () -> output.getAll().contains(held));
                    });
        }
    }
}
