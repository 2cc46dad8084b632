package dev.handover.brokers;

import dev.handover.Await;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.amqp.autoconfigure.RabbitAutoConfiguration;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;

/** Processes of {@link Worker} on PostgreSQL, and a steady flow of numbered messages to both their listeners. */
final class Deployment implements AutoCloseable {
    private static final List<String> QUEUES = List.of("shared", "single");

    private final TestBroker broker;
    private final Path directory;
    private final PostgresServer database;
    private final List<Child> workers = new ArrayList<>();
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> flow;

    Deployment(TestBroker broker, Path directory) throws IOException {
        this.broker = broker;
        this.directory = directory;
        database = new PostgresServer(directory);
        QUEUES.forEach(broker::create);
        flow = sender.scheduleWithFixedDelay(() -> QUEUES.forEach(this::send), 0, 40, TimeUnit.MILLISECONDS);
    }

    private void send(String queue) {
        String message = queue + " " + sent.size();
        broker.send(queue, message);
        sent.add(message);
    }

    Child start(String colour) {
        String others = Stream.of(
                        JmsAutoConfiguration.class, RabbitAutoConfiguration.class, KafkaAutoConfiguration.class)
                .filter(type -> type != broker.configuration())
                .map(Class::getName)
                .collect(Collectors.joining(","));
        Child worker = Program.java(Worker.class, "-Xmx200m", "-Djava.io.tmpdir=" + directory)
                .with(broker.properties().stream()
                        .map(property -> "--" + property)
                        .toList())
                .with(
                        "--spring.application.name=payments",
                        "--spring.autoconfigure.exclude=" + others,
                        "--spring.datasource.url=" + database.url(),
                        "--spring.cloud.stream.function.autodetect=false",
                        "--handover.store=database",
                        "--handover.transport.host=127.0.0.1",
                        "--handover.failure-timeout=10s",
                        "--handover.blue-green.colour=" + colour,
                        "--handover.blue-green.version=" + colour + "-1",
                        "--handover.blue-green.initially-live=blue",
                        "--handover.blue-green.take-over=false",
                        "--handover.blue-green.bake-time=1s",
                        "--handover.blue-green.min-requests=20",
                        "--handover.blue-green.latency-slack=10s",
                        "--handover.blue-green.balancer-delay=0s")
                .in(directory)
                .limit(Duration.ofMinutes(3))
                .start();
        workers.add(worker);
        return worker;
    }

    static List<String> handledBy(Child worker) {
        return worker.lines().stream()
                .filter(line -> line.startsWith("HANDLED "))
                .map(line -> line.substring("HANDLED ".length()))
                .toList();
    }

    static List<String> handledBy(List<Child> workers) {
        return workers.stream().flatMap(worker -> handledBy(worker).stream()).toList();
    }

    /** Waits until twenty further messages and all before them are handled, and returns the twenty. */
    List<String> awaitMore() throws Exception {
        int first = sent.size() + 1; // one may be on its way
        Await.until("more messages are sent", () -> flow.isDone() || sent.size() >= first + 20);
        if (flow.isDone()) {
            flow.get(); // throws the sender's failure
        }
        List<String> all = List.copyOf(sent);
        Set<String> missing = new TreeSet<>(all);
        Await.until(() -> "no message is missing: " + missing, () -> {
            workers.forEach(worker -> handledBy(worker).forEach(missing::remove));
            return missing.isEmpty();
        });
        return all.subList(first, first + 20);
    }

    @Override
    public void close() {
        sender.shutdown();
        workers.forEach(Child::close);
        database.close();
        System.out.println(sent.size() + " messages were sent");
        workers.forEach(worker -> worker.lines().stream()
                .filter(line -> line.matches("SWITCHED.*|.* (ContainerGate|StartReport).*"))
                .forEach(System.out::println));
    }
}
