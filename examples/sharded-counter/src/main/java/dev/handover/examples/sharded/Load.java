package dev.handover.examples.sharded;

import dev.handover.examples.harness.Clients;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that increment counters. Each client has its own keys and may use any instance. A request that fails is sent
 * to another instance.
 */
final class Load implements AutoCloseable {
    private static final int KEYS = 16;

    private final Instances instances;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong total = new AtomicLong();
    private final AtomicLong again = new AtomicLong();
    private final Clients clients;

    Load(Instances instances, int count) {
        this.instances = instances;
        clients = new Clients(count, this::increment);
    }

    private void increment(int client, int number) throws InterruptedException {
        String key = "key-" + client + "-" + number % KEYS;
        long next = acknowledged.getOrDefault(key, 0L) + 1;
        count(key, next, client + number);
        acknowledged.put(key, next);
        total.incrementAndGet();
        Thread.sleep(5);
    }

    private void count(String key, long next, int first) throws InterruptedException {
        for (int at = first; ; at++) {
            List<String> names = instances.names();
            try {
                instances.ask(names.get(at % names.size()), "POST", "/" + key + "/" + next);
                return;
            } catch (IOException e) {
                again.incrementAndGet();
                Thread.sleep(2);
            }
        }
    }

    long total() {
        return total.get();
    }

    /** Returns how often a request had to be sent to another instance. */
    long again() {
        return again.get();
    }

    /** Stops the clients, and returns the number of counters that differ from the last value that was acknowledged. */
    int wrong() throws IOException, InterruptedException {
        close();
        int asked = 0;
        int wrong = 0;
        List<String> names = instances.names();
        for (Map.Entry<String, Long> counter : acknowledged.entrySet()) {
            String found = instances.ask(names.get(asked++ % names.size()), "GET", "/" + counter.getKey());
            if (!found.equals(String.valueOf(counter.getValue()))) {
                wrong++;
            }
        }
        return wrong;
    }

    /** Stops the clients after their current requests. */
    @Override
    public void close() {
        clients.close();
    }
}
