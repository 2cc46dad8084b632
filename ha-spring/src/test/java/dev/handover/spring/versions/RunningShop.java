package dev.handover.spring.versions;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** A process of the application {@code versions/Shop.java}. */
final class RunningShop implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(180);

    final Child process;

    private final int port = FreePort.next();
    private final HttpClient client;

    /** @param client keeps the cookies of one user */
    RunningShop(Program shop, String database, HttpClient client) {
        this.client = client;
        process = shop.with(
                        "--spring.application.name=shop",
                        "--spring.datasource.url=" + database,
                        "--handover.store=database",
                        "--logging.level.dev.handover.spring.internal.lifecycle.HandoverLifecycle=DEBUG",
                        "--handover.cache.enabled=true",
                        "--handover.transport.host=127.0.0.1",
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--management.endpoints.web.exposure.include=health,handover,metrics",
                        "--management.endpoint.handover.access=unrestricted",
                        "--management.endpoint.health.show-details=always",
                        "--management.endpoint.health.probes.enabled=true",
                        "--management.endpoint.health.probes.add-additional-paths=true")
                .limit(START)
                .start();
    }

    /** Waits until a path is answered with 200. */
    void await(String path) {
        process.awaitLine("Started Shop");
        Await.until(START, () -> path + " is UP: " + process, () -> get(path).startsWith("200"));
    }

    /** Returns the status, a space and the body. */
    String get(String path) throws IOException, InterruptedException {
        return send(request(path));
    }

    String post(String path, String json, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = request(path).header("Content-Type", "application/json");
        return send((headers.length == 0 ? request : request.headers(headers))
                .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Await.LIMIT);
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }

    @Override
    public void close() {
        process.close();
    }
}
