package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Spring client of docs/guides/guards.md, with the commands and the output that stand there. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class GuardsPageIT {
    private static final String PAGE = "guides/guards.md";
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final String APPLICATION =
            """
            package page;

            @org.springframework.boot.autoconfigure.SpringBootApplication
            public class Application {
                public static void main(String[] arguments) {
                    org.springframework.boot.SpringApplication.run(Application.class, arguments);
                    System.out.println("the application runs");
                }
            }
            """;

    private final int port = FreePort.next();

    @Test
    void shouldPassAStreamAndFallBackWhileThePartnerHangs(@TempDir Path directory) throws IOException {
        PageSource.compile(directory, "Application.java", APPLICATION);
        PageSource.compile(
                directory,
                "Prices.java",
                "package page;\n" + PageSource.block(PAGE, "java", "import dev.handover.spring"));
        try (Child shop = PageSource.application(directory)
                .with(
                        "--spring.main.web-application-type=reactive",
                        "--server.address=127.0.0.1",
                        "--server.port=" + port)
                .with("--logging.level.dev.handover.guard=info") // the tests' own settings hide it
                .limit(LIMIT)
                .start()) {
            shop.awaitLine("the application runs");
            awaitPrice(); // the first call of a cold process can exceed the limit on a busy machine
            assertThat(type(PageSource.block(PAGE, "sh", "curl -s 127")))
                    .isEqualToIgnoringNewLines(PageSource.block(PAGE, "text", "price"));

            String toggleAndAsk = PageSource.block(PAGE, "sh", "curl -s -X POST");
            assertThat(type(toggleAndAsk).lines().distinct())
                    .containsExactly(
                            PageSource.block(PAGE, "text", "list price").strip().split("\n\\.{3}\n"));
            shop.awaitLine("the circuit breaker is open");
            assertThat(type("curl -si 127.0.0.1:8080/offers")).startsWith("HTTP/1.1 504");

            type(toggleAndAsk);
            awaitPrice();
        }
    }

    private void awaitPrice() {
        Await.until("the partner's price", LIMIT, () -> type("curl -s 127.0.0.1:8080/price")
                .startsWith("price 4.50"));
    }

    private String type(String commands) {
        return Program.bash(commands.replace("8080", String.valueOf(port)))
                .limit(LIMIT)
                .succeed();
    }
}
