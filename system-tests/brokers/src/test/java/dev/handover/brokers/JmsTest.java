package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NotLeaderException;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.node.NodeInternals;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.fields.SpringField;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.HandoverProperties;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.SimpleJmsListenerContainerFactory;
import org.springframework.jms.config.SimpleJmsListenerEndpoint;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SimpleMessageListenerContainer;

@Tag(Tier.SYSTEM)
class JmsTest extends BrokerContract {
    @Override
    TestBroker startBroker(Path directory) throws Exception {
        return new ActiveMqServer(directory);
    }

    @Override
    SmartLifecycle container(ApplicationContext context) {
        return context.getBean(JmsListenerEndpointRegistry.class)
                .getListenerContainers()
                .iterator()
                .next();
    }

    @Test
    void shouldRememberAStopDuringAHold() {
        a.coloured(broker, queue).withBean(Prices.class).run(context -> {
            container(context).stop();
            a.setLive(true);
            assertThat(container(context).isRunning()).isFalse();
        });
    }

    /** Without a transaction, the container acknowledges each message before it calls the listener. */
    @Test
    void shouldLoseNoAcknowledgedMessageWhileTheLeadershipFlaps() {
        String[] all = IntStream.range(0, 300).mapToObj(String::valueOf).toArray(String[]::new);
        a.plain(broker, queue)
                .withBean(Ledger.class)
                .withBean(Payments.class)
                .withPropertyValues(
                        "spring.jms.listener.session.transacted=false",
                        "spring.jms.listener.min-concurrency=3",
                        "spring.jms.listener.max-concurrency=3")
                .run(context -> {
                    for (int i = 0; i < all.length; i += 100) {
                        a.leads = true;
                        send(all[i]);
                        a.awaitHandled(all[i]);
                        a.leads = false;
                        send(Arrays.copyOfRange(all, i + 1, i + 100));
                        Await.until(
                                "it is held", () -> !((DefaultMessageListenerContainer) container(context)).isActive());
                    }
                    a.leads = true;
                    a.awaitHandled(all);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldControlAContainerThatIsRegisteredLater(boolean isSimple) {
        a.coloured(broker, queue).run(context -> {
            SimpleJmsListenerEndpoint endpoint = new SimpleJmsListenerEndpoint();
            endpoint.setId("late");
            endpoint.setDestination(queue);
            endpoint.setMessageListener(message -> a.handle("message " + a.handled.size()));
            SimpleJmsListenerContainerFactory simple = new SimpleJmsListenerContainerFactory();
            simple.setConnectionFactory(context.getBean(ConnectionFactory.class));
            JmsListenerContainerFactory<?> usual = context.getBean(JmsListenerContainerFactory.class);
            context.getBean(JmsListenerEndpointRegistry.class)
                    .registerListenerContainer(endpoint, isSimple ? simple : usual, true);
            for (String round : List.of("0", "1")) {
                a.setLive(false);
                send(round);
                b.plain(broker, queue).withBean(Prices.class).run(other -> b.awaitHandled(round));
                a.setLive(true);
                send("own");
                a.awaitHandled("message " + round);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void shouldRestartASimpleContainerAndKeepItsSettings(boolean recovers, boolean cachesSessions) {
        List<JMSException> failures = new CopyOnWriteArrayList<>();
        ExceptionListener onFailure = failures::add;
        SimpleMessageListenerContainer simple = new SimpleMessageListenerContainer();
        simple.setDestinationName(queue);
        simple.setAutoStartup(false);
        simple.setRecoverOnException(recovers);
        simple.setExceptionListener(onFailure);
        simple.setupMessageListener((MessageListener) message -> a.handle("message " + a.handled.size()));
        a.coloured(broker, queue)
                .withPropertyValues("spring.jms.cache.enabled=" + cachesSessions)
                .withBean("simple", SimpleMessageListenerContainer.class, () -> simple, bean -> bean.getPropertyValues()
                        .add("connectionFactory", new RuntimeBeanReference(ConnectionFactory.class)))
                .run(context -> {
                    a.setLive(true);
                    send("stopped");
                    b.plain(broker, queue).withBean(Prices.class).run(other -> b.awaitHandled("stopped"));
                    simple.start();
                    send("own");
                    a.awaitHandled("message 0");

                    a.setLive(false);
                    send("held");
                    b.plain(broker, queue).withBean(Prices.class).run(other -> b.awaitHandled("held"));
                    a.setLive(true);
                    send("own");
                    a.awaitHandled("message 1");

                    assertThat(failures).isEmpty();
                    assertThat(simple.getExceptionListener()).isSameAs(onFailure);
                    assertThat(simple.getConnectionFactory()).isSameAs(context.getBean(ConnectionFactory.class));
                    assertThat(SpringField.JMS_RECOVERS.read(simple)).contains(recovers);
                });
    }

    static class Single {
        @LeaderOnly("payments")
        @JmsListener(destination = "${queue}")
        public void on(String message) {}

        @Bean
        static NodeElections elections(ObjectProvider<HaNode> node) {
            return new NodeElections(node, mock(HandoverProperties.class), mock(LogObservations.class));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveTheLeadershipToInstancesThatStartTheListener(boolean starts) {
        HaNode node = mock(HaNode.class);
        NodeInternals internals = mock(NodeInternals.class);
        try (MockedStatic<NodeInternals> access = mockStatic(NodeInternals.class)) {
            access.when(() -> node.internals()).thenReturn(internals);
            a.plain(broker, queue)
                    .withBean(HaNode.class, () -> node)
                    .withUserConfiguration(Single.class)
                    .withPropertyValues("spring.jms.listener.auto-startup=" + starts)
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        verify(internals, times(starts ? 0 : 1)).decline(GroupId.of("payments"));
                    });
        }
    }

    static class Receiver implements MessageListener {
        @Autowired
        Instance instance;

        @LeaderOnly("payments")
        @Override
        public void onMessage(Message message) {
            instance.handle("received");
        }
    }

    static class OwnContainer {
        @Bean
        DefaultMessageListenerContainer own(
                ConnectionFactory connections, Receiver receiver, @Value("${queue}") String queue) {
            DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
            container.setConnectionFactory(connections);
            container.setDestinationName(queue);
            container.setReceiveTimeout(50);
            container.setupMessageListener(receiver);
            return container;
        }
    }

    @Test
    void shouldControlAContainerThatIsABean() {
        send("1");
        a.plain(broker, queue)
                .withBean(Receiver.class)
                .withUserConfiguration(OwnContainer.class)
                .run(context -> {
                    b.plain(broker, queue).withBean(Prices.class).run(other -> b.awaitHandled("1"));
                    a.leads = true;
                    send("2");
                    a.awaitHandled("received");
                });
    }

    record Delegating(Instance instance, Ledger ledger) {
        @JmsListener(id = "delegating", destination = "${queue}")
        public void on(String message) {
            try {
                ledger.note(message);
                instance.handle("skipped");
            } catch (NotLeaderException e) {
                instance.handle("refused");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'',refused", "delegating,skipped"})
    void shouldSkipALeaderOnlyCallOnlyForABroadcast(String exempt, String outcome) {
        send("1");
        a.plain(broker, queue)
                .withBean(Ledger.class)
                .withBean(Delegating.class)
                .withPropertyValues("handover.blue-green.exempt-listeners=" + exempt)
                .run(context -> a.awaitHandled(outcome));
    }

    @Test
    void shouldCreateTheDurableSubscriptionOfAHeldListener() {
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues(
                        "spring.jms.pub-sub-domain=true",
                        "spring.jms.subscription-durable=true",
                        "spring.jms.client-id=" + queue)
                .run(context -> {
                    a.awaitLooks(2);
                    context.getBean(JmsTemplate.class).convertAndSend(queue, "held");
                    a.setLive(true);
                    a.awaitHandled("held");
                });
    }

    @Test
    void shouldReportAListenerThatCannotConnect() {
        a.isLive = true;
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues("spring.activemq.broker-url=tcp://127.0.0.1:" + FreePort.next())
                .run(context -> Await.until("it is overdue", () -> overdue(context)
                        .containsKey("listener Prices.changed cannot connect to its destination")));
    }

    static class RollingBack {
        @JmsListener(destination = "${queue}")
        public void on(String message, Session session) throws JMSException {
            session.rollback();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {RollingBack.class, Prices.class})
    void shouldNotJudgeAListenerThatGetsItsSession(Class<?> listener) {
        a.coloured(broker, queue).withBean(listener).run(context -> assertThat(context)
                .hasNotFailed());
        assertThat(a.isUnjudged()).isEqualTo(listener == RollingBack.class);
    }
}
