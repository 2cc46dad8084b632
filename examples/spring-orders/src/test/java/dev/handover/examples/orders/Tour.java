package dev.handover.examples.orders;

import dev.handover.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Takes the application through failures and releases under load, and checks the result of each step. It prints times,
 * and does not judge them, because the machine may be busy. The script tour runs it.
 */
final class Tour {
    private static final Set<String> OUTCOMES = Set.of("COMMITTED", "ROLLED_BACK", "ABORTED");
    private static final Pattern ORDER = Pattern.compile("\"id\":([0-9]+),\"item\":\"([^\"]+)\"");

    private final Company company;
    private final Customers customers;
    private final long begun = System.nanoTime();

    private Tour(Company company, Customers customers) {
        this.company = company;
        this.customers = customers;
    }

    public static void main(String[] arguments) throws Exception {
        Path logs = Path.of("target/tour").toAbsolutePath();
        System.out.println("Version 1 starts as blue. The logs are in " + logs);
        try (Company company = new Company(logs, arguments.length > 0)) {
            run(company);
        } catch (AssertionError | Exception failure) {
            System.err.println(explain(failure, logs));
            System.exit(1);
        }
    }

    /** Returns what went wrong and where the logs are. The details go into a file beside these. */
    static String explain(Throwable failure, Path logs) throws IOException {
        StringWriter details = new StringWriter();
        failure.printStackTrace(new PrintWriter(details));
        Files.writeString(logs.resolve("tour.log"), details.toString());
        String reason = (failure instanceof AssertionError ? failure.getMessage() : failure.toString())
                .lines()
                .findFirst()
                .orElse("")
                .replace(
                        "not within " + Company.LONG,
                        "this did not happen in " + Company.LONG.toMinutes() + " minutes");
        return "The tour has failed: " + reason + "\nThe logs are in " + logs + ". Begin with tour.log.";
    }

    static void run(Company company) throws Exception {
        company.startSurroundings();
        start(company, "blue", 1, "a", "b");
        company.startProxy();
        check(company.actuator("front", "handover/page").contains("<html"), "the balancer shows no operations page");
        System.out.println("Follow the tour on the operations page: http://127.0.0.1:" + company.port("front")
                + "/actuator/handover/page");
        try (Customers customers = new Customers(company)) {
            Tour tour = new Tour(company, customers);
            tour.shareTheWork();
            tour.failDependencies();
            tour.restartAnInstance();
            tour.releaseABadVersion();
            tour.goBackAfterACommit();
            tour.releaseAGoodVersion();
            tour.killTheLeader();
            tour.audit();
        }
    }

    private static void start(Company company, String colour, int version, String... names) {
        for (String name : names) {
            company.startInstance(name, colour, version);
        }
        for (String name : names) {
            company.awaitReady(name);
            company.awaitInSync(name);
        }
    }

    private void shareTheWork() {
        await("a and b ship", () -> sendersAfter(0).equals(ports("a", "b")));
        await("the report runs", () -> (company.log("a") + company.log("b")).contains("Orders so far"));
        report("Two instances take orders, and each ships its partitions", false);
    }

    private void failDependencies() throws Exception {
        company.outage(true);
        await("the breaker opens", () -> isBreaker("open"));
        customers.awaitOrders();
        company.outage(false);
        await("the breaker closes", () -> isBreaker("closed"));
        report("The warehouse and a price service failed. The breaker opened, and closed again", false);
    }

    private boolean isBreaker(String state) throws Exception {
        String meter = "metrics/resilience4j.circuitbreaker.state?tag=name:warehouse&tag=state:" + state;
        return company.actuator("a", meter).contains("\"value\":1.0");
    }

    private void restartAnInstance() {
        String leader = leader();
        company.stop(leader);
        start(company, "blue", 1, leader);
        report("The leader was stopped and replaced", false);
    }

    private String leader() {
        AtomicReference<String> leader = new AtomicReference<>();
        await("an instance leads", () -> {
            leader.set(company.leader());
            return leader.get() != null;
        });
        return leader.get();
    }

    private void releaseABadVersion() throws Exception {
        company.startInstance("c", "green", 2, "--handover.guards.prices.endpoints=${orders.surroundings}/wrong");
        company.awaitReady("c");
        String reason = switchToGreen("ROLLED_BACK");
        check(!customers.failures.isEmpty(), "version 2 got no request: " + reason);
        company.stop("c");
        report(
                "Version 2 has a wrong address, and was rolled back (" + reason.replaceAll("^\\S+: |;.*", "") + ")",
                true);
    }

    private void goBackAfterACommit() throws Exception {
        start(company, "green", 3, "c", "d");
        switchToGreen("COMMITTED");
        long ordered = System.nanoTime();
        HttpResponse<String> answer = company.act("c", "back", "");
        check(answer.statusCode() == 200, "the way back was refused: " + answer.body());
        Await.until("blue is live", Company.LONG, () -> traffic("live").equals("blue"));
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ordered);
        await("blue leads", () -> traffic("step").equals("COMMITTED"));
        report("Version 3 was committed, and an operator went back. Version 1 was live after " + millis + " ms", false);
    }

    private void releaseAGoodVersion() throws Exception {
        String reason = switchToGreen("COMMITTED");
        check(reason.matches("(\\S+: )?drained"), "blue is still needed: " + reason);
        long last = Collections.max(customers.acknowledged.values());
        await("only c and d ship", () -> sendersAfter(last).equals(ports("c", "d")));
        company.kill("a");
        company.kill("b");
        report(
                "Released again, version 3 has taken over requests, partitions and state. Both blue instances were killed",
                false);
    }

    /** Returns the reason of the outcome, after checking it. A starved machine may need several attempts. */
    private String switchToGreen(String outcome) throws Exception {
        await("green gets a request within a bake time", () -> {
            String earlier = traffic("reason");
            HttpResponse<String> answer = company.act("a", "switch", "green");
            check(answer.statusCode() == 200, "the switch was refused: " + answer.body());
            await("the switch ends", () -> !traffic("reason").equals(earlier) && OUTCOMES.contains(traffic("step")));
            return !traffic("reason").contains("requests that a verdict needs");
        });
        check(traffic("step").equals(outcome), "the switch was not " + outcome + ": " + traffic("reason"));
        return traffic("reason");
    }

    private String traffic(String detail) throws Exception {
        String health = company.actuator("a", "health/traffic");
        Matcher value = Pattern.compile("\"" + detail + "\":\"([^\"]*)").matcher(health);
        check(value.find(), "no " + detail + " in " + health);
        return value.group(1);
    }

    private void killTheLeader() {
        company.kill(leader());
        report("The leader was killed, and the other instance continues", true);
    }

    private void audit() throws Exception {
        customers.stop();
        Map<String, Long> book = new HashMap<>();
        ORDER.matcher(company.orders())
                .results()
                .forEach(order -> check(
                        book.put(order.group(2), Long.valueOf(order.group(1))) == null,
                        "an order is in the book twice: " + order.group()));
        customers.acknowledged.forEach(
                (item, id) -> check(id.equals(book.get(item)), "the acknowledged order " + id + " is lost"));
        await("everything is shipped", () -> senders().keySet().containsAll(book.values()));
        System.out.println(customers.acknowledged.size() + " orders: none lost, none doubled, all shipped.");
    }

    /** Returns the port of the instance that has shipped each order. */
    private NavigableMap<Long, Integer> senders() throws Exception {
        NavigableMap<Long, Integer> senders = new TreeMap<>();
        company.shipped()
                .lines()
                .map(line -> line.split(" ", -1))
                .forEach(words -> senders.put(Long.valueOf(words[0]), Integer.valueOf(words[2])));
        return senders;
    }

    private Set<Integer> sendersAfter(long order) throws Exception {
        return Set.copyOf(senders().tailMap(order, false).values());
    }

    private Set<Integer> ports(String one, String other) {
        return Set.of(company.port(one), company.port(other));
    }

    private void report(String step, boolean mayFailRequests) {
        customers.awaitOrders();
        List<String> failures = Stream.generate(customers.failures::poll)
                .takeWhile(Objects::nonNull)
                .toList();
        System.out.printf(
                "%3d s  %s. Failed requests: %d%n",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun), step, failures.size());
        check(mayFailRequests || failures.isEmpty(), "requests failed: " + failures);
    }

    private static void await(String what, Callable<Boolean> condition) {
        Await.until(what, Company.LONG, () -> {
            Thread.sleep(200); // each look is a request, and the instances share the processors
            return condition.call();
        });
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
