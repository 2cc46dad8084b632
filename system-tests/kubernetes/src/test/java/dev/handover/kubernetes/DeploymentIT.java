package dev.handover.kubernetes;

import static dev.handover.kubernetes.Customers.COUNT;
import static dev.handover.kubernetes.Customers.ORDER;
import static dev.handover.kubernetes.Customers.PAGES;
import static dev.handover.kubernetes.Customers.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import dev.handover.kubernetes.Customers.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Deployment of docs/operations/deploy.md as it stands there, with {@link Orders} as its image, under the load
 * of {@link Customers}. Each test prints a line that begins with {@code FIGURE}. The pods have only the first JIT
 * compiler, because they share two cores with Kubernetes.
 */
@Tag(Tier.LONG)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DeploymentIT {
    private static final String IMAGE = "registry.example/orders:";
    private static final String DEPLOYMENT = "deployment/orders";

    @TempDir
    static Path directory;

    @TempDir
    static Path databaseDirectory;

    private static Cluster cluster;
    private static PostgresServer database;
    private static Child customers;

    private String name;
    private long begun;

    @BeforeAll
    static void deploy() throws IOException {
        cluster = new Cluster(directory.resolve("node"));
        Images images = new Images(directory.resolve("images"));
        for (String version : List.of("1.0", "1.1", "crashes", Orders.FAILS)) {
            images.add(IMAGE + version, command(version));
        }
        cluster.awaitReady(images);
        database = PostgresServer.durable(databaseDirectory, Cluster.ADDRESS, cluster.inNetwork());
        database.execute("CREATE TABLE runs (pod text, begun bigint, ended bigint)");
        cluster.kubectl(
                "create",
                "secret",
                "generic",
                "orders-database",
                "--from-literal=SPRING_DATASOURCE_URL=" + database.url(),
                "--from-literal=SPRING_DATASOURCE_USERNAME=" + PostgresServer.USER);
        cluster.apply(manifest("operations/deploy.md"));
        cluster.kubectl("expose", DEPLOYMENT, "--port=80", "--target-port=http", "--save-config");
        awaitStart("app=orders", 3);
        awaitThreeReady();
        customers = Program.java(Customers.class)
                .with(cluster.kubectl("get", "service/orders", "-o", "jsonpath={.spec.clusterIP}"))
                .under(cluster.inNetwork())
                .start();
        awaitService(System.nanoTime());
    }

    private static String manifest(String page) throws IOException {
        return Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(ProjectFiles.page(page))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static List<String> command(String version) {
        return List.of(
                Program.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-D" + Orders.CRASHES + "=" + version.equals("crashes"),
                "-Dspring.application.version=" + version,
                "-cp",
                System.getProperty("java.class.path"),
                Orders.class.getName());
    }

    @AfterAll
    static void end() throws Exception {
        try (AutoCloseable node = cluster;
                AutoCloseable server = database;
                AutoCloseable load = customers) {
            assertThat(Arrays.asList(node, server, load)).as("all was started").doesNotContainNull();
        }
    }

    @BeforeEach
    void begin(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        begun = System.nanoTime();
    }

    @AfterEach
    void checkProbesAndJob() {
        assertThat(cluster.kubectl("get", "events", "--field-selector=reason=Killing", "-o", "jsonpath={..message}"))
                .as("containers that were ended")
                .doesNotContain("probe");
        assertThat(database.execute("SELECT count(*) FROM (SELECT begun, max(ended) OVER (ORDER BY begun ROWS BETWEEN"
                        + " UNBOUNDED PRECEDING AND 1 PRECEDING) AS busy FROM runs) AS each WHERE begun < busy"))
                .as("runs of the job that overlap")
                .isEqualTo("0");
    }

    @Test
    @Order(1)
    void shouldRollOutAVersion() {
        cluster.kubectl("set", "image", DEPLOYMENT, "orders=" + IMAGE + "1.1");
        awaitThreeReady();

        checkNothingFailed();
    }

    @Test
    @Order(2)
    void shouldReplaceADeletedPod() {
        cluster.kubectl("delete", "pod", podOfTheJob());
        awaitThreeReady();

        checkNothingFailed();
    }

    @Test
    @Order(3)
    void shouldReplaceAPodThatIsDeletedByForce() {
        cluster.kubectl("delete", "pod", podOfTheJob(), "--force", "--grace-period=0");
        awaitThreeReady();

        checkGaps(Duration.ofSeconds(5), Duration.ofSeconds(5));
        checkNoOrderIsLost();
    }

    @Test
    @Order(4)
    void shouldOutlastAKilledJvm() {
        kill(List.of(podOfTheJob()));

        checkGaps(Duration.ofSeconds(5), Duration.ofSeconds(5));
        checkNoOrderIsLost();
    }

    @Test
    @Order(5)
    void shouldKeepServingBesideAVersionThatCrashes() {
        cluster.kubectl("set", "image", DEPLOYMENT, "orders=" + IMAGE + "crashes");
        Await.until("two crashes", Cluster.WAIT_LIMIT, () -> podsAfterAPause(
                        "-o", "jsonpath={range .items[*]}{..image} {..restartCount}{\"\\n\"}{end}")
                .lines()
                .anyMatch(pod -> pod.matches(".*crashes [2-9]")));
        cluster.kubectl("rollout", "undo", DEPLOYMENT);
        awaitThreeReady();

        checkNothingFailed();
    }

    /** Reads continue for the store lease of 30 s. Reads and writes are back within 15 s of the database. */
    @Test
    @Order(6)
    void shouldReadForTheLeaseAndServeOtherPagesWhileTheDatabaseIsAway() {
        String restarts = ofPods("{..restartCount}");
        database.stop();
        last(Duration.ofSeconds(60));
        database.start();
        awaitThreeReady();

        checkGaps(Duration.ofSeconds(5), Duration.ofSeconds(60 + 15));
        assertThat(longestGap(COUNT)).as("the gap of reads").isLessThan(Duration.ofSeconds(30 + 15));
        assertThat(requests(COUNT))
                .filteredOn(
                        read -> read.begun() - begun < Duration.ofSeconds(25).toNanos())
                .isNotEmpty()
                .noneMatch(Request::failed);
        assertThat(requests(PLAIN)).noneMatch(Request::failed);
        assertThat(ofPods("{..restartCount}")).isEqualTo(restarts);
        checkNoOrderIsLost();
    }

    @Test
    @Order(7)
    void shouldRollOutWithHalfAProcessor() {
        cluster.kubectl("set", "resources", DEPLOYMENT, "--limits=cpu=500m");
        awaitThreeReady();

        checkNothingFailed();
    }

    /** With the limit of the previous test, the start is slowest, and the probes have least to spare. */
    @Test
    @Order(8)
    void shouldReturnAfterAllJvmsWereKilled() {
        kill(List.of(ofPods("{.items[*].metadata.name}").split(" ", -1)));

        checkGaps(Duration.ofSeconds(90), Duration.ofSeconds(150));
        assertThat(longestGap(ORDER).minus(longestGap(PLAIN)))
                .as("the time in which only the page without shared state works")
                .isGreaterThan(Duration.ofSeconds(15));
        checkNoOrderIsLost();
    }

    /** Replaces the Deployment by the two of docs/guides/blue-green-setup.md. */
    @Test
    @Order(9)
    void shouldRejectABadColourAndSwitchToAGoodOne() throws IOException {
        String blue = manifest("guides/blue-green-setup.md");
        String green = blue.replace("blue", "green");
        cluster.apply(blue);
        awaitStart("colour=blue", 2);
        cluster.kubectl("delete", DEPLOYMENT, "hpa/orders", "--cascade=foreground");

        cluster.apply(green.replace(IMAGE + "1.0", IMAGE + Orders.FAILS));
        awaitLogOfBlue("ROLLED_BACK", "more errors");
        awaitStart("colour=green", 0);
        awaitService(System.nanoTime());
        checkNoOrderIsLost();
        begun = System.nanoTime();
        assertThat(podOfTheJob()).startsWith("orders-blue");
        String preview = cluster.kubectl("get", "service/orders-preview", "-o", "jsonpath={.spec.clusterIP}");
        try (Child tester = Program.of("curl", "-si", "--noproxy", "*", "http://" + preview + "/about")
                .under(cluster.inNetwork())
                .start()) {
            tester.awaitLine("HTTP/1.1 500");
        }

        cluster.apply(green.replace(IMAGE + "1.0", IMAGE + "1.1"));
        awaitLogOfBlue("COMMITTED", "drained");
        assertThat(podOfTheJob()).startsWith("orders-green");
        String containers = cluster.kubectl(
                "get", "pods", "--selector=colour=blue", "-o", "jsonpath={..containerStatuses[0].containerID}");
        List.of(containers.split(" ", -1)).parallelStream().forEach(cluster::kill);
        awaitService(System.nanoTime());

        checkNothingFailed();
    }

    // ---- faults and waits

    /** Waits until that many new pods are ready. Fails at once, with their logs, if one of them has ended. */
    private static void awaitStart(String selector, int ready) {
        Await.until(ready + " ready pods with " + selector, Cluster.WAIT_LIMIT, () -> {
            String pods = podsAfterAPause("--no-headers", "--selector=" + selector);
            if (Pattern.compile("Err|BackOff|OOMKilled|Completed| ago\\)")
                    .matcher(pods)
                    .find()) {
                throw new AssertionError("a pod does not start:\n" + cluster.describePods());
            }
            return pods.lines()
                            .filter(pod -> pod.matches("\\S+ +1/1 +Running .*"))
                            .count()
                    == ready;
        });
    }

    /** Waits for the end of the next switch, and checks it. */
    private static void awaitLogOfBlue(String outcome, String reason) {
        String since = "--since-time=" + Instant.now();
        List<String> ends = new ArrayList<>();
        Await.until("the end of the switch", Cluster.WAIT_LIMIT, () -> {
            last(Duration.ofSeconds(3));
            return ends.addAll(cluster.kubectl("logs", "--selector=colour=blue", "--tail=-1", since)
                    .lines()
                    .filter(line -> line.matches(".*(COMMITTED|ROLLED_BACK|ABORTED).*"))
                    .toList());
        });
        assertThat(ends.get(0)).as(cluster::describePods).contains(outcome, reason);
    }

    private static String ofPods(String path) {
        return cluster.kubectl("get", "pods", "-o", "jsonpath=" + path);
    }

    /** Lists the pods after a pause, because each call of kubectl takes processor time from them. */
    private static String podsAfterAPause(String... format) {
        last(Duration.ofSeconds(2));
        List<String> arguments = new ArrayList<>(List.of("get", "pods"));
        arguments.addAll(List.of(format));
        return cluster.kubectl(arguments.toArray(String[]::new));
    }

    private static String podOfTheJob() {
        return database.execute("SELECT pod FROM runs ORDER BY begun DESC LIMIT 1");
    }

    private static void kill(List<String> pods) {
        List<String> containers = pods.stream()
                .map(pod ->
                        cluster.kubectl("get", "pod", pod, "-o", "jsonpath={.status.containerStatuses[0].containerID}"))
                .toList();
        containers.parallelStream().forEach(cluster::kill);
        Await.until("new containers", Cluster.WAIT_LIMIT, () -> containers.stream()
                .noneMatch(podsAfterAPause("-o", "jsonpath={..containerStatuses[0].containerID}")::contains));
        awaitThreeReady();
    }

    private static void awaitThreeReady() {
        cluster.kubectl("rollout", "status", DEPLOYMENT, "--timeout=7m");
        Await.until("three ready pods", Cluster.WAIT_LIMIT, () -> {
            List<String> pods = podsAfterAPause("--no-headers").lines().toList();
            return pods.size() == 3 && pods.stream().allMatch(pod -> pod.matches("\\S+ +1/1 +Running .*"));
        });
        if (customers != null) {
            awaitService(System.nanoTime());
        }
    }

    /** Waits until all pages have answered ten times in a row, and the job has run. */
    private static void awaitService(long since) {
        for (String page : PAGES) {
            Await.until("answers of " + page, Cluster.WAIT_LIMIT, () -> {
                last(Duration.ofMillis(500));
                List<Request> all = requests(page, since);
                return all.size() >= 10
                        && all.subList(all.size() - 10, all.size()).stream().noneMatch(Request::failed);
            });
        }
        Await.until("the job", () -> !database.execute("SELECT count(*) FROM runs WHERE begun > " + since)
                .equals("0"));
    }

    /** Lets the load run. The time is the length of a fault or a pause, and no wait for a result. */
    private static void last(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Await.until("the end of the period", time.plusMinutes(1), () -> System.nanoTime() - end >= 0);
    }

    // ---- checks

    private List<Request> requests(String page) {
        return requests(page, begun);
    }

    private static List<Request> requests(String page, long since) {
        return customers.lines().stream()
                .filter(line -> line.startsWith(page))
                .map(Request::parse)
                .filter(request -> request.ended() >= since)
                .toList();
    }

    private Duration longestGap(String page) {
        long last = begun;
        long longest = 0;
        for (Request request : requests(page)) {
            if (!request.failed()) {
                longest = Math.max(longest, request.ended() - last);
                last = request.ended();
            }
        }
        return Duration.ofNanos(longest);
    }

    private void checkGaps(Duration ofPlainPage, Duration ofOrders) {
        System.out.printf(
                "FIGURE %s: plain page %s; orders %s; reads %s%n",
                name, summary(PLAIN), summary(ORDER), summary(COUNT));
        assertThat(longestGap(PLAIN)).as("the gap of the plain page").isLessThan(ofPlainPage);
        assertThat(longestGap(ORDER)).as("the gap of orders").isLessThan(ofOrders);
    }

    private String summary(String page) {
        List<Request> all = requests(page);
        return String.format(
                Locale.ROOT,
                "%d requests, longest gap %.1f s, failed %s",
                all.size(),
                longestGap(page).toMillis() / 1e3,
                all.stream()
                        .filter(Request::failed)
                        .collect(Collectors.groupingBy(Request::problem, TreeMap::new, Collectors.counting())));
    }

    private void checkNothingFailed() {
        checkGaps(Duration.ofSeconds(5), Duration.ofSeconds(5));
        PAGES.forEach(page -> assertThat(requests(page)).noneMatch(Request::failed));
        checkNoOrderIsLost();
    }

    /** Each number is above the one before, and the distance is at most the number of requests. */
    private void checkNoOrderIsLost() {
        Request before = null;
        int attempts = 0;
        for (Request request : requests(ORDER)) {
            attempts++;
            if (!request.failed()) {
                if (before != null) {
                    assertThat(request.number() - before.number())
                            .as("from %s to %s", before, request)
                            .isBetween(1L, (long) attempts);
                }
                before = request;
                attempts = 0;
            }
        }
    }
}
