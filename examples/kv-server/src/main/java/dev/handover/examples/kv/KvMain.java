package dev.handover.examples.kv;

import dev.handover.archive.RestoreRefusedException;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * The command line. SIGTERM and SIGINT close everything in an orderly way, and the process ends with 0. It ends with 3
 * if a replica has stopped itself or a thread has died, so that a supervisor notices it. A replica stops itself if its
 * disk fails, if its log is damaged, or if it does not belong to its group. The reason is on stderr.
 */
public final class KvMain {
    private static final Logger LOG = Loggers.of(KvMain.class);
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_OPTIONS = 2;
    private static final int FAULTED = 3;
    private static final long CLOSE_SECONDS = 8;
    private static final long LAST_ANSWERS_MILLIS = 500;

    private KvMain() {}

    /** Runs the server until the process is stopped. */
    public static void main(String[] arguments) {
        run(arguments, KvServer.Beside.NOTHING);
    }

    /** Runs the server with additional groups on its node. */
    static void run(String[] arguments, KvServer.Beside beside) {
        List<String> words = List.of(arguments);
        if (words.contains("--help")) {
            System.out.println(Options.HELP);
            return;
        }
        Options options;
        try {
            options = Options.parse(words);
        } catch (IllegalArgumentException e) {
            System.err.println("kv-server: " + e.getMessage());
            System.err.println(Options.USAGE);
            System.exit(WRONG_OPTIONS);
            return;
        }
        if (options.rehearse()) {
            System.exit(rehearse(options));
            return;
        }
        Thread.setDefaultUncaughtExceptionHandler(KvMain::threadDied);
        AtomicInteger exitCode = new AtomicInteger(OK);
        CountDownLatch stopped = new CountDownLatch(1);
        KvServer server = new KvServer(options, beside);
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server, exitCode), "stop"));
            server.start();
            server.fault().thenAccept(reason -> {
                LOG.error(
                        "{}/{} has stopped itself and ends with {}: {}",
                        options.group(),
                        options.id(),
                        FAULTED,
                        reason);
                exitCode.set(FAULTED);
                stopped.countDown();
            });
            Thread ready = new Thread(() -> sayReady(server), "ready");
            ready.setDaemon(true);
            ready.start();
            stopped.await();
            Thread.sleep(LAST_ANSWERS_MILLIS); // time for the answers that tell clients that nothing was executed
        } catch (IOException | UncheckedIOException e) {
            LOG.error("{}/{} cannot start: {}", options.group(), options.id(), IoErrors.reason(e));
            exitCode.set(FAILED);
        } catch (Exception e) {
            LOG.error("{}/{} cannot start", options.group(), options.id(), e);
            exitCode.set(FAILED);
        }
        System.exit(exitCode.get());
    }

    private static int rehearse(Options options) {
        try {
            System.out.println(KvRehearsal.run(options));
            return OK;
        } catch (IOException | RestoreRefusedException e) {
            LOG.error(
                    "Group {} cannot be restored from its archive: {}",
                    options.group(),
                    e instanceof IOException ? IoErrors.reason(e) : e.getMessage());
            return FAILED;
        }
    }

    /**
     * Ends the process. Without one of its threads, it is unknown which parts still work, so another node should take
     * over.
     */
    private static void threadDied(Thread thread, Throwable thrown) {
        try {
            LOG.error("Thread {} has died, and the process with it", thread.getName(), thrown);
        } finally {
            Runtime.getRuntime().halt(FAULTED);
        }
    }

    private static void sayReady(KvServer server) {
        try {
            server.awaitServing();
            System.out.println(server.ready());
            System.out.flush();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Closes the server and halts the JVM, because the JVM itself would end with 143 after a SIGTERM. An orderly stop
     * ends with 0.
     */
    private static void stop(KvServer server, AtomicInteger exitCode) {
        Thread closer = new Thread(server::close, "close");
        closer.setDaemon(true);
        closer.start();
        int code = exitCode.get();
        try {
            closer.join(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
            if (closer.isAlive()) {
                LOG.error("Not closed within {} s: stops as it is", CLOSE_SECONDS);
                code = code == OK ? FAILED : code;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            code = FAILED;
        }
        System.out.flush();
        System.err.flush();
        Runtime.getRuntime().halt(code);
    }
}
