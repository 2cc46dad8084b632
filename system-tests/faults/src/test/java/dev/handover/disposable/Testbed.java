package dev.handover.disposable;

import dev.handover.harness.Network;
import dev.handover.harness.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Gives a class of tests a PostgreSQL and an {@link Image}, and each test a database and a directory for logs. */
abstract class Testbed {
    @TempDir
    static Path serverDirectory;

    /** Null on the loopback interface. */
    static Network network;

    static PostgresServer postgres;
    static Image image;
    private static int databases;

    @TempDir
    Path directory;

    final String database = "orders" + databases++;

    /** A directory in {@code target/disposable}, which outlasts the test. */
    Path logs;

    static void startOnLoopback() throws IOException {
        startAt("127.0.0.1");
    }

    /** Builds a network of these hosts, with the server at its bridge. Needs root. */
    static void startWithHosts(List<String> hosts) throws IOException {
        network = Network.reachable(hosts);
        startAt(network.bridgeAddress());
    }

    private static void startAt(String address) throws IOException {
        postgres = PostgresServer.durable(serverDirectory, address);
        image = new Image(serverDirectory);
    }

    @AfterAll
    @SuppressWarnings("try") // closes those that were started
    static void stopServer() {
        try (Network hosts = network;
                PostgresServer server = postgres) {
            network = null;
            postgres = null;
        }
    }

    @BeforeEach
    void createDatabase(TestInfo test) throws IOException {
        Path parent = Files.createDirectories(Path.of("target", "disposable"));
        logs = Files.createTempDirectory(
                parent, test.getTestMethod().orElseThrow().getName() + "-");
        postgres.start(); // a test that has failed may have left it stopped
        postgres.execute("CREATE DATABASE " + database);
    }

    static void figure(String format, Object... values) {
        System.out.println("FIGURE " + String.format(Locale.ROOT, format, values));
    }
}
