package dev.handover.examples.orders;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Does what haproxy.cfg says, for a machine without HAProxy: it sends requests to instances that pass the traffic check. */
final class Balancer implements AutoCloseable {
    private final Set<Integer> healthy = ConcurrentHashMap.newKeySet();
    private final AtomicInteger turn = new AtomicInteger();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(12);
    private final HttpServer front;

    Balancer(int port, List<Integer> instances) throws IOException {
        front = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        front.createContext("/", this::forward);
        front.setExecutor(threads);
        front.start();
        for (int instance : instances) {
            var unused = threads.scheduleWithFixedDelay(() -> check(instance), 0, 200, TimeUnit.MILLISECONDS);
        }
    }

    private void check(int instance) {
        if (takesTraffic(instance)) {
            healthy.add(instance);
        } else {
            healthy.remove(instance);
        }
    }

    private static boolean takesTraffic(int instance) {
        try {
            HttpURLConnection check = open(instance, "/actuator/health/traffic");
            int status = check.getResponseCode();
            check.disconnect();
            return status == 200;
        } catch (IOException notRunning) {
            return false;
        }
    }

    private void forward(HttpExchange request) throws IOException {
        List<Integer> instances = new ArrayList<>(healthy);
        Collections.rotate(instances, turn.incrementAndGet());
        try (request) {
            for (int instance : instances) {
                HttpURLConnection call = open(instance, request.getRequestURI().toString());
                if (request.getRequestMethod().equals("POST")) {
                    call.setDoOutput(true);
                    call.setFixedLengthStreamingMode(0); // otherwise, the JDK can send it twice
                }
                try {
                    call.connect();
                } catch (ConnectException nothingWasSent) {
                    continue;
                }
                int status = call.getResponseCode();
                if (call.getContentType() != null) { // a browser needs it for the operations page
                    request.getResponseHeaders().set("Content-Type", call.getContentType());
                }
                request.sendResponseHeaders(status, 0);
                try (InputStream body = status < 400 ? call.getInputStream() : call.getErrorStream()) {
                    if (body != null) {
                        copy(body, request.getResponseBody());
                    }
                }
                return;
            }
            request.sendResponseHeaders(503, -1);
        }
    }

    /** Flushes each piece, because the operations page gets its updates as an endless response. */
    private static void copy(InputStream from, OutputStream to) throws IOException {
        byte[] piece = new byte[8192];
        for (int length = from.read(piece); length >= 0; length = from.read(piece)) {
            to.write(piece, 0, length);
            to.flush();
        }
    }

    /** Each request gets its own connection, so that none meets one that a stopping instance closes. */
    private static HttpURLConnection open(int instance, String path) throws IOException {
        HttpURLConnection call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + instance + path).toURL().openConnection();
        call.setRequestProperty("Connection", "close");
        call.setRequestProperty("Accept", "*/*");
        call.setConnectTimeout((int) Company.LONG.toMillis());
        call.setReadTimeout((int) Company.LONG.toMillis());
        return call;
    }

    @Override
    public void close() {
        front.stop(0);
        threads.shutdownNow();
    }
}
