package dev.handover.examples.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.handover.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ExampleHarnessTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void shouldChooseDifferentPortsBelowThoseOfOutgoingConnections() {
        List<Integer> ports = new ArrayList<>(Ports.choose(3));
        ports.addAll(Ports.choose(3));
        assertThat(ports).doesNotHaveDuplicates().hasSize(6).allMatch(port -> port >= 12_000 && port < 20_000);
    }

    @Test
    void shouldReportAFailedClientOnce() throws InterruptedException {
        CountDownLatch failing = new CountDownLatch(1);
        Clients clients = new Clients(1, (client, number) -> {
            if (number == 2) {
                failing.countDown();
                throw new IllegalArgumentException("third request");
            }
        });
        failing.await();
        assertThatThrownBy(clients::close).hasRootCauseMessage("third request");
        clients.close();
    }

    @Test
    void shouldDeleteATreeIfItExists(@TempDir Path directory) throws IOException {
        Files.createFile(Files.createDirectories(directory.resolve("run/a")).resolve("log"));
        FileTrees.delete(directory.resolve("run"));
        FileTrees.delete(directory.resolve("run"));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldTreatAnErrorStatusAsAFailure() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(Ports.HOST, 0), 1);
        server.createContext("/orders", exchange -> {
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        server.start();
        try {
            int port = server.getAddress().getPort();
            assertThatThrownBy(() -> new LocalHttp(TIMEOUT).ask("POST", port, "/orders"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("/orders was answered with 503");
        } finally {
            server.stop(0);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldTellAnswersFromSilenceAndFromTheEndOfAProcess(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        try (RunningJvm echo = Jvm.instance("a", Echo.class)
                .arguments(List.of("two words"))
                .answers(line -> line.startsWith("@"))
                .errorsTo(log)
                .start()) {
            assertThatThrownBy(() -> echo.answer(Duration.ZERO)).hasMessageContaining("no answer within");
            echo.send("noise");
            echo.send("@ 1");
            assertThat(echo.answer(TIMEOUT)).isEqualTo("@ 1");
            echo.kill();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> echo.answer(TIMEOUT))
                        .hasMessage("instance a: the process has ended; see " + log);
            }
        }
        assertThat(log).content().contains("two words");
    }

    static final class Echo {
        public static void main(String[] arguments) {
            System.err.println(arguments[0]);
            Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
            while (input.hasNextLine()) {
                System.out.println(input.nextLine());
            }
        }
    }
}
