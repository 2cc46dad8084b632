package dev.handover.election.zookeeper.internal;

import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.ProcessLock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper server for development in a process of its own, so that any instance of the application can be killed. In
 * one line of code:
 *
 * <pre>{@code
 * ZooKeeperConfigurationStore.connect(DevelopmentZooKeeper.start(Path.of("data/zookeeper")))
 * }</pre>
 *
 * <p>Or as a command, with the libraries of the application:
 *
 * <pre>{@code
 * java -cp 'target/lib/*' dev.handover.election.zookeeper.internal.DevelopmentZooKeeper data/zookeeper 2181
 * }</pre>
 *
 * <p>It has no access control, and listens only on 127.0.0.1 unless another host is given. In production, use an
 * ensemble.
 *
 * <p>The jar of a Spring Boot application with ha-spring can run it, too. Use a copy of the jar, because the server
 * hangs if its jar is rebuilt:
 *
 * <pre>{@code
 * java -cp orders.jar -Dloader.main=dev.handover.election.zookeeper.internal.DevelopmentZooKeeper
 *     org.springframework.boot.loader.launch.PropertiesLauncher data/zookeeper 2181
 * }</pre>
 *
 * @deprecated New applications need no ZooKeeper: {@code HaNode.builder(...).voters("self")} is enough for development.
 *     This class continues to work.
 */
@Deprecated
public final class DevelopmentZooKeeper {
    /** Third argument of the processes that {@link #start} starts. */
    static final String END_WHEN_IDLE = "end-when-idle";

    private static final String LOGGING = "logback.configurationFile";

    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 20;
    private static final String USAGE =
            """
            usage: DevelopmentZooKeeper [DIRECTORY [PORT]]
            Runs a ZooKeeper server for development until Ctrl-C.

              DIRECTORY   its data; default data/zookeeper
              PORT        on 127.0.0.1, or HOST:PORT; default 2181, 0 takes any free port
            """;

    private DevelopmentZooKeeper() {}

    /**
     * Returns the connect string of the server that uses a directory. Starts the server if none runs there, and waits
     * until it answers.
     *
     * <p>All processes of this host that name the same directory get the same server. It outlives the process that
     * started it, logs to {@code zookeeper.log} in the directory, and keeps its data and, if it is free, its port for
     * the next start. It ends with {@link #stop}, when its directory is deleted, or when no client has been connected
     * for ten minutes.
     *
     * @throws IOException if it does not serve within a minute, or the thread is interrupted; the message says why
     */
    public static String start(Path directory) throws IOException {
        DevelopmentFiles files = DevelopmentFiles.of(directory);
        Files.createDirectories(files.directory());
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        ProcessLock starting = startLock(files, deadline);
        try (starting) {
            Process process = files.isServed() ? null : DevelopmentProcess.start(files);
            String address = addressOf(files);
            while (address == null) {
                if (process != null && !process.isAlive()) {
                    throw new IOException("the ZooKeeper in " + files.directory() + " has ended with exit code "
                            + process.exitValue() + ": " + DevelopmentProcess.lastLines(files));
                }
                pause(deadline, "the ZooKeeper in " + files.directory() + " does not serve yet; see " + files.log());
                address = addressOf(files);
            }
            return address;
        }
    }

    private static ProcessLock startLock(DevelopmentFiles files, long deadline) throws IOException {
        while (true) {
            ProcessLock lock = files.tryStart();
            if (lock != null) {
                return lock;
            }
            pause(deadline, "another process is still starting the ZooKeeper in " + files.directory());
        }
    }

    /** Returns the address of the server; null unless it has announced itself and its process is alive. */
    private static @Nullable String addressOf(DevelopmentFiles files) throws IOException {
        DevelopmentFiles.Announcement last = files.announced();
        return last != null
                        && ProcessHandle.of(last.pid())
                                .filter(ProcessHandle::isAlive)
                                .isPresent()
                ? last.address()
                : null;
    }

    /**
     * Stops the server that uses a directory, and waits for its end. Does nothing if none runs there.
     *
     * @throws IOException if it has not ended after 20 s, or the thread is interrupted
     */
    public static void stop(Path directory) throws IOException {
        DevelopmentFiles files = DevelopmentFiles.of(directory);
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (files.isServed()) {
            files.withdraw();
            pause(deadline, "the ZooKeeper in " + files.directory() + " does not end; see " + files.log());
        }
    }

    /**
     * Stops the server that uses a directory when this JVM ends. For programs that start the instances of an
     * application and end with them.
     */
    public static void stopAtExit(Path directory) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            try {
                                stop(directory);
                            } catch (IOException e) {
                                System.err.println(e.getMessage());
                            }
                        },
                        "stop-development-zookeeper"));
    }

    private static void pause(long deadline, String failure) throws IOException {
        if (System.nanoTime() - deadline > 0) {
            throw new IOException(failure);
        }
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted: " + failure, e);
        }
    }

    /** Runs the server in this process; {@code --help} lists the arguments. */
    public static void main(String[] arguments) throws InterruptedException {
        if (List.of(arguments).equals(List.of("--help"))) {
            System.out.print(USAGE);
            return;
        }
        if (System.getProperty(LOGGING) == null) { // read when the first logger is created
            System.setProperty(LOGGING, "dev/handover/election/zookeeper/development-logback.xml");
        }
        try {
            server(arguments).run();
            System.exit(0); // also ends threads that the application's logging has started
        } catch (IllegalArgumentException e) {
            System.err.println("DevelopmentZooKeeper: " + e.getMessage());
            System.err.print(USAGE);
            System.exit(2);
        } catch (IOException | TimeoutException e) {
            System.err.println("DevelopmentZooKeeper: " + IoErrors.reason(e));
            System.exit(1);
        }
    }

    private static DevelopmentServer server(String[] arguments) {
        boolean endsWhenIdle = arguments.length == 3 && arguments[2].equals(END_WHEN_IDLE);
        if (arguments.length > (endsWhenIdle ? 3 : 2)) {
            throw new IllegalArgumentException("'" + arguments[2] + "' is too much");
        }
        String directory = arguments.length > 0 ? arguments[0] : "data/zookeeper";
        if (directory.startsWith("-")) {
            throw new IllegalArgumentException("unknown option '" + directory + "'");
        }
        return new DevelopmentServer(
                DevelopmentFiles.of(Path.of(directory)),
                address(arguments.length > 1 ? arguments[1] : "2181"),
                endsWhenIdle ? IDLE_TIMEOUT : NO_TIMEOUT);
    }

    static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        String port = text.substring(colon + 1);
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65535 || colon == 0) {
            throw new IllegalArgumentException("'" + text + "' is neither a port (0 to 65535) nor HOST:PORT");
        }
        return new InetSocketAddress(colon < 0 ? "127.0.0.1" : text.substring(0, colon), Integer.parseInt(port));
    }
}
