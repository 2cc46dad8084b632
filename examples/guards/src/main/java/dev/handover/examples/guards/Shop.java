package dev.handover.examples.guards;

import dev.handover.examples.harness.Clients;
import dev.handover.guard.EndpointGroup;
import dev.handover.guard.GuardRefusedException;
import dev.handover.guard.OutlierEjection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** The caller. Its clients continuously request the stock through a group of endpoints. */
final class Shop implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    /**
     * The defaults, except for the threshold of slow calls, because the three instances share a machine with everything
     * else that runs on it.
     */
    private static final OutlierEjection EJECTION = new OutlierEjection(
            5, 0.5, 20, Duration.ofSeconds(10), 20, Duration.ofSeconds(1), Duration.ofSeconds(60), 0.5);

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(LIMIT).build();
    private final EndpointGroup<URI> stock;
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong slow = new AtomicLong();
    private final Clients clients;

    Shop(List<URI> addresses, int clientCount) {
        var builder = EndpointGroup.<URI>named("stock")
                .guard(guard -> guard.timeLimit(LIMIT).bulkhead(50))
                .outlierEjection(EJECTION)
                .hedgeAfter(Duration.ofMillis(200))
                .probe(address -> http.sendAsync(request(address), HttpResponse.BodyHandlers.discarding()));
        for (int i = 0; i < addresses.size(); i++) {
            builder.endpoint(String.valueOf((char) ('a' + i)), addresses.get(i));
        }
        stock = builder.build();
        clients = new Clients(clientCount, (client, number) -> ask());
    }

    private static HttpRequest request(URI address) {
        return HttpRequest.newBuilder(address).build();
    }

    private void ask() throws InterruptedException {
        long begin = System.nanoTime();
        if (!answered(begin)) {
            failures.incrementAndGet();
        }
        calls.incrementAndGet();
        if (System.nanoTime() - begin > LIMIT.toNanos()) {
            slow.incrementAndGet();
        }
        TimeUnit.MILLISECONDS.sleep(5);
    }

    /** Sends a request. If it is refused, it is sent again after the suggested time, for ten seconds at most. */
    private boolean answered(long begin) throws InterruptedException {
        while (System.nanoTime() - begin < TIMEOUT_NANOS) {
            try {
                stock.idempotent()
                        .stage(address -> http.sendAsync(request(address), HttpResponse.BodyHandlers.ofString()))
                        .get(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
                return true;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof GuardRefusedException refused)) {
                    return false;
                }
                TimeUnit.NANOSECONDS.sleep(Math.min(refused.retryAfter().toNanos(), TimeUnit.SECONDS.toNanos(1)));
            } catch (TimeoutException e) {
                return false;
            }
        }
        return false;
    }

    /** Returns the number of calls since the last call of {@link #noticed}. */
    long calls() {
        return calls.get();
    }

    EndpointGroup<URI> stock() {
        return stock;
    }

    /** Returns what the clients have noticed since the previous call. */
    Noticed noticed() {
        return new Noticed(calls.getAndSet(0), failures.getAndSet(0), slow.getAndSet(0));
    }

    /**
     * What the clients noticed.
     *
     * @param slow number of calls that took longer than the time limit of one endpoint
     */
    record Noticed(long calls, long failed, long slow) {
        @Override
        public String toString() {
            return calls + " calls, " + failed + " failed, " + slow + " took longer than a second";
        }
    }

    @Override
    public void close() {
        try (stock) {
            clients.close();
        }
    }
}
