package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Good and bad switches between two processes of each colour, behind the HAProxy of the manual. In every second one of
 * each kind, an instance is killed or stopped at a random moment. {@code -Dhandover.switches=N} sets the number of each
 * kind, and {@code -Dseed} repeats the choices.
 */
@Tag(Tier.LONG)
@Timeout(value = 1, unit = TimeUnit.HOURS)
class SwitchesUnderLoadTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration LIMIT = Duration.ofMinutes(4);
    /** Time in which every instance learns of another live colour. */
    private static final long NOTICE_MILLIS = 3000;

    @TempDir
    Path directory;

    private final Random random = new Random(Repetitions.seed());
    private final List<Shop> shops = List.of(new Shop("blue"), new Shop("blue"), new Shop("green"), new Shop("green"));
    private final int front = FreePort.next();
    /** The number that each order got, in their order; -1 for a failure. */
    private final List<Long> answers = Collections.synchronizedList(new ArrayList<>());

    private final TreeMap<Long, String> liveSince = new TreeMap<>(Map.of(0L, "blue"));
    private Function<Shop, List<String>> store;

    private final class Shop {
        final String colour;
        final int port = FreePort.next();
        final Deque<Child> processes = new ArrayDeque<>();

        Shop(String colour) {
            this.colour = colour;
        }

        void start() {
            processes.add(Program.java(
                            ColouredShop.class, "-Xmx192m", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + directory)
                    .with(store.apply(this))
                    .with(
                            "--spring.application.name=orders",
                            "--spring.main.web-application-type=servlet",
                            "--server.address=127.0.0.1",
                            "--server.port=" + port,
                            "--handover.transport.host=127.0.0.1",
                            "--handover.transport.advertised-host=127.0.0.1",
                            "--handover.transport.port=0",
                            "--handover.failure-timeout=3s",
                            "--handover.blue-green.colour=" + colour,
                            "--handover.blue-green.initially-live=blue",
                            "--handover.blue-green.bake-time=4s",
                            "--handover.blue-green.min-requests=15",
                            "--handover.blue-green.latency-slack=2s",
                            "--handover.blue-green.balancer-delay=3s",
                            "--management.endpoints.web.exposure.include=health,handover",
                            "--management.endpoint.handover.access=unrestricted")
                    .start());
        }

        void awaitReady() {
            poll("readiness", () -> {
                assertThat(processes.getLast().isAlive())
                        .as(processes.getLast()::output)
                        .isTrue();
                return send(port, "/actuator/health/readiness", null).isPresent();
            });
        }

        String ask(String path, String body) {
            return send(port, "/actuator/" + path, body)
                    .orElseThrow(() -> new AssertionError(path + " has failed on " + processes.getLast()));
        }
    }

    @Test
    void shouldSwitchOnPostgres(@TempDir Path data) throws Exception {
        try (PostgresServer server = new PostgresServer(data)) {
            store = shop -> List.of(
                    "--handover.store=database",
                    "--spring.datasource.url=" + server.url(),
                    "--spring.datasource.hikari.minimum-idle=1");
            run();
        }
    }

    @Test
    void shouldSwitchOnZooKeeper(@TempDir Path data) throws Exception {
        try (EmbeddedZooKeeper server =
                EmbeddedZooKeeper.builder().dataDirectory(data).start()) {
            server.awaitServing(LIMIT);
            store = shop -> List.of(
                    "--handover.zookeeper.connect-string=" + server.connectString(),
                    "--handover.node-id=n" + shop.port,
                    "--handover.data-directory=" + directory.resolve("n" + shop.port));
            run();
        }
    }

    @SuppressWarnings("try") // the balancer only has to run
    private void run() throws Exception {
        ScheduledExecutorService customer = Executors.newSingleThreadScheduledExecutor();
        try (Child balancer = startBalancer()) {
            shops.forEach(Shop::start);
            shops.forEach(Shop::awaitReady);
            customer.scheduleWithFixedDelay(
                    () -> answers.add(
                            send(front, "/orders", "").map(Long::valueOf).orElse(-1L)),
                    0,
                    60,
                    TimeUnit.MILLISECONDS);
            for (int i = 0; i < 2 * Integer.getInteger("handover.switches", Repetitions.of(2, 20)); i++) {
                attempt(i % 2 == 0, i % 4 >= 2);
            }
            awaitCalm();
            checkOrders();
            shops.forEach(this::checkJob);
        } finally {
            customer.shutdownNow();
            shops.forEach(shop -> shop.processes.forEach(Child::close));
        }
    }

    private Child startBalancer() throws IOException {
        String backend = PageSource.block("guides/blue-green-setup.md", "haproxy", "backend orders");
        for (int i = 0; i < shops.size(); i++) {
            backend = backend.replace("10.0.0." + (i + 1) + ":8080", "127.0.0.1:" + shops.get(i).port);
        }
        assertThat(backend).doesNotContain(":8080");
        Path file = Files.writeString(
                directory.resolve("haproxy.cfg"),
                """
                defaults
                    mode http
                    timeout connect 5s
                    timeout check 5s
                    timeout client 1m
                    timeout server 1m
                frontend customers
                    bind 127.0.0.1:%s
                    default_backend orders
                %s
                """
                        .formatted(front, backend));
        return Program.of("haproxy", "-db", "-n", "100", "-f", file.toString()).start();
    }

    private void attempt(boolean bad, boolean disturbed) {
        awaitCalm();
        String from = liveSince.lastEntry().getValue();
        String to = from.equals("blue") ? "green" : "blue";
        int place = random.nextInt(shops.size());
        Shop victim = shops.get(place);
        Shop operator = shops.get((place + 1) % shops.size());
        shops.forEach(shop -> shop.ask("test/bad", String.valueOf(bad && shop.colour.equals(to))));
        int first = answers.size();

        operator.ask("handover/switch", "{\"subject\":\"orders\",\"confirm\":\"orders\",\"target\":\"" + to + "\"}");
        if (disturbed) {
            long moment = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(bad ? 3000 : 8000));
            Await.until("the moment of the fault", () -> System.nanoTime() - moment >= 0);
            victim.processes.getLast().signal(random.nextBoolean() ? "KILL" : "TERM");
        }
        poll("the end of the switch", () -> operator.ask("test/state", "")
                .matches("(?s)(COMMITTED|ROLLED_BACK|ABORTED) .*"));

        String end = operator.ask("test/state", "");
        List<Long> during = List.copyOf(answers).stream().skip(first).toList();
        System.out.printf(
                "FIGURE %s switch to %s, lost instance %s: %d of %d requests failed; %.120s%n",
                bad ? "bad" : "good",
                to,
                disturbed ? victim.colour : "none",
                Collections.frequency(during, -1L),
                during.size(),
                end);
        if (bad) {
            assertThat(end).matches("(?s)(ROLLED_BACK|ABORTED) " + from + " .*");
        } else if (!disturbed || victim.colour.equals(from)) {
            assertThat(end).startsWith("COMMITTED " + to);
        }
        if (!bad && !disturbed) {
            assertThat(during).isNotEmpty().doesNotContain(-1L);
        }
        operator.ask("test/history", "")
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> liveSince.put(Long.valueOf(words[0]), words[1]));
        if (disturbed) {
            victim.processes.getLast().awaitExit(LIMIT);
            victim.start();
            victim.awaitReady();
        }
        if (end.startsWith("COMMITTED")) { // a switch to the same processes would be the way back
            Shop retired = shops.get(from.equals("blue") ? 0 : 2);
            retired.processes.getLast().signal("TERM");
            retired.processes.getLast().awaitExit(LIMIT);
            retired.start();
            retired.awaitReady();
        }
    }

    /** Waits until only the live colour wants requests, 40 in a row have succeeded, and that colour runs the job. */
    private void awaitCalm() {
        String live = liveSince.lastEntry().getValue();
        long since = System.currentTimeMillis();
        poll("only " + live + " is healthy", () -> shops.stream()
                .allMatch(shop ->
                        send(shop.port, "/actuator/health/traffic", null).isPresent() == shop.colour.equals(live)));
        int first = answers.size();
        poll("answers", () -> answers.size() - Math.max(first, answers.lastIndexOf(-1L)) > 40);
        poll("the job", () -> shops.stream()
                .filter(shop -> shop.colour.equals(live))
                .flatMap(SwitchesUnderLoadTest::runs)
                .anyMatch(at -> at > since));
    }

    /** Each number is above the one before, by at most the number of attempts. */
    private void checkOrders() {
        long before = 0;
        long attempts = 0;
        for (long number : List.copyOf(answers)) {
            attempts++;
            if (number >= 0) {
                assertThat(number).isBetween(before + 1, before + attempts);
                before = number;
                attempts = 0;
            }
        }
    }

    private void checkJob(Shop shop) {
        runs(shop).forEach(at -> assertThat(liveSince.subMap(liveSince.floorKey(at - NOTICE_MILLIS), at + 1))
                .as("the live colours before the job ran at %d", at)
                .containsValue(shop.colour));
    }

    private static Stream<Long> runs(Shop shop) {
        return shop.processes.stream()
                .flatMap(process -> process.lines().stream())
                .filter(line -> line.matches("billed \\d{13}"))
                .map(line -> Long.valueOf(line.substring("billed ".length())));
    }

    /** Asks only four times a second, to leave the processors to the instances. */
    private static void poll(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, () -> {
            LockSupport.parkNanos(250_000_000);
            return condition.getAsBoolean();
        });
    }

    /** Posts the body, or gets the page if it is null. Returns the answer if its status is 200. */
    private static Optional<String> send(int port, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(1));
        if (body != null) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .handle((answer, failure) ->
                        Optional.ofNullable(failure == null && answer.statusCode() == 200 ? answer.body() : null))
                .join();
    }
}
