package dev.handover.examples.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Sends HTTP requests without a body to ports on loopback. Any thread may use it. */
public final class LocalHttp {
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();
    private final Duration timeout;

    /** Creates a client with this time-out for each request. */
    public LocalHttp(Duration timeout) {
        this.timeout = timeout;
    }

    /** Returns the body of the response, and throws an {@link IOException} unless its status is 200. */
    public String ask(String method, int port, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + Ports.HOST + ":" + port + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(timeout)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(
                    method + " " + uri + " was answered with " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }
}
