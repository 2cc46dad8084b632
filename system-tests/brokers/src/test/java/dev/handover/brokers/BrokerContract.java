package dev.handover.brokers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.harness.Child;
import dev.handover.spring.LeaderOnly;
import dev.handover.spring.internal.consumers.Consumers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.kafka.annotation.KafkaListener;

/** What holds with every broker. Listeners have the annotations of all, and an application enables one library. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BrokerContract {
    private static final String[] KEPT_STOPPED = {
        "spring.jms.listener.auto-startup=false",
        "spring.kafka.listener.auto-startup=false",
        "spring.rabbitmq.listener.simple.auto-startup=false"
    };

    TestBroker broker;
    String queue;
    Instance a;
    Instance b;

    abstract TestBroker startBroker(Path directory) throws Exception;

    /** Returns the only container of the registry. */
    abstract SmartLifecycle container(ApplicationContext context);

    @BeforeAll
    @Timeout(300)
    void start(@TempDir Path directory) throws Exception {
        broker = startBroker(directory);
    }

    @AfterAll
    void stop() throws Exception {
        if (broker != null) {
            broker.stop();
        }
    }

    @BeforeEach
    void begin() {
        queue = "queue-" + UUID.randomUUID();
        broker.create(queue);
        a = new Instance();
        b = new Instance();
    }

    void send(String... messages) {
        List.of(messages).forEach(message -> broker.send(queue, message));
    }

    record Prices(Instance instance) {
        @JmsListener(destination = "${queue}")
        @RabbitListener(queues = "${queue}")
        @KafkaListener(topics = "${queue}", groupId = "${queue}")
        public void changed(String message) {
            instance.handle(message);
        }
    }

    static class Ledger {
        @Autowired
        Instance instance;

        @LeaderOnly("payments")
        public void note(String message) {
            instance.handled.add("noted " + message);
        }
    }

    static class Payments {
        @Autowired
        Instance instance;

        @Autowired
        Ledger ledger;

        @LeaderOnly("payments")
        @JmsListener(destination = "${queue}")
        @RabbitListener(queues = "${queue}")
        @KafkaListener(topics = "${queue}", groupId = "${queue}")
        public void book(String message) {
            instance.handle(message);
            ledger.note(message);
        }
    }

    @Test
    void shouldLoseNoMessageInARollBackASwitchTheWayBackAndAKill(@TempDir Path directory) throws Exception {
        try (Deployment deployment = new Deployment(broker, directory)) {
            List<Child> blue = List.of(deployment.start("blue"), deployment.start("blue"));
            List<Child> green = List.of(deployment.start("green"), deployment.start("green"));
            Stream.concat(blue.stream(), green.stream()).forEach(worker -> worker.awaitLine("STARTED"));
            deployment.awaitMore();
            assertThat(Deployment.handledBy(green)).as("before it was live").isEmpty();

            green.forEach(worker -> command(worker, "fail"));
            assertThat(command(green.get(0), "switch")).contains("ROLLED_BACK to blue", "errors");
            green.forEach(BrokerContract::awaitHeld);
            deployment.awaitMore();

            green.forEach(worker -> command(worker, "work"));
            assertThat(command(green.get(0), "switch")).contains("COMMITTED to green");
            blue.forEach(BrokerContract::awaitHeld);
            assertThat(deployment.awaitMore()).isSubsetOf(Deployment.handledBy(green));

            assertThat(command(blue.get(0), "switch")).contains("to blue:");
            green.forEach(BrokerContract::awaitHeld);
            List<String> ofGreen = Deployment.handledBy(green);
            List<String> single = deployment.awaitMore().stream()
                    .filter(message -> message.startsWith("single"))
                    .toList();
            List<Child> leaders = blue.stream()
                    .filter(worker -> Deployment.handledBy(worker).containsAll(single))
                    .toList();
            assertThat(leaders).hasSize(1);

            leaders.get(0).kill();
            deployment.awaitMore();
            assertThat(Deployment.handledBy(green)).as("after the way back").isEqualTo(ofGreen);
        }
    }

    private static String command(Child worker, String command) {
        worker.writeLine(command);
        return worker.nextLine("the answer to " + command, line -> line.startsWith("SWITCHED") || line.equals("DONE"));
    }

    private static void awaitHeld(Child worker) {
        Await.until("each listener that was started is held", () -> {
            String output = worker.output();
            return Stream.of("Worker.shared", "Worker.single")
                    .allMatch(name ->
                            output.lastIndexOf(name + " takes no") >= output.lastIndexOf(name + " takes messages"));
        });
    }

    @Test
    void shouldFinishTheMessageOfAFormerLeaderAndPassThePrefetchedOnesOn() {
        a.leads = true;
        send("slow", "2", "3");
        a.plain(broker, queue).withBean(Ledger.class).withBean(Payments.class).run(first -> b.plain(broker, queue)
                .withBean(Ledger.class)
                .withBean(Payments.class)
                .run(second -> {
                    Await.open("the leader has a message", a.began);
                    a.leads = false;
                    Await.until("its container stops", () -> !container(first).isRunning());
                    a.mayFinish.countDown();
                    a.awaitHandled("noted slow");
                    assertThat(b.handled).isEmpty();

                    b.leads = true;
                    b.awaitHandled("noted 2", "noted 3");
                    assertThat(a.handled).containsExactly("slow", "noted slow");
                }));
    }

    @Test
    void shouldNotStartWhatTheApplicationKeepsStopped() {
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues(KEPT_STOPPED)
                .run(context -> {
                    a.setLive(true);
                    assertThat(container(context).isRunning()).isFalse();
                    container(context).start();
                    send("1");
                    verify(a.traffic, timeout(60_000)).record(eq("listener Prices.changed"), anyLong(), eq(false));

                    container(context).stop();
                    a.setLive(false);
                    a.setLive(true);
                    assertThat(container(context).isRunning()).isFalse();
                });
    }

    @Test
    void shouldDeferTheStartByAnApplicationThatIsNotLive() {
        send("1", "2");
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues(KEPT_STOPPED)
                .run(context -> {
                    container(context).start();
                    a.awaitLooks(4);
                    b.plain(broker, queue).withBean(Prices.class).run(other -> b.awaitHandled("1", "2"));
                    assertThat(a.handled).isEmpty();

                    a.setLive(true);
                    send("3");
                    a.awaitHandled("3");
                });
    }

    @Test
    void shouldRunAnExemptListenerOnEveryColour() throws IOException {
        a.coloured(broker, queue)
                .withBean(Prices.class)
                .withPropertyValues(block("properties", "handover").strip())
                .run(context -> {
                    send("1");
                    a.awaitHandled("1");
                });
    }

    @Test
    void shouldFollowTheColourAfterARestartOfTheContext() {
        a.isLive = true;
        a.coloured(broker, queue).withBean(Prices.class).run(context -> {
            send("1");
            a.awaitHandled("1");
            context.pause();
            assertThat(container(context).isRunning()).isFalse();
            context.restart();
            send("2");
            a.awaitHandled("2");
        });
    }

    record Picky(Instance instance) {
        @JmsListener(destination = "${queue}")
        @RabbitListener(queues = "${queue}")
        @KafkaListener(topics = "${queue}", groupId = "${queue}")
        public void on(String message) {
            instance.handle(message);
            if (message.equals("bad") && Collections.frequency(instance.handled, "bad") < 3) {
                throw new IllegalStateException("a row is locked");
            }
        }
    }

    @Test
    void shouldCountAMessageOnceHoweverOftenItIsDelivered() {
        send("bad", "2");
        a.isLive = true;
        a.coloured(broker, queue).withBean(Picky.class).run(context -> {
            Await.until("all attempts are made", () -> a.handled.size() == 4);
            Await.until(
                    "both are counted", () -> a.counted().get(0) + a.counted().get(1) >= 2);
        });
        assertThat(a.counted().get(0) + a.counted().get(1)).isEqualTo(2);
    }

    static Map<String, Integer> overdue(ApplicationContext context) {
        return context.getBean(Consumers.class).health().overdue();
    }

    /** Returns the block of the guide that begins with these words. */
    static String block(String language, String begin) throws IOException {
        Matcher block = Pattern.compile("(?s)```" + language + "\n(" + Pattern.quote(begin) + ".*?)```")
                .matcher(ProjectFiles.page("guides/consumers.md"));
        assertThat(block.find()).as("the example '%s'", begin).isTrue();
        return block.group(1);
    }
}
