package dev.handover.examples.bluegreen;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.handover.GroupId;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.BlueGreenHooks;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.SwitchResult;
import dev.handover.takeover.bluegreen.SwitchStatus;
import dev.handover.takeover.bluegreen.ThresholdAnalysis;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One instance of the service, with HTTP on the JDK's server and the orders in a replicated log. An instance whose
 * colour is not live forwards orders to a live one.
 *
 * <pre>
 * POST /orders/ID       places an order; answers its number and the version that accepted it
 * GET  /orders          number of orders
 * GET  /status          colour, version, live colour, last step of a switch
 * POST /switch/COLOUR   switches, and answers with the result
 * POST /abort           rolls the current switch back
 * </pre>
 */
final class OrderService implements AutoCloseable, BlueGreenHooks {
    private static final String FORWARDED = "X-Forwarded-By";
    private static final String HTTP = "http";
    private static final Logger LOG = LoggerFactory.getLogger(OrderService.class);
    private static final int THREADS = 64;
    private static final int REHEARSALS = 100;
    private static final int AT_A_TIME = 2;
    private static final int CONNECTIONS = 16;
    private static final Duration ENOUGH = Duration.ofSeconds(3);
    private static final int REST_MILLIS = 10;
    private static final int TIMEOUT_SECONDS = 10;

    private final Options options;
    private final TrafficMonitor traffic = new TrafficMonitor();
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> {
        Thread thread = new Thread(task, "http");
        thread.setDaemon(true);
        return thread;
    });
    private final HaNode node;
    private final ReplicatedLog log;
    private final BlueGreen blueGreen;
    private final HttpServer http;

    /**
     * The settings of an instance.
     *
     * @param workMillis processing time of an order in milliseconds, to show what happens to a slower version
     */
    record Options(
            String colour,
            String version,
            int httpPort,
            String url,
            Path directory,
            int workMillis,
            Duration bakeTime) {
        static Options parse(String[] words) {
            if (words.length != 7) {
                throw new IllegalArgumentException(
                        "usage: OrderService COLOUR VERSION HTTP-PORT JDBC-URL TEMPORARY-DIRECTORY WORK-MS BAKE-MS, not "
                                + List.of(words));
            }
            return new Options(
                    words[0],
                    words[1],
                    Integer.parseInt(words[2]),
                    words[3],
                    Path.of(words[4]),
                    Integer.parseInt(words[5]),
                    Duration.ofMillis(Long.parseLong(words[6])));
        }
    }

    OrderService(Options options) throws Exception {
        this.options = options;
        JdbcDataSource database = new JdbcDataSource(); // or your application's DataSource
        database.setURL(options.url());
        node = HaNode.builder()
                .database(database, "orders")
                .failureTimeout(Duration.ofSeconds(5)) // the drill keeps the one machine busy, which is no failure
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .temporaryDirectory(options.directory())
                .attribute(MemberAttributes.COLOUR, options.colour())
                .attribute(MemberAttributes.VERSION, options.version())
                .attribute(HTTP, "127.0.0.1:" + options.httpPort())
                .closeOnShutdown() // on SIGTERM, hands over first
                .start();
        log = node.join(GroupId.of("orders"), new OrderBook());
        log.awaitInSync(Duration.ofSeconds(30)).get(40, TimeUnit.SECONDS);
        http = HttpServer.create(
                new InetSocketAddress("127.0.0.1", options.httpPort()), 256); // early clients wait in the backlog
        blueGreen = BlueGreen.builder(node, "orders")
                .colour(options.colour())
                .version(options.version())
                .groups(log)
                .hooks(this)
                .traffic(traffic)
                // all instances and their clients share one machine, so latencies vary
                .analysis(ThresholdAnalysis.defaults().withSlack(Duration.ofMillis(150)))
                .start();
        blueGreen.onStatus(this::prepare);
        http.setExecutor(threads);
        http.createContext("/", this::serve);
        http.start();
        // before any client is served: otherwise the HTTP client, which forwards orders, would be used for the first
        // time when the other version is live
        CompletableFuture.allOf(rehearse("127.0.0.1:" + options.httpPort(), -2, CONNECTIONS))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Warms the instance up before it may become live. It sends warm-up orders through HTTP and the log until the JIT
     * compiler has optimised that path. Only a few are sent at a time, because the live version needs the processor,
     * too.
     */
    @Override
    public void warmUp(Duration time) throws Exception {
        long end = System.nanoTime() + ENOUGH.toNanos();
        for (int i = 0; i < REHEARSALS && System.nanoTime() - end < 0; i++) {
            CompletableFuture.allOf(rehearse("127.0.0.1:" + options.httpPort(), i, AT_A_TIME))
                    .get(time.toMillis(), TimeUnit.MILLISECONDS);
            Thread.sleep(REST_MILLIS);
        }
    }

    /**
     * Opens connections to the other version while that one warms up, because this version will forward orders over
     * them. Runs on the node's event thread.
     */
    private void prepare(SwitchStatus status) {
        if (status.step() == SwitchStep.WARM && status.isLive()) {
            for (String address : addresses(status.to())) {
                for (CompletableFuture<?> rehearsal : rehearse(address, -1, CONNECTIONS)) {
                    rehearsal.whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.info("{} is not warm for {}: {}", node.id().value(), address, failure.toString());
                        }
                    });
                }
            }
        }
    }

    /** Sends warm-up orders, which are not stored. The instance accepts them whichever colour is live. */
    private CompletableFuture<?>[] rehearse(String address, int round, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> client.sendAsync(
                                order(address, OrderBook.REHEARSAL + node.id().value() + "-" + round + "-" + i),
                                HttpResponse.BodyHandlers.ofString())
                        .thenAccept(response -> {
                            if (response.statusCode() != 200) {
                                throw new IllegalStateException("the warm-up was answered with " + response.statusCode()
                                        + " " + response.body());
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
    }

    private HttpRequest order(String address, String id) {
        return HttpRequest.newBuilder(URI.create("http://" + address + "/orders/" + id))
                .timeout(Duration.ofSeconds(TIMEOUT_SECONDS))
                .header(FORWARDED, node.id().value())
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
    }

    /** Returns the HTTP addresses of the instances with that colour. */
    private List<String> addresses(@Nullable String colour) {
        List<String> found = new ArrayList<>();
        for (Member member : node.members()) {
            String address = member.attributes().get(HTTP);
            if (address != null && Objects.equals(member.attributes().get(MemberAttributes.COLOUR), colour)) {
                found.add(address);
            }
        }
        return found;
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        int code = 200;
        String answer;
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            try {
                if (path.startsWith("/orders/")) {
                    answer = order(path.substring("/orders/".length()), exchange);
                } else if (path.equals("/orders")) {
                    answer = text(log.query(new byte[0]).get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
                } else if (path.equals("/status")) {
                    SwitchStatus status = blueGreen.status();
                    answer = status.colour() + " " + status.version() + " live=" + status.live() + " step="
                            + status.step();
                } else if (path.startsWith("/switch/")) {
                    answer = switchTo(
                            path.substring("/switch/".length()),
                            "hold".equals(exchange.getRequestURI().getQuery()));
                } else if (path.equals("/abort")) {
                    blueGreen
                            .abort("requested by " + exchange.getRemoteAddress())
                            .get(1, TimeUnit.MINUTES);
                    answer = "goes back";
                } else {
                    code = 404;
                    answer = "no such thing; there are /orders/ID, /orders, /status, /switch/COLOUR and /abort";
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                code = 503;
                answer = "this instance is stopping";
            } catch (Exception e) {
                code = 500;
                answer = String.valueOf(e);
            }
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(code, bytes.length);
            try (OutputStream out = exchange.getResponseBody()) {
                out.write(bytes);
            }
        }
    }

    private String order(String id, HttpExchange exchange) throws Exception {
        if (!blueGreen.isLive() && exchange.getRequestHeaders().getFirst(FORWARDED) == null) {
            for (String address : addresses(blueGreen.status().live())) {
                HttpResponse<String> response = client.send(order(address, id), HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return response.body();
                }
            }
        }
        long start = System.nanoTime();
        boolean failed = true;
        try {
            if (options.workMillis() > 0) {
                Thread.sleep(options.workMillis());
            }
            String number =
                    text(log.submit(id.getBytes(StandardCharsets.UTF_8)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            failed = false;
            return number + " " + options.version();
        } finally {
            if (!id.startsWith(OrderBook.REHEARSAL)) {
                traffic.record(System.nanoTime() - start, failed);
            }
        }
    }

    private String switchTo(String colour, boolean holdsCommit) throws Exception {
        SwitchPlan plan = SwitchPlan.to(colour)
                .withBakeTime(options.bakeTime())
                .withTimeout(SwitchStep.BAKE, options.bakeTime().plusSeconds(30));
        if (holdsCommit) {
            plan = plan.withApprovalBefore(Duration.ofMinutes(1), SwitchStep.COMMIT);
        }
        SwitchResult result = blueGreen.switchTo(plan).get(5, TimeUnit.MINUTES);
        return result.outcome() + " live=" + result.live() + " generation=" + result.generation() + " "
                + result.reason();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Answers requests that have arrived, accepts no new ones, and leaves the cluster in an orderly way. */
    @Override
    public void close() {
        http.stop(1);
        blueGreen.close();
        node.close();
        threads.shutdownNow();
    }

    /** Returns the line that tells the parent process that this instance serves. */
    private String ready() {
        return http.getAddress().getPort() == options.httpPort() ? "ready" : "not at its port";
    }

    /** Runs an instance until its standard input ends. The parent process holds that input open. */
    public static void main(String[] words) {
        int code = 0;
        try (OrderService service = new OrderService(Options.parse(words))) {
            System.out.println(service.ready());
            System.out.flush();
            while (System.in.read() >= 0) {
                Thread.onSpinWait();
            }
        } catch (Exception e) {
            System.err.println("order service: " + e);
            code = 1;
        }
        System.exit(code);
    }
}
