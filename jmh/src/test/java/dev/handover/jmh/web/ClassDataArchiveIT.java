package dev.handover.jmh.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for a class-data archive with the shop. */
@Tag(Tier.LONG)
class ClassDataArchiveIT {
    private final int port = FreePort.next();

    @TempDir
    Path directory;

    @Test
    void shouldCreateTheArchiveWithoutADatabaseAndServeWithIt(@TempDir Path data) throws IOException {
        List<String> commands = ProjectFiles.section("operations/performance.md", "Start")
                .lines()
                .filter(line -> line.startsWith("java "))
                .toList();
        assertThat(commands).hasSize(3);
        Files.copy(ProjectFiles.ROOT.resolve("jmh/shop/target/shop-app.jar"), directory.resolve("orders.jar"));
        String nowhere = "jdbc:postgresql://127.0.0.1:" + FreePort.next() + "/postgres";

        program(commands.get(0), nowhere).succeed();
        program(commands.get(1), nowhere).succeed();

        try (PostgresServer database = new PostgresServer(data);
                Child shop = program(commands.get(2), database.url())
                        .env("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=classes.log")
                        .start()) {
            shop.awaitLine("Started Shop");
            try (Customer customer = new Customer(List.of(port), 0)) {
                customer.request();
            }
        }
        assertThat(Files.readAllLines(directory.resolve("classes.log")))
                .filteredOn(line -> line.contains(".HaNode source") || line.contains(".NettyTransport source"))
                .hasSize(2)
                .allMatch(line -> line.contains("shared objects file"));
    }

    private Program program(String command, String database) {
        return Program.bash(command)
                .in(directory)
                .firstInPath(Path.of(Program.JAVA).getParent())
                .env("SPRING_PROFILES_ACTIVE", "handover")
                .env("SPRING_DATASOURCE_URL", database)
                .env("SERVER_PORT", String.valueOf(port))
                .env("HANDOVER_TEMPORARYDIRECTORY", directory.toString())
                .limit(Duration.ofMinutes(4));
    }
}
