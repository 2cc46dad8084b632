package dev.handover.examples.plain;

import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs three instances of the service, each as a separate process. An instance that dies is started again. Ctrl-C or
 * SIGTERM ends them all.
 */
public final class Tickets {
    private static final String VOTERS = "a=127.0.0.1:7101,b=127.0.0.1:7102,c=127.0.0.1:7103";
    /** The instances admit only processes with this secret, unless the environment has one. */
    private static final String SECRET = UUID.randomUUID().toString();

    private Tickets() {}

    /**
     * Runs the example. The optional arguments are the directory for all files, and the instances with their addresses.
     */
    public static void main(String[] arguments) throws Exception {
        String directory = arguments.length > 0 ? arguments[0] : "tickets";
        String voters = arguments.length > 1 ? arguments[1] : VOTERS;
        ExecutorService keepers = Executors.newCachedThreadPool();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(keepers)));
        try {
            ExecutorCompletionService<String> kept = new ExecutorCompletionService<>(keepers);
            for (String voter : voters.split(",")) {
                String name = voter.substring(0, voter.indexOf('='));
                kept.submit(keep(name, voters, directory));
            }
            kept.take().get(); // throws if an instance cannot be started
        } finally {
            keepers.shutdownNow();
        }
    }

    /** Runs an instance until the thread is interrupted. */
    private static Callable<String> keep(String name, String voters, String directory) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        ProcessBuilder instance = new ProcessBuilder(
                        java, "-Xmx128m", "-cp", classes, Instance.class.getName(), name, voters, directory)
                .inheritIO();
        instance.environment().putIfAbsent("HANDOVER_SECRET", SECRET);
        return () -> {
            while (true) {
                Process process = instance.start();
                try {
                    System.out.println(name + " is process " + process.pid());
                    int code = process.waitFor();
                    System.out.println(name + " has died (" + code + ") and is started again in a second");
                    TimeUnit.SECONDS.sleep(1);
                } catch (InterruptedException e) {
                    return name;
                } finally {
                    process.destroyForcibly().onExit().join();
                }
            }
        };
    }

    private static void end(ExecutorService keepers) {
        keepers.shutdownNow();
        try {
            keepers.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
