package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;

/** Bindings of Spring Cloud Stream, with its binder for Kafka. Only the profile {@code matrix} has both. */
@Timeout(300)
@Tag(Tier.BROKERS)
class StreamTest {
    private static final String BINDING = "spring.cloud.stream.bindings.orders-in-0.";

    private static KafkaServer broker;

    private final String queue = "queue-" + UUID.randomUUID();
    private final Instance a = new Instance();
    private final Instance b = new Instance();

    @BeforeAll
    static void start() {
        broker = new KafkaServer();
    }

    @AfterAll
    static void stop() throws Exception {
        broker.stop();
    }

    static class Functions {
        @Bean
        Consumer<String> orders(Instance instance) {
            return message -> {
                instance.handle(message);
                if (message.equals("bad")) {
                    throw new IllegalStateException("a column is missing");
                }
            };
        }
    }

    private ApplicationContextRunner application(Instance instance) {
        Class<?>[] configurations = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.matches("org.springframework.cloud.*|.*[.]IntegrationAutoConfiguration"))
                .filter(name -> !name.matches(".*(Endpoint|Health).*"))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
        return instance.coloured(broker, queue)
                .withConfiguration(AutoConfigurations.of(configurations))
                .withUserConfiguration(Functions.class)
                .withBean(SimpleMeterRegistry.class, SimpleMeterRegistry::new)
                .withPropertyValues(
                        "spring.cloud.function.definition=orders",
                        "spring.cloud.stream.kafka.binder.brokers=${spring.kafka.bootstrap-servers}",
                        BINDING + "destination=" + queue,
                        BINDING + "group=" + queue,
                        BINDING + "consumer.back-off-initial-interval=10");
    }

    @Test
    void shouldConsumeOnlyOnTheLiveColourAndCountEachMessageOnce() {
        broker.create(queue);
        broker.send(queue, "1");
        application(b).run(green -> application(a).run(blue -> {
            a.setLive(true);
            a.awaitHandled("1");

            a.setLive(false);
            b.setLive(true);
            broker.send(queue, "bad");
            broker.send(queue, "2");
            b.awaitCounted(1, 1);
            assertThat(b.handled).containsExactly("bad", "bad", "bad", "2");

            b.setLive(false);
            broker.send(queue, "3");
            a.setLive(true);
            a.awaitHandled("3");
            assertThat(a.handled).containsExactly("1", "3");
        }));
    }

    @Test
    void shouldFollowTheColourAfterARestartOfTheContext() {
        broker.create(queue);
        a.isLive = true;
        application(a).run(context -> {
            context.stop();
            context.start();
            broker.send(queue, "1");
            a.awaitCounted(1, 0);
        });
    }

    @Test
    void shouldNotStartABindingThatTheApplicationKeepsStopped() throws Exception {
        broker.create(queue);
        broker.send(queue, "1");
        application(a)
                .withPropertyValues(BINDING + "consumer.auto-startup=false")
                .run(context -> {
                    a.setLive(true);
                    b.isLive = true;
                    application(b).run(other -> b.awaitHandled("1"));
                });
        assertThat(a.handled).isEmpty();
    }

    /** A binder with settings of its own has a context without a parent. */
    @ParameterizedTest
    @ValueSource(strings = {"unused=true", "spring.cloud.stream.binders.own.environment.unused=true"})
    void shouldStartABindingThatIsCreatedLate(String setting) {
        a.isLive = true;
        application(a)
                .withPropertyValues(
                        setting,
                        "spring.cloud.stream.binders.own.type=kafka",
                        BINDING + "binder=own",
                        "spring.cloud.stream.binding-retry-interval=1",
                        "spring.cloud.stream.kafka.binder.auto-create-topics=false",
                        "spring.cloud.stream.kafka.binder.configuration.allow.auto.create.topics=false")
                .run(context -> {
                    Await.until("it is overdue", () -> BrokerContract.overdue(context)
                            .containsKey("listener orders-in-0 is not bound to its destination"));
                    broker.create(queue);
                    broker.send(queue, "1");
                    a.awaitHandled("1");
                });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWarnOfABindingWithoutAGroup(CapturedOutput output) {
        broker.create(queue);
        broker.send(queue, "1");
        application(a)
                .withPropertyValues(
                        BINDING + "group=",
                        "spring.cloud.stream.kafka.bindings.orders-in-0.consumer.start-offset=earliest")
                .run(context -> a.awaitHandled("1"));
        assertThat(output.getAll()).containsPattern("WARN.*cannot hold these consumers back.*\\[orders-in-0]");
    }

    @Test
    void shouldNotJudgeAFunctionThatAcknowledgesItself() {
        broker.create(queue);
        broker.send(queue, "1");
        a.isLive = true;
        application(a)
                .withPropertyValues("spring.cloud.stream.kafka.bindings.orders-in-0.consumer.ack-mode=manual")
                .run(context -> a.awaitHandled("1"));
        assertThat(a.isUnjudged()).isTrue();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldKeepTheMessagesOfABindingThatOverridesTheLatestOffset(CapturedOutput output) {
        broker.create(queue);
        application(a)
                .withPropertyValues(
                        "spring.kafka.consumer.auto-offset-reset=latest",
                        "spring.cloud.stream.kafka.bindings.orders-in-0.consumer.start-offset=earliest")
                .run(context -> {
                    a.awaitLooks(2);
                    broker.send(queue, "held");
                    a.setLive(true);
                    a.awaitHandled("held");
                });
        assertThat(output.getAll()).doesNotContain("can miss messages");
        assertThat(a.isUnjudged()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.cloud.stream.kafka.bindings.orders-in-0.consumer.start-offset",
                "spring.cloud.stream.kafka.bindings.orders-in-0.consumer.configuration.auto.offset.reset",
                "spring.cloud.stream.kafka.binder.consumer-properties.auto.offset.reset",
                "spring.kafka.consumer.auto-offset-reset"
            })
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWarnOfABindingThatStartsAtTheLatestOffset(String setting, CapturedOutput output) {
        broker.create(queue);
        application(a).withPropertyValues(setting + "=latest").run(context -> a.awaitLooks(2));
        assertThat(output.getAll()).contains("The listener orders-in-0 can miss messages");
    }
}
