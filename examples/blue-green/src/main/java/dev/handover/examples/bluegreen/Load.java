package dev.handover.examples.bluegreen;

import dev.handover.examples.harness.Clients;
import dev.handover.examples.harness.LocalHttp;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that place one order after the other. Each client uses one instance, whichever colour is live. */
final class Load implements AutoCloseable {
    private static final int SHOWN = 5;

    private final LocalHttp http = new LocalHttp(Duration.ofSeconds(20));
    private final Clients clients;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong lastAnswer = new AtomicLong(System.nanoTime());
    private final AtomicLong longestSilenceNanos = new AtomicLong();
    private final long paceNanos;
    private final Map<String, AtomicLong> byVersion = new ConcurrentHashMap<>();

    /** Results of a period: the longest request, and the longest time in which no request was answered. */
    record Noticed(double requestMillis, double silenceMillis) {}

    /**
     * Starts the clients. Each places an order every {@code paceMillis}, or as soon as it has the previous answer if
     * that takes longer.
     */
    Load(int count, List<Instances.Started> instances, int paceMillis) {
        paceNanos = TimeUnit.MILLISECONDS.toNanos(paceMillis);
        clients = new Clients(count, (client, number) -> {
            int port = instances.get(client % instances.size()).httpPort();
            order(port, client + "-" + number);
        });
    }

    private void order(int port, String id) throws InterruptedException {
        long start = System.nanoTime();
        try {
            String answer = http.ask("POST", port, "/orders/" + id);
            String version = answer.substring(answer.indexOf(' ') + 1);
            byVersion.computeIfAbsent(version, key -> new AtomicLong()).incrementAndGet();
            acknowledged.incrementAndGet();
            long now = System.nanoTime();
            longestNanos.accumulateAndGet(now - start, Math::max);
            longestSilenceNanos.accumulateAndGet(now - lastAnswer.getAndSet(now), Math::max);
            TimeUnit.NANOSECONDS.sleep(paceNanos - (now - start));
        } catch (IOException e) {
            failed.incrementAndGet();
            if (failures.size() < SHOWN) {
                failures.add(String.valueOf(e));
            }
        }
    }

    long acknowledged() {
        return acknowledged.get();
    }

    long failed() {
        return failed.get();
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the results since the previous call. */
    Noticed noticed() {
        return new Noticed(longestNanos.getAndSet(0) / 1e6, longestSilenceNanos.getAndSet(0) / 1e6);
    }

    Map<String, Long> byVersion() {
        Map<String, Long> counts = new TreeMap<>();
        byVersion.forEach((version, count) -> counts.put(version, count.get()));
        return counts;
    }

    /** Stops the clients. Each one still waits for the answer to its current request. */
    @Override
    public void close() {
        clients.close();
    }
}
