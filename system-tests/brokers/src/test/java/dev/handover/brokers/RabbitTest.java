package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.spring.LeaderOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.rabbit.annotation.Exchange;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.QueueBinding;
import org.springframework.amqp.rabbit.annotation.RabbitHandler;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.support.AmqpHeaders;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.handler.annotation.Header;

@Tag(Tier.BROKERS)
class RabbitTest extends BrokerContract {
    @Override
    TestBroker startBroker(Path directory) throws Exception {
        return new RabbitServer(directory);
    }

    @Override
    SmartLifecycle container(ApplicationContext context) {
        return context.getBean(RabbitListenerEndpointRegistry.class)
                .getListenerContainers()
                .iterator()
                .next();
    }

    @RabbitListener(queues = "${queue}")
    static class ByType {
        @Autowired
        Instance instance;

        @LeaderOnly("payments")
        @RabbitHandler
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
            assertThat(context.getBean(SimpleMessageListenerContainer.class).isRunning())
                    .isTrue();
        });
    }

    static class Replies {
        @Bean
        SimpleMessageListenerContainer replyContainer(
                ConnectionFactory connections, RabbitTemplate template, @Value("${queue}") String queue) {
            template.setReplyAddress(queue);
            SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(connections);
            container.setQueueNames(queue);
            container.setMessageListener(template);
            return container;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "direct.default-requeue-rejected=false",
                "simple.acknowledge-mode=none",
                "direct.acknowledge-mode=none"
            })
    void shouldLoseNoPrefetchedMessageOfOtherContainers(String setting) {
        send("slow", "2", "3");
        a.isLive = true;
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues(
                        "spring.rabbitmq.listener." + setting,
                        "spring.lifecycle.timeout-per-shutdown-phase=2m",
                        "spring.rabbitmq.listener.type=" + setting.substring(0, setting.indexOf('.')))
                .run(context -> {
                    Await.open("it has a message", a.began);
                    a.isLive = false;
                    Await.until("its container stops", () -> !((AbstractMessageListenerContainer) container(context))
                            .isActive());
                    a.mayFinish.countDown();
                    a.awaitLooks(1);
                    a.setLive(true);
                    send("4");
                    a.awaitHandled("slow", "2", "3", "4");
                    a.setLive(false); // an idle container stops, too
                });
    }

    record Subscriber(Instance instance) {
        @RabbitListener(
                bindings =
                        @QueueBinding(
                                value = @Queue("${queue}-new"),
                                exchange = @Exchange("amq.direct"),
                                key = "${queue}"))
        public void on(String message) {
            instance.handle(message);
        }
    }

    @Test
    void shouldDeclareTheQueueOfAHeldListener() {
        a.coloured(broker, queue).withBean(Subscriber.class).run(context -> {
            a.awaitLooks(2);
            ((RabbitServer) broker).template.convertAndSend("amq.direct", queue, "held");
            a.setLive(true);
            a.awaitHandled("held");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "direct"})
    void shouldReportAListenerUntilItsQueueExists(String type) {
        String missing = queue + "-missing";
        a.isLive = true;
        a.coloured(broker, missing)
                .withBean(Prices.class)
                .withPropertyValues(
                        "spring.rabbitmq.listener.type=" + type,
                        "spring.rabbitmq.listener." + type + ".missing-queues-fatal=false")
                .run(context -> {
                    Await.until("it is overdue", () -> !overdue(context).isEmpty());
                    broker.create(missing);
                    broker.send(missing, "1");
                    a.awaitHandled("1");
                    Await.until("it consumes", () -> overdue(context).isEmpty());
                });
    }

    record Manual(Instance instance) {
        @RabbitListener(queues = "${queue}", ackMode = "MANUAL")
        public void on(String message, Channel channel, @Header(AmqpHeaders.DELIVERY_TAG) long tag) throws IOException {
            switch (message) {
                case "ack", "ack all" -> channel.basicAck(tag, message.endsWith("all"));
                case "nack", "nack all" -> channel.basicNack(tag, message.endsWith("all"), false);
                case "reject" -> channel.basicReject(tag, false);
                default -> instance.handle(message);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "direct"})
    void shouldCountWhatAListenerAcknowledgesItself(String type) {
        send("ack", "1", "nack", "reject", "ack all", "2", "nack all");
        a.isLive = true;
        a.coloured(broker, queue)
                .withBean(Manual.class)
                .withPropertyValues("spring.rabbitmq.listener.type=" + type)
                .run(context -> {
                    a.awaitCounted(3, 4);
                    assertThat(a.isUnjudged()).isFalse();

                    send("never acknowledged");
                    Await.until("it is not judged", a::isUnjudged);
                });
    }

    static class Futures {
        @RabbitListener(queues = "${queue}")
        public CompletableFuture<Void> on(String message) {
            return CompletableFuture.runAsync(() -> {
                if (message.equals("bad")) {
                    throw new AmqpRejectAndDontRequeueException("a column is missing");
                }
            });
        }
    }

    @Test
    void shouldCountAFailedFuture() {
        send("1", "bad");
        a.isLive = true;
        a.coloured(broker, queue).withBean(Futures.class).run(context -> a.awaitCounted(1, 1));
    }
}
