package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.stream.Collectors;

/** The requests to a service, by the second in which they end. */
final class Trace {
    private static final int LENGTH = 4 * 3600;
    private static final List<Route> ROUTES = List.of(
            new Route("GET /products", 0.55, 4),
            new Route("POST /pay", 0.15, 8),
            new Route("GET /find", 0.12, 60),
            new Route("GET /cart", 0.1, 25),
            new Route("GET /export", 0.08, 300));

    final SortedMap<Long, List<Request>> seconds = new TreeMap<>();
    private final SplittableRandom random;

    record Request(String route, int status, long micros) {}

    private record Route(String name, double share, double millis) {}

    private Trace(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Reads lines with the milliseconds since the start, the route, the status and the duration in microseconds. */
    static Trace read(Path file) throws IOException {
        Trace trace = new Trace(0);
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split(",", -1);
            assertThat(fields).as("the line '%s' of %s", line, file).hasSize(4);
            trace.add(
                    Long.parseLong(fields[0]) / 1000,
                    new Request(fields[1], Integer.parseInt(fields[2]), Long.parseLong(fields[3])));
        }
        return trace;
    }

    static Trace generate(String kind, long seed) {
        Trace trace = new Trace(seed);
        trace.fill(kind);
        return trace;
    }

    private void fill(String kind) {
        if (!kind.equals("visits")) {
            ROUTES.forEach(route -> call(route, (kind.equals("quiet") ? 0.2 : 5) * route.share, 0, LENGTH));
        }
        switch (kind) {
            case "steady", "quiet" -> {}
            case "bursts" ->
                aboutEvery(180, at -> call(ROUTES.get(random.nextInt(ROUTES.size())), 10, at, random.nextInt(10, 60)));
            case "blips" -> aboutEvery(300, at -> disturb(at, 3, 503, 1));
            case "outages" -> aboutEvery(600, at -> disturb(at, random.nextInt(5, 25), 503, 1));
            case "slow spells" -> aboutEvery(600, at -> disturb(at, random.nextInt(10, 40), 200, 5));
            case "visits" -> {
                aboutEvery(240, at -> ROUTES.forEach(route -> call(route, 2 * route.share, at, 40)));
                aboutEvery(
                        600,
                        at -> arrivals(2, at, 60, next -> add((long) next, new Request("GET /products", 404, 500))));
            }
            default -> throw new IllegalArgumentException(kind);
        }
    }

    private void disturb(double at, int length, int status, int factor) {
        seconds.subMap((long) at, (long) at + length)
                .values()
                .forEach(all -> all.replaceAll(one -> new Request(one.route, status, factor * one.micros)));
    }

    private void call(Route route, double rate, double from, int length) {
        arrivals(
                rate,
                from,
                length,
                at -> add((long) at, new Request(route.name, 200, (long)
                        (1000 * route.millis * Math.exp(random.nextGaussian() / 2)))));
    }

    private void aboutEvery(int interval, DoubleConsumer event) {
        arrivals(1.0 / interval, 0, LENGTH, event);
    }

    private void arrivals(double rate, double from, int length, DoubleConsumer event) {
        for (double at = random.nextExponential() / rate; at < length; at += random.nextExponential() / rate) {
            event.accept(from + at);
        }
    }

    private void add(long second, Request request) {
        seconds.computeIfAbsent(second, absent -> new ArrayList<>()).add(request);
    }

    /** Returns the ends of half minutes with traffic that leave room for a history and a bake time. */
    List<Long> moments(int most) {
        long last = seconds.lastKey();
        List<Long> all = seconds.keySet().stream()
                .map(second -> second - second % 30 + 30)
                .distinct()
                .filter(at -> at >= Math.min(3600, last / 4) && at + 180 < last)
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(all, new Random(1));
        return all.subList(0, Math.min(most, all.size()));
    }

    String secondBusiestRoute() {
        Map<String, Integer> counts = new TreeMap<>();
        seconds.values().forEach(all -> all.forEach(one -> counts.merge(one.route, 1, Integer::sum)));
        return counts.keySet().stream()
                .sorted(Comparator.comparing(route -> -counts.get(route)))
                .toList()
                .get(Math.min(1, counts.size() - 1));
    }
}
