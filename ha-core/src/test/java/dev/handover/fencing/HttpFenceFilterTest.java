package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.Context;
import org.apache.catalina.Wrapper;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.descriptor.web.FilterDef;
import org.apache.tomcat.util.descriptor.web.FilterMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** In Tomcat. */
@Timeout(60)
class HttpFenceFilterTest {
    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private final AtomicInteger shipped = new AtomicInteger();
    private final Tomcat tomcat = new Tomcat();

    private final CountDownLatch slowOnes = new CountDownLatch(1);
    private final CompletableFuture<AsyncContext> asynchronous = new CompletableFuture<>();

    /** What is protected. */
    private final class Ship extends HttpServlet {
        private static final long serialVersionUID = 1;

        @Override
        protected void doPost(HttpServletRequest request, HttpServletResponse response) {
            shipped.incrementAndGet();
            if ("slow".equals(request.getQueryString())) {
                try {
                    slowOnes.await(30, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            } else if ("async".equals(request.getQueryString())) {
                asynchronous.complete(request.startAsync());
            }
        }
    }

    private void start(FencingGuard newGuard) throws Exception {
        tomcat.setBaseDir(directory.toString());
        tomcat.setHostname("127.0.0.1");
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        Context context = tomcat.addContext("", directory.toString());
        Wrapper ship = Tomcat.addServlet(context, "ship", new Ship());
        ship.addMapping("/ship");
        ship.setAsyncSupported(true);
        FilterDef definition = new FilterDef();
        definition.setFilterName("fence");
        definition.setAsyncSupported("true");
        definition.setFilter(new HttpFenceFilter(newGuard));
        context.addFilterDef(definition);
        FilterMap map = new FilterMap();
        map.setFilterName("fence");
        map.addURLPattern("/*");
        context.addFilterMap(map);
        tomcat.start();
    }

    @AfterEach
    void stop() throws Exception {
        tomcat.stop();
        tomcat.destroy();
    }

    private HttpRequest request(String query, String... epochs) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/ship" + query))
                .timeout(Duration.ofSeconds(40))
                .POST(HttpRequest.BodyPublishers.noBody());
        for (String epoch : epochs) {
            request.header("handover-epoch", epoch);
        }
        return request.build();
    }

    /** The status, and whether the request went on. */
    private String ask(String... epochs) throws Exception {
        int before = shipped.get();
        HttpResponse<String> response = client.send(request("", epochs), HttpResponse.BodyHandlers.ofString());
        assertThat(response.body().isEmpty()).isEqualTo(response.statusCode() == 200);
        return response.statusCode() + (shipped.get() == before ? " refused" : " went on");
    }

    private CompletableFuture<Integer> begin(String query, String epoch) {
        return client.sendAsync(request(query, epoch), HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::statusCode);
    }

    @Test
    void shouldLetTheNewestLeaderIn() throws Exception {
        start(new InMemoryFence("shelf", Duration.ofSeconds(1)));
        assertThat(ask("7")).isEqualTo("200 went on");
        assertThat(ask("6")).isEqualTo("412 refused");
        assertThat(ask("7")).isEqualTo("200 went on");
        assertThat(ask("8")).isEqualTo("200 went on");
        assertThat(ask("7")).isEqualTo("412 refused");
        assertThat(ask()).isEqualTo("428 refused");
        assertThat(ask("x")).isEqualTo("400 refused");
        assertThat(ask("8", "9")).as("which one is meant?").isEqualTo("400 refused");
        assertThat(ask("8")).isEqualTo("200 went on");
    }

    @Test
    void shouldLetNothingThroughWhileTheGuardFails() throws Exception {
        start(new FencingGuard() {
            @Override
            public void admit(long epoch) {
                throw new IllegalStateException("the database is down");
            }

            @Override
            public long highest() {
                return 0;
            }
        });
        assertThat(ask("7")).isEqualTo("503 refused");
    }

    @Test
    void shouldLetANewLeaderInWhenTheRequestsOfTheOldOneHaveEnded() throws Exception {
        InMemoryFence fence = new InMemoryFence("shelf", Duration.ofSeconds(30));
        start(fence);
        CompletableFuture<Integer> slow = begin("?slow", "7");
        CompletableFuture<Integer> async = begin("?async", "7");
        AsyncContext context = asynchronous.get(20, TimeUnit.SECONDS);
        Await.until("two requests are shipped", () -> shipped.get() == 2);
        CompletableFuture<Integer> newer = begin("", "8");
        Await.until("the fence has seen epoch 8", () -> fence.highest() == 8);
        assertThat(ask("7")).isEqualTo("412 refused");
        slowOnes.countDown();
        assertThat(slow.get(20, TimeUnit.SECONDS)).isEqualTo(200);
        assertThat(newer).as("the asynchronous one has not ended").isNotDone();
        assertThat(shipped).hasValue(2);
        context.complete();
        assertThat(async.get(20, TimeUnit.SECONDS)).isEqualTo(200);
        assertThat(newer.get(20, TimeUnit.SECONDS)).isEqualTo(200);
        assertThat(shipped).hasValue(3);
    }

    @Test
    void shouldRefuseANewLeaderWhileTheOldOneDoesNotEnd() throws Exception {
        start(new InMemoryFence("shelf", Duration.ofMillis(50)));
        CompletableFuture<Integer> slow = begin("?slow", "7");
        Await.until("one request is shipped", () -> shipped.get() == 1);
        assertThat(ask("8")).isEqualTo("503 refused");
        slowOnes.countDown();
        assertThat(slow.get(20, TimeUnit.SECONDS)).isEqualTo(200);
        assertThat(ask("8")).isEqualTo("200 went on");
    }
}
