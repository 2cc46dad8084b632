package dev.handover.examples.orders;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The store, the surroundings, the instances and HAProxy, as processes of their own. */
final class Company implements AutoCloseable {
    static final List<String> NAMES = List.of("a", "b", "c", "d");

    static final Duration LONG = Duration.ofMinutes(3);

    private static final List<String> FOR_A_BUSY_MACHINE = List.of(
            "--handover.guards.prices.time-limit=2m",
            "--handover.blue-green.latency-slack=2m",
            "--handover.failure-timeout=3s",
            "--handover.blue-green.balancer-delay=4s",
            "--handover.blue-green.min-requests=1");

    private final Path directory;
    private final Path jar;
    private final Map<String, String> store = new LinkedHashMap<>();
    private final boolean onZooKeeper;
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, Child> processes = new LinkedHashMap<>();
    private final HttpClient http = HttpClient.newBuilder().connectTimeout(LONG).build();

    private Balancer balancer;

    Company(Path directory, boolean onZooKeeper) throws IOException {
        this.onZooKeeper = onZooKeeper;
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        try (var found = Files.newDirectoryStream(Path.of("target"), onZooKeeper ? "*-zookeeper.jar" : "*-app.jar")) {
            jar = found.iterator().next().toAbsolutePath();
        }
        for (String name : List.of("warehouse", "store", "front", "a", "b", "c", "d")) {
            ports.put(name, FreePort.next());
        }
    }

    /** Replaces the embedded database. */
    void useDatabase(String url) {
        store.put("SPRING_DATASOURCE_URL", url);
    }

    int port(String name) {
        return ports.get(name);
    }

    private void start(String name, Program program) {
        processes.put(
                name,
                program.logTo(directory.resolve(name + ".log")).limit(LONG).start());
    }

    void startSurroundings() throws IOException {
        Program surroundings =
                Program.java("-Xmx160m", "-jar", jar.toString(), "surroundings", String.valueOf(port("warehouse")));
        if (onZooKeeper) {
            startZooKeeper();
        } else if (store.isEmpty()) {
            surroundings = surroundings.with(String.valueOf(port("store")));
            useDatabase("jdbc:h2:tcp://127.0.0.1:" + port("store") + "/mem:orders;USER=orders");
        }
        start("surroundings", surroundings);
        Await.despiteExceptions(
                "the surroundings serve",
                LONG,
                () -> get(port("warehouse"), "/shipped").statusCode() == 200);
    }

    private void startZooKeeper() throws IOException {
        Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=./zookeeper",
                        "clientPortAddress=127.0.0.1",
                        "clientPort=" + port("store"),
                        "admin.enableServer=false"));
        Files.writeString(directory.resolve("quiet.xml"), "<configuration><root level='OFF'/></configuration>");
        start(
                "zookeeper",
                Program.java("-Xmx96m", "-Dlogback.configurationFile=quiet.xml", "-cp", jar.toString())
                        .with("-Dloader.main=org.apache.zookeeper.server.ZooKeeperServerMain")
                        .with("org.springframework.boot.loader.launch.PropertiesLauncher", "./zoo.cfg")
                        .in(directory));
        store.put("SPRING_PROFILES_ACTIVE", "zookeeper");
        store.put("ORDERS_ZOOKEEPER", "127.0.0.1:" + port("store"));
    }

    /** On a database, all but the first run with what ahead-of-time processing has made. */
    void startInstance(String name, String colour, int version, String... arguments) {
        Program program = Program.java("-Xmx160m", "-Djava.io.tmpdir=" + directory)
                .with("-Dspring.aot.enabled=" + (!onZooKeeper && !name.equals("a")), "-jar", jar.toString())
                .with("--handover.blue-green.version=" + version, "--management.endpoint.health.show-details=always")
                .with(FOR_A_BUSY_MACHINE)
                .with(arguments)
                .in(directory)
                .env("COLOUR", colour)
                .env("PORT", String.valueOf(port(name)))
                .env("ORDERS_SURROUNDINGS", "http://127.0.0.1:" + port("warehouse"));
        store.forEach(program::env);
        start(name, program);
    }

    /** Starts HAProxy if it is installed, and otherwise a {@link Balancer}. */
    void startProxy() throws IOException {
        if (Program.bash("command -v haproxy").run().exitCode() == 0) {
            start(
                    "haproxy",
                    Program.of("haproxy", "-db", "-f", "haproxy.cfg")
                            .env("FRONT_PORT", String.valueOf(port("front")))
                            .env("PORT_A", String.valueOf(port("a")))
                            .env("PORT_B", String.valueOf(port("b")))
                            .env("PORT_C", String.valueOf(port("c")))
                            .env("PORT_D", String.valueOf(port("d"))));
        } else {
            System.out.println("HAProxy is not installed, so the tour follows the traffic check itself.");
            balancer =
                    new Balancer(port("front"), NAMES.stream().map(this::port).toList());
        }
        Await.despiteExceptions(
                "the proxy has found the instances",
                LONG,
                () -> get(port("front"), "/orders").statusCode() == 200);
    }

    void awaitReady(String name) {
        processes.get(name).awaitLine("Started OrdersApplication");
        Await.despiteExceptions(
                name + " is ready",
                LONG,
                () -> get(port(name), "/actuator/health/readiness").statusCode() == 200);
    }

    void awaitInSync(String name) {
        Await.despiteExceptions(
                name + " is in sync",
                LONG,
                () -> get(port(name), "/actuator/health/in-sync").statusCode() == 200);
    }

    /** Who leads; null if nobody says so now. */
    String leader() {
        return NAMES.stream()
                .filter(name -> processes.containsKey(name)
                        && processes.get(name).isAlive()
                        && answers(port(name), "/actuator/health/leader"))
                .findFirst()
                .orElse(null);
    }

    private boolean answers(int port, String path) {
        try {
            return get(port, path).statusCode() == 200;
        } catch (IOException | InterruptedException e) {
            return false;
        }
    }

    /** SIGTERM, and waits for the end. */
    void stop(String name) {
        processes.get(name).terminate();
        processes.get(name).awaitExit();
    }

    /** SIGKILL. */
    void kill(String name) {
        processes.get(name).kill();
    }

    HttpResponse<String> order(String item) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port("front") + "/orders?item=" + item))
                        .timeout(LONG)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    String orders() throws IOException, InterruptedException {
        return get(port("front"), "/orders").body();
    }

    String shipped() throws IOException, InterruptedException {
        return get(port("warehouse"), "/shipped").body();
    }

    /** Lets the warehouse and one price service fail, or work again. */
    void outage(boolean on) throws IOException, InterruptedException {
        get(port("warehouse"), on ? "/outage?on" : "/outage?off");
    }

    String actuator(String name, String path) throws IOException, InterruptedException {
        return get(port(name), "/actuator/" + path).body();
    }

    /** Returns the log of an instance. */
    String log(String name) {
        return processes.get(name).output();
    }

    /** Asks an instance for an action of the operations page. */
    HttpResponse<String> act(String name, String action, String target) throws IOException, InterruptedException {
        String value = target.isEmpty() ? "null" : "\"" + target + "\"";
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(name) + "/actuator/handover/" + action))
                        .timeout(LONG)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"subject\":\"orders\",\"target\":" + value + ",\"confirm\":\"orders\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(LONG)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        if (balancer != null) {
            balancer.close();
        }
        processes.values().forEach(Child::close);
    }
}
