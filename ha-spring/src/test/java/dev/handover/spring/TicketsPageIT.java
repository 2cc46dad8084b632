package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Spring application of docs/guides/state-machines.md, with its tests and its second release. */
@Timeout(400)
@Tag(Tier.EXTENDED)
class TicketsPageIT {
    private static final String PAGE = "guides/state-machines.md";
    private static final String TESTS =
            """
            public class Application {
                public static void main(String[] arguments) {
                    new TicketsTest().shouldBeDeterministic();
                    new TicketsUpgradeTest().shouldAgreeWithVersion1();
                }
            }
            """;

    @TempDir
    Path directory;

    @Test
    void shouldKeepTheSalesThroughAKillAndARelease() throws Exception {
        Path old = application(firstVersion());
        Path next = application(secondVersion());
        try (PageInstances instances = new PageInstances(directory, "tickets")) {
            Child first = instances.start(PageSource.application(old), 8081);
            Child second = instances.start(PageSource.application(old), 8082);
            instances.type(block("SELL/2\n"));
            first.kill();
            instances.type(block("8082/tickets/SELL/20"));

            instances.start(PageSource.application(next), 8081);
            instances.type("$ curl -X POST -o /dev/null -w '%{http_code}' 127.0.0.1:8081/tickets/LIMIT/10\n422");
            second.terminate();
            second.awaitExit();
            instances.type(block("LIMIT/10"));
        }
    }

    @Test
    void shouldPassTheChecksOnlyIfACommandSwitchesTheLimitOn() throws IOException {
        checks(secondVersion()).succeed();

        Program.Result careless = checks(firstVersion().replace("count() < 1", "count() < 1 || request.count() > 10"))
                .run();

        assertThat(careless.output()).contains("AssertionError", "count=500");
    }

    private static String block(String words) throws IOException {
        return ProjectFiles.block(PAGE, words);
    }

    private static String firstVersion() throws IOException {
        return block("{ SELL }");
    }

    private static String secondVersion() throws IOException {
        return firstVersion().split("\n\n", 2)[0] + block("{ SELL, LIMIT }");
    }

    private Program checks(String tickets) throws IOException {
        String copy = firstVersion().replace("Tickets", "TicketsV1").replaceAll("(?m)^@.*", "");
        return PageSource.application(
                compile(tickets, copy, block("class TicketsTest"), block("class TicketsUpgradeTest"), TESTS));
    }

    private Path application(String tickets) throws IOException {
        Path built = compile(tickets, block("class TicketOffice"), PageInstances.APPLICATION);
        Files.writeString(built.resolve("classes/application.properties"), block("handover.store"));
        return built;
    }

    private Path compile(String... sources) throws IOException {
        Path built = Files.createTempDirectory(directory, "build");
        for (String source : sources) {
            PageSource.compile(built, "Application.java", "package page;\n" + source);
        }
        return built;
    }
}
