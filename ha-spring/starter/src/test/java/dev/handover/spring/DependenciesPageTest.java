package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.continuity.Dependencies;
import dev.handover.continuity.Dependency;
import dev.handover.fencing.JdbcFence;
import dev.handover.guard.Guard;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.ops.OpsServer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The service of docs/operations/prevention.md: what its map says would stop does stop, and nothing else. */
@Timeout(180)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class DependenciesPageTest {
    private static final String WITHOUT_RATINGS =
            """
            flowchart LR
              instance{{"instance a"}}
              d0["payments<br>guard, critical<br>up"]:::up
              instance ==> d0
              f0(["checkout"])
              f0 --> d0
              d1["ratings<br>guard<br>down"]:::down
              f1(["stars of products"])
              f1 --> d1
              d2["billing<br>database, critical<br>up"]:::up
              instance ==> d2
              f0 --> d2
              f2(["invoices"])
              f2 --> d2
              d3["orders<br>log, critical<br>up"]:::up
              instance ==> d3
              f0 --> d3
              f3(["commands and reads of orders"])
              f3 --> d3
              d4["voters<br>coordination store<br>up"]:::up
              f4(["changes of members"])
              f4 --> d4
              f5(["failovers"])
              f5 --> d4
              f6(["starts of nodes"])
              f6 --> d4
              classDef down fill:#fdd,stroke:#c00,color:#000
              classDef degraded fill:#ffd,stroke:#b80,color:#000
            """;

    @TempDir
    Path directory;

    private int port;
    private Map<String, Callable<?>> functions;

    /** Returns the first block of the section in that language. */
    static String block(String language) throws IOException {
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(ProjectFiles.section("operations/prevention.md", "Dependencies"));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    /** Runs the example, and returns its two guards and its fence. */
    private List<?> example(HaNode node, DataSource source, Downstream client) throws Exception {
        String[] parts = block("java").split("\n\n", 2);
        Path classes = PageSource.compile(
                directory,
                "Example.java",
                parts[0] + "public class Example { public static Object run(dev.handover.replication.HaNode node,"
                        + " javax.sql.DataSource dataSource, dev.handover.spring.Downstream client) {" + parts[1]
                        + "return java.util.List.of(payments, ratings, billing); }}");
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            return (List<?>) loader.loadClass("Example")
                    .getMethod("run", HaNode.class, DataSource.class, Downstream.class)
                    .invoke(null, node, source, client);
        }
    }

    @Test
    void shouldStopWhatTheMapSays() throws Exception {
        int peerPort = FreePort.next();
        try (Downstream paymentService = new Downstream();
                Downstream ratingService = new Downstream();
                DatabaseServer database = new DatabaseServer(directory.resolve("database"));
                HaNode node = HaNode.builder(NodeId.of("a"))
                        .voters("a=127.0.0.1:" + peerPort)
                        .transport(NettyTransport.listen("127.0.0.1", peerPort))
                        .dataDirectory(directory.resolve("a"))
                        .start();
                OpsModel model = OpsModel.of(node);
                OpsServer ops = OpsServer.builder(model).start()) {
            port = ops.address().getPort();
            ReplicatedLog orders = node.join(GroupId.of("orders"), command -> new byte[0]);
            orders.awaitInSync(Duration.ofMinutes(1)).get();
            offerFunctions(example(node, database.dataSource(), paymentService), paymentService, ratingService, orders);
            Dependencies dependencies = node.continuity().dependencies();
            awaitWell();

            lose("ratings", ratingService::stop, 200);
            Await.until("the diagram shows the loss", () -> {
                failing(); // keeps the breaker open
                return get("/dependencies.mmd").body().equals(WITHOUT_RATINGS);
            });
            ratingService.start();
            awaitWell();

            lose("payments", paymentService::stop, 503);
            assertThat(get("/ready?group=orders").body()).contains("critical guard 'payments' is down");
            assertThat(get("/status.json").body()).contains("guard payments", "stops without it: checkout");
            paymentService.start();
            Await.until("ready again without any call", () -> get("/ready").statusCode() == 200);
            awaitWell();

            lose("billing", database::stop, 503);
            database.start();
            Await.until("ready again without any call", () -> get("/ready").statusCode() == 200);
            awaitWell();

            Set<String> withoutLog = stops("orders");
            orders.close();
            assertThat(failing()).containsExactly("checkout").isSubsetOf(withoutLog);
            assertThat(dependencies.list()).extracting(Dependency::name).contains("voters");
        }
    }

    private void offerFunctions(List<?> made, Downstream payment, Downstream rating, ReplicatedLog orders) {
        Guard payments = (Guard) made.get(0);
        Guard ratings = (Guard) made.get(1);
        JdbcFence billing = (JdbcFence) made.get(2);
        functions = Map.of(
                "stars of products", () -> ratings.stage(rating::pingAsync).get(),
                "invoices", () -> billing.inTransaction(1, connection -> 1),
                "checkout",
                        () -> {
                            payments.stage(payment::pingAsync).get();
                            billing.inTransaction(1, connection -> 1);
                            return orders.submit(new byte[1]).get(30, TimeUnit.SECONDS);
                        });
    }

    /** Stops a dependency, and compares what fails with what the map said before. */
    private void lose(String name, Runnable stop, int ready) {
        Set<String> predicted = stops(name);
        stop.run();
        Await.until(name + " is down", () -> {
            assertThat(failing()).containsAll(predicted);
            return entry(name).get("state").asString().equals("down");
        });
        Await.until("only " + predicted + " fail", () -> failing().equals(predicted));
        Await.until("/ready answers " + ready, () -> get("/ready").statusCode() == ready);
        Await.until(
                "the instance lives and leads",
                () -> get("/live").statusCode() + get("/leader").statusCode() == 400);
    }

    private void awaitWell() {
        Await.until("everything works", () -> failing().isEmpty());
        for (String name : List.of("payments", "ratings", "billing", "orders", "voters")) {
            Await.until(
                    name + " is up",
                    () -> failing().isEmpty()
                            && entry(name).get("state").asString().equals("up"));
        }
        Await.until("the instance is ready", () -> get("/ready").statusCode() == 200);
    }

    private Set<String> failing() {
        Set<String> failing = new TreeSet<>();
        functions.forEach((name, function) -> {
            try {
                function.call();
            } catch (Exception expected) {
                failing.add(name);
            }
        });
        return failing;
    }

    private Set<String> stops(String name) {
        Set<String> stops = new TreeSet<>();
        entry(name).get("stops").forEach(function -> stops.add(function.asString()));
        assertThat(stops).isNotEmpty();
        return stops;
    }

    private JsonNode entry(String name) {
        return JsonMapper.shared()
                .readTree(get("/dependencies.json").body())
                .get("dependencies")
                .valueStream()
                .filter(one -> one.get("name").asString().equals(name))
                .findAny()
                .orElseThrow();
    }

    private HttpResponse<String> get(String path) {
        return Downstream.ask(port, path).join();
    }
}
