package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;

/** Processes of {@link JobApplication} on one PostgreSQL, with the libraries of a release or with those of today. */
final class MixedFleet implements AutoCloseable {
    static final String TODAY = System.getProperty("java.class.path");

    private final Path released;
    private final Path directory;
    private final PostgresServer server;
    private final List<Child> started = new ArrayList<>();

    MixedFleet(Release release, Path directory, Path serverDirectory) throws IOException {
        released = release.jar();
        this.directory = directory;
        server = new PostgresServer(serverDirectory);
    }

    /** Returns the class path of the tests, with the libraries of a release in place of those of today. */
    static String classPath(Path released) throws IOException {
        List<String> classPath = new ArrayList<>();
        classPath.add(released.toString());
        for (String entry : TODAY.split(File.pathSeparator)) {
            if (!isLibraryOfToday(Path.of(entry))) {
                classPath.add(entry);
            }
        }
        return String.join(File.pathSeparator, classPath);
    }

    Child startReleased(String... settings) throws IOException {
        Child instance = start(classPath(released), settings);
        assertThat(ask(instance, "library")).contains(released.getFileName().toString());
        return instance;
    }

    Child startToday(String... settings) {
        Child instance = start(TODAY, settings);
        assertThat(ask(instance, "library"))
                .doesNotContain(released.getFileName().toString());
        return instance;
    }

    private static boolean isLibraryOfToday(Path entry) throws IOException {
        if (!Files.isRegularFile(entry)) {
            return !entry.endsWith("test-classes");
        }
        try (ZipFile jar = new ZipFile(entry.toFile())) {
            return jar.getEntry("dev/handover/") != null && !entry.toString().endsWith("-tests.jar");
        }
    }

    private Child start(String classPath, String... settings) {
        Child instance = Program.java("-cp", classPath, JobApplication.class.getName())
                .with("--spring.application.name=shop", "--handover.store=database", "--database=" + server.url())
                .with("--handover.transport.host=127.0.0.1", "--handover.transport.port=0")
                .with("--handover.temporary-directory=" + directory)
                .with("--handover.failure-timeout=4s", "--handover.command-timeout=30s") // also on a busy machine
                .with(settings)
                .limit(Duration.ofMinutes(2))
                .start();
        started.add(instance);
        return instance;
    }

    static String ask(Child instance, String command) {
        instance.writeLine(command);
        return instance.nextLine("an answer to " + command, line -> line.startsWith("answer "))
                .substring("answer ".length());
    }

    static void stop(Child instance) {
        instance.terminate();
        instance.awaitExit();
    }

    /** Returns the output of all instances, including those that have ended. */
    List<String> lines() {
        return started.stream().flatMap(instance -> instance.lines().stream()).toList();
    }

    @Override
    public void close() {
        started.forEach(Child::close);
        server.close();
        lines().forEach(System.out::println);
    }
}
