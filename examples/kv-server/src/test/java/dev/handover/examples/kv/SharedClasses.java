package dev.handover.examples.kv;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/**
 * The classes of the runnable jar as a JVM has them in memory (application class-data sharing), in a file beside the jar. A process that begins with them takes a third less processor time to
 * start, and tests start some hundred.
 */
final class SharedClasses {

    private SharedClasses() {}

    /** The JVM's option for them; they are written when they are asked for first, by a server that serves for a moment. */
    static synchronized String option(Path jar) throws IOException {
        Path file = jar.resolveSibling("kv-server.jsa");
        if (!Files.exists(file) || lastModified(file).compareTo(lastModified(jar)) < 0) {
            Files.deleteIfExists(file);
            write(jar, file);
        }
        return "-XX:SharedArchiveFile=" + file;
    }

    private static FileTime lastModified(Path file) throws IOException {
        return Files.getLastModifiedTime(file);
    }

    private static void write(Path jar, Path file) throws IOException {
        Path directory = Files.createTempDirectory(jar.getParent(), "shared-classes");
        Path log = directory.resolve("log");
        Program program = Program.of(Program.JAVA, "-XX:ArchiveClassesAtExit=" + file, "-XX:TieredStopAtLevel=1")
                .with("-jar", jar.toString(), "--id", "a", "--group", "kv")
                .with("--data", directory.resolve("a").toString())
                .with("--resp", "127.0.0.1:" + FreePort.next(), "--peer", "127.0.0.1:" + FreePort.next())
                .with("--voters", "self");
        try (Child server = program.errorsTo(log).start()) {
            KvCluster.awaitReady(server);
            server.terminate();
            server.awaitExit();
        }
        if (!Files.exists(file)) {
            throw new AssertionError("no " + file + ": " + Files.readString(log));
        }
    }
}
