package dev.handover.examples.archive;

import dev.handover.examples.kv.RawClient;
import dev.handover.harness.Child;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A client of a {@link Site}, in a process there. It writes the time into a key again and again, or only reads it.
 * It says {@code found MILLIS}: what was in it at first, {@code acknowledged MILLIS}, and {@code archived MILLIS}:
 * up to where everything can be restored according to the metrics.
 */
final class SiteClient {
    /** An argument. */
    static final String READ_ONLY = "read-only";

    private static final Pattern AGE = Pattern.compile("(?m)^handover_archive_age_seconds\\{.*} ([0-9.E-]+)$");
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LIFE_NANOS = TimeUnit.MINUTES.toNanos(5); // in case the test does not end it

    /** When it was acknowledged, and what. */
    private static final NavigableMap<Long, Long> ACKNOWLEDGED = new ConcurrentSkipListMap<>();

    private SiteClient() {}

    public static void main(String[] arguments) {
        Child.endWithParent();
        System.out.println("ready");
        Thread watcher = new Thread(SiteClient::watch, "watcher");
        watcher.setDaemon(true);
        watcher.start();
        long end = System.nanoTime() + LIFE_NANOS;
        for (int next = 0; System.nanoTime() - end < 0; next++) {
            String[] address =
                    addresses(Site.RESP).get(next % Site.NODES.size()).split(":", 2);
            try (RawClient client =
                    new RawClient(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 2_000)) {
                if (List.of(arguments).contains(READ_ONLY)) {
                    read(client);
                } else {
                    write(client);
                }
            } catch (IOException e) {
                LockSupport.parkNanos(PAUSE_NANOS); // it is not there yet, or not any more
            }
        }
    }

    /** Until the connection breaks. */
    private static void read(RawClient client) throws IOException {
        while (true) {
            String found = client.call("GET", "time").replace("\"", "");
            if (!found.matches("[0-9]+")) {
                throw new IOException(found);
            }
            ACKNOWLEDGED.put(System.currentTimeMillis(), Long.parseLong(found));
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Until the connection breaks or the server refuses. */
    private static void write(RawClient client) throws IOException {
        String found = client.call("GET", "time").replace("\"", "");
        if (ACKNOWLEDGED.isEmpty() && found.matches("[0-9]+")) {
            System.out.println("found " + found);
        }
        while (true) {
            long time = System.currentTimeMillis();
            String reply = client.call("SET", "time", Long.toString(time));
            if (!reply.equals("+OK")) {
                throw new IOException(reply);
            }
            ACKNOWLEDGED.put(System.currentTimeMillis(), time);
            System.out.println("acknowledged " + time);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static void watch() {
        HttpClient http =
                HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
        while (true) {
            for (String ops : addresses(Site.OPS)) {
                long now = System.currentTimeMillis();
                try {
                    HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + ops + "/metrics"))
                            .timeout(Duration.ofSeconds(2))
                            .build();
                    show(
                            http.send(request, HttpResponse.BodyHandlers.ofString())
                                    .body(),
                            now);
                } catch (IOException e) {
                    continue; // it is not there yet, or not any more
                } catch (InterruptedException e) {
                    return;
                }
            }
            LockSupport.parkNanos(20 * PAUSE_NANOS);
        }
    }

    private static void show(String metrics, long nowMillis) {
        Matcher age = AGE.matcher(metrics);
        if (age.find()) {
            long complete = nowMillis - Math.round(1000 * Double.parseDouble(age.group(1)));
            var last = ACKNOWLEDGED.lowerEntry(complete);
            if (last != null) {
                System.out.println("archived " + last.getValue());
            }
        }
    }

    /** Returns the address of each node with this port. */
    private static List<String> addresses(int port) {
        return Stream.of(System.getProperty(Site.HOSTS).split(",", -1))
                .map(host -> host + ":" + port)
                .toList();
    }
}
