package dev.handover.examples.bluegreen;

import dev.handover.examples.harness.FileTrees;
import dev.handover.examples.harness.LocalHttp;
import dev.handover.examples.harness.Ports;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.h2.tools.Server;

/** Switches between two versions of the service under load, and prints what its clients noticed. */
public final class Drill {
    static final String USAGE =
            """
            usage: java -jar blue-green.jar [--switches N] [--roll-back N] [--clients N] [--pace-ms N] [--per-colour N] [--bake-ms N] [--warm-ms N] [--slow-ms N]
              --switches    how often it is switched, back and forth; 4
              --roll-back   every so manieth switch is taken back while the new version is watched; 0: none
              --clients     how many clients order at the same time; 32
              --pace-ms     each of them orders once in so long, or as soon as it has its answer; 50
              --per-colour  instances of each version; 1
              --bake-ms     how long each new version is watched before it stays; 3000
              --warm-ms     how long clients order before the first switch; 10000
              --slow-ms     makes green that much slower by the order: from 300, it is rolled back; 0
            """;

    private final LocalHttp http = new LocalHttp(Duration.ofMinutes(5));
    private final PrintStream out;
    private int switches = 4;
    private int rollBackEvery;
    private int clients = 32;
    private int paceMillis = 50;
    private int perColour = 1;
    private int bakeMillis = 3000;
    private int warmMillis = 10_000;
    private int slowMillis;
    private final List<Load.Noticed> undisturbed = new ArrayList<>();
    private final List<Load.Noticed> there = new ArrayList<>();
    private final List<Load.Noticed> backs = new ArrayList<>();

    Drill(PrintStream out) {
        this.out = out;
    }

    /** Runs the drill and ends the JVM. The exit code is 0 if no request failed and no order was lost. */
    public static void main(String[] words) throws Exception {
        if (Arrays.asList(words).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Drill drill = new Drill(System.out);
        try {
            drill.parse(words);
        } catch (IllegalArgumentException e) {
            System.err.println("blue-green: " + e.getMessage());
            System.err.print(USAGE);
            System.exit(2);
        }
        System.exit(drill.run() ? 0 : 1);
    }

    void parse(String... words) {
        for (int i = 0; i < words.length; i += 2) {
            if (i + 1 == words.length) {
                throw new IllegalArgumentException("option " + words[i] + " needs a number");
            }
            int value = Integer.parseInt(words[i + 1]);
            switch (words[i]) {
                case "--switches" -> switches = value;
                case "--roll-back" -> rollBackEvery = value;
                case "--clients" -> clients = value;
                case "--pace-ms" -> paceMillis = value;
                case "--per-colour" -> perColour = value;
                case "--bake-ms" -> bakeMillis = value;
                case "--warm-ms" -> warmMillis = value;
                case "--slow-ms" -> slowMillis = value;
                default -> throw new IllegalArgumentException("no such option: " + words[i]);
            }
        }
    }

    boolean run() throws Exception {
        Path directory = Files.createTempDirectory("handover-blue-green-");
        System.setProperty("logback.configurationFile", "blue-green-logback.xml");
        System.setProperty("h2.bindAddress", "127.0.0.1");
        int port = Ports.next();
        Server database = Server.createTcpServer("-tcpPort", String.valueOf(port), "-ifNotExists")
                .start();
        String url = "jdbc:h2:tcp://127.0.0.1:" + port + "/mem:orders" + port + ";DB_CLOSE_DELAY=-1";
        try (Instances instances = new Instances(directory, url, bakeMillis)) {
            for (int i = 1; i <= perColour; i++) {
                instances.start("b" + i, "blue", "1.0", 0);
            }
            for (int i = 1; i <= perColour; i++) {
                instances.start("g" + i, "green", "2.0", slowMillis);
            }
            return drill(instances);
        } finally {
            database.stop();
            FileTrees.delete(directory);
        }
    }

    private boolean drill(Instances instances) throws Exception {
        int port = instances.all().get(0).httpPort();
        out.printf(
                "%d clients, each at most one order in %d ms; %d instances of each version%n",
                clients, paceMillis, perColour);
        Load load = new Load(clients, instances.all(), paceMillis);
        int rolledBack = 0;
        try (load) {
            Thread.sleep(warmMillis); // until the JIT compilers are done
            String live = "blue";
            for (int i = 1; i <= switches; i++) {
                load.noticed();
                Thread.sleep(bakeMillis); // an undisturbed period for comparison
                note(undisturbed, "undisturbed", load);
                boolean back = rollBackEvery > 0 && i % rollBackEvery == 0;
                if (back && live.equals("green")) { // the way back has no bake time that could be aborted
                    out.println("way back: " + http.ask("POST", port, "/switch/blue"));
                    note(backs, "back", load);
                    live = "blue";
                }
                String wanted = live.equals("blue") ? "green" : "blue";
                String result = back ? switchAndBack(port, wanted, load) : http.ask("POST", port, "/switch/" + wanted);
                out.printf("switch %d to %s: %s%n", i, wanted, result);
                note(back ? backs : there, back ? "back" : "there", load);
                rolledBack += result.startsWith("ROLLED_BACK") ? 1 : 0;
                live = result.replaceAll(".* live=(\\w+) .*", "$1");
            }
        }
        long stored = Long.parseLong(http.ask("GET", port, "/orders"));
        long lost = Math.max(0, load.acknowledged() - stored);
        load.failures().forEach(failure -> out.println("failed: " + failure));
        out.println("orders by version: " + load.byVersion());
        out.printf(
                Locale.ROOT,
                "{\"switches\":%d,\"rolled_back\":%d,\"clients\":%d,\"acknowledged\":%d,\"failed\":%d,\"lost\":%d,%s,%s}%n",
                switches,
                rolledBack,
                clients,
                load.acknowledged(),
                load.failed(),
                lost,
                figures("longest_request_ms", Load.Noticed::requestMillis),
                figures("longest_silence_ms", Load.Noticed::silenceMillis));
        return load.failed() == 0 && lost == 0 && load.acknowledged() > 0;
    }

    /**
     * Switches to the new version, and back after half of the time for which the new version is watched. Everything
     * that clients noticed before the way back counts for the switch to the new version.
     */
    private String switchAndBack(int port, String wanted, Load load) throws Exception {
        CompletableFuture<String> result = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return http.ask("POST", port, "/switch/" + wanted + "?hold");
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(e);
                    }
                },
                task -> new Thread(task, "switch").start());
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!result.isDone() && !http.ask("GET", port, "/status").endsWith("step=BAKE")) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(
                        "the new version is not watched after a minute: " + http.ask("GET", port, "/status"));
            }
            Thread.sleep(20);
        }
        Thread.sleep(bakeMillis / 2);
        note(there, "there", load);
        try {
            http.ask("POST", port, "/abort");
        } catch (IOException e) { // the switch has ended already; its result says how
            out.println("  not taken back by hand: " + e.getMessage());
        }
        return result.get(5, TimeUnit.MINUTES);
    }

    private void note(List<Load.Noticed> into, String what, Load load) {
        Load.Noticed noticed = load.noticed();
        into.add(noticed);
        out.printf(
                Locale.ROOT,
                "  %-11s longest request %.1f ms, longest time without an answer to anybody %.1f ms%n",
                what,
                noticed.requestMillis(),
                noticed.silenceMillis());
    }

    /** Returns the median and the maximum over all periods, as JSON. */
    private String figures(String name, ToDoubleFunction<Load.Noticed> figure) {
        return "\"" + name + "\":{" + figures("undisturbed", undisturbed, figure) + ","
                + figures("there", there, figure) + "," + figures("back", backs, figure) + "}";
    }

    private static String figures(String name, List<Load.Noticed> all, ToDoubleFunction<Load.Noticed> figure) {
        double[] sorted = all.stream().mapToDouble(figure).sorted().toArray();
        return sorted.length == 0
                ? "\"" + name + "\":null"
                : String.format(
                        Locale.ROOT,
                        "\"%s\":{\"median\":%.1f,\"max\":%.1f}",
                        name,
                        sorted[sorted.length / 2],
                        sorted[sorted.length - 1]);
    }
}
