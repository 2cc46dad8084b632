package dev.handover.examples.guards;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.RunningJvm;
import dev.handover.guard.EndpointStatus;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Starts three instances and a shop that calls them. It prints what the shop's clients notice while one instance is
 * paused and continued, and another one is killed.
 */
public final class Guards {
    private Guards() {}

    /** Runs the tour, and then continues until the user ends it. Takes no arguments. */
    public static void main(String[] arguments) throws Exception {
        List<RunningJvm> children = new ArrayList<>();
        try {
            List<URI> addresses = start(children);
            try (Shop shop = new Shop(addresses, 4)) {
                tour(shop, children, System.out);
                System.out.println("Now kill -STOP, -CONT or -KILL one yourself; Ctrl-C ends it.");
                while (true) {
                    TimeUnit.SECONDS.sleep(1);
                    System.out.println(shop.noticed() + "; " + shown(shop));
                }
            }
        } finally {
            children.forEach(RunningJvm::close);
        }
    }

    /** Starts three instances, adds their processes to the list, and returns their addresses. */
    static List<URI> start(List<RunningJvm> children) throws IOException, InterruptedException {
        List<URI> addresses = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            RunningJvm child = Jvm.instance(name, Instance.class)
                    .arguments(List.of(name))
                    .answers(line -> line.matches("\\d+")) // its port
                    .start();
            children.add(child);
            addresses.add(URI.create("http://127.0.0.1:" + child.answer(Duration.ofMinutes(1)) + "/stock"));
            System.out.println("instance " + name + ": process " + child.pid());
        }
        return addresses;
    }

    /** Runs the tour, which takes some seconds; see the README. */
    static void tour(Shop shop, List<RunningJvm> children, PrintStream out) throws Exception {
        while (shop.calls() < 200) {
            TimeUnit.MILLISECONDS.sleep(20); // until the processes are warm and their latencies known
        }
        shop.noticed();
        TimeUnit.SECONDS.sleep(2);
        out.println("all well:            " + shop.noticed());
        children.get(1).signal("STOP");
        awaitEjected(shop, 1, true);
        out.println("b hangs:             " + shop.noticed() + ", until it was left out");
        TimeUnit.SECONDS.sleep(2);
        out.println("b is left out:       " + shop.noticed());
        children.get(1).signal("CONT");
        awaitEjected(shop, 1, false);
        out.println("b was probed, back:  " + shop.noticed());
        children.get(2).kill();
        awaitEjected(shop, 2, true);
        out.println("c was killed:        " + shop.noticed() + ", until it was left out");
        TimeUnit.SECONDS.sleep(2);
        out.println("c is left out:       " + shop.noticed());
    }

    private static void awaitEjected(Shop shop, int endpoint, boolean ejected) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (shop.stock().endpoints().get(endpoint).ejected() != ejected) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("after 30 s still: " + shop.stock());
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private static String shown(Shop shop) {
        return String.join(
                ", ",
                shop.stock().endpoints().stream()
                        .map(endpoint -> endpoint.name() + (endpoint.ejected() ? " left out" : " " + latency(endpoint)))
                        .toList());
    }

    private static String latency(EndpointStatus endpoint) {
        return endpoint.latency().toMillis() + " ms";
    }
}
