package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContextManager;

/** The example of docs/guides/spring.md for WebFlux, on a server with one event loop. */
@Timeout(120)
@Tag(Tier.EXTENDED)
class WebFluxPageIT {
    private static final String SURROUNDINGS =
            """
            package fluxpage;

            import dev.handover.replication.typed.Codec;
            import dev.handover.shared.*;
            import dev.handover.spring.*;
            import java.util.concurrent.atomic.AtomicInteger;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
            import org.springframework.boot.test.context.SpringBootTest;
            import org.springframework.context.annotation.Bean;
            import org.springframework.web.bind.annotation.*;
            import org.springframework.web.server.WebFilter;
            import reactor.core.publisher.Mono;
            import reactor.netty.resources.LoopResources;

            @SpringBootApplication
            class Application {
                @Bean
                LoopResources loop() {
                    return LoopResources.create("only-loop", 1, true);
                }

                @Bean
                NettyReactiveWebServerFactory server(LoopResources loop) {
                    NettyReactiveWebServerFactory factory = new NettyReactiveWebServerFactory();
                    factory.addServerCustomizers(server -> server.runOn(loop));
                    return factory;
                }

                @Bean
                AtomicInteger arrived() {
                    return new AtomicInteger();
                }

                @Bean
                WebFilter counting(AtomicInteger arrived) {
                    return (exchange, chain) -> {
                        arrived.incrementAndGet();
                        return chain.filter(exchange);
                    };
                }
            }

            @SpringBootTest(
                    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
                    properties = {
                        "spring.main.web-application-type=reactive",
                        "server.address=127.0.0.1",
                        "handover.voters=self",
                        "handover.command-timeout=60s",
                        "handover.failure-timeout=60s"
                    })
            @HandoverTest(peers = 1)
            class ApplicationTest {}

            """;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void shouldTakeRequestsWhileEarlierOnesWaitForTheGroup(@TempDir Path directory) throws Exception {
        Path classes = PageSource.compile(
                directory, "Application.java", SURROUNDINGS + PageSource.block("java", "@RestController\nclass Likes"));
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, before)) {
            Thread.currentThread().setContextClassLoader(loader);
            try (var context = (ConfigurableApplicationContext)
                    new TestContextManager(loader.loadClass("fluxpage.ApplicationTest"))
                            .getTestContext()
                            .getApplicationContext()) {
                likeWhileTheLeaderIsPaused(context);
            }
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private void likeWhileTheLeaderIsPaused(ConfigurableApplicationContext context) throws Exception {
        HandoverCluster cluster = context.getBean(HandoverCluster.class);
        Number arrived = context.getBean("arrived", Number.class);
        String port = context.getEnvironment().getProperty("local.server.port");
        HttpRequest like = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/likes/tea"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        cluster.transfer("shared", "peer-1");
        cluster.pause("peer-1");

        List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            answers.add(client.sendAsync(like, HttpResponse.BodyHandlers.ofString()));
        }
        Await.until("the one event loop has taken all requests", () -> arrived.intValue() == 20);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        cluster.resume("peer-1");

        List<Integer> counts = new ArrayList<>();
        for (CompletableFuture<HttpResponse<String>> answer : answers) {
            counts.add(Integer.valueOf(Await.get(answer).body()));
        }
        assertThat(counts).doesNotHaveDuplicates().allMatch(count -> count >= 1 && count <= 20);
    }
}
