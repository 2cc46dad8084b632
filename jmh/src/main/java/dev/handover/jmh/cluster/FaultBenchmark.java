package dev.handover.jmh.cluster;

import dev.handover.jmh.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Measures what writers notice of a replica that is killed, paused, cut off or slow. */
public final class FaultBenchmark {
    /** The command of the jar that this class handles. */
    public static final String COMMAND = "faults";

    /** The first argument of a child process. */
    static final String REPLICA = "replica";

    private FaultBenchmark() {}

    /** Runs the benchmark with the options that {@code --help} lists. Fails if a write is lost or applied twice. */
    public static void main(String[] arguments) throws Exception {
        List<String> words = List.of(arguments);
        if (words.contains("--help")) {
            System.out.print(FaultOptions.USAGE);
        } else if (!words.isEmpty() && words.get(0).equals(REPLICA)) {
            replica(words);
        } else {
            run(FaultOptions.parse(words));
        }
    }

    /** Ends the process, which the threads of the replica would keep alive. */
    private static void replica(List<String> words) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) -> {
            thread.getThreadGroup().uncaughtException(thread, thrown);
            Runtime.getRuntime().halt(1);
        });
        FaultReplica.run(
                Layout.load(Path.of(words.get(2))), Integer.parseInt(words.get(1)), words.subList(3, words.size()));
        Runtime.getRuntime().halt(0);
    }

    private static void run(FaultOptions options) throws Exception {
        Files.createDirectories(options.directory());
        FaultReport report = new FaultReport(options);
        for (int round = 1; round <= options.rounds(); round++) {
            Path directory = Files.createTempDirectory(options.directory(), "round-" + round + "-");
            FaultRound.Result result =
                    FaultRound.run(options, round, Layout.choose(directory, FaultCluster.REPLICAS, ""));
            System.out.println(report.add(result));
            FaultCluster.Audit audit = result.audit();
            if (audit.lost() > 0 || audit.doubled() > 0) {
                System.out.print(report);
                throw new IOException("round " + round + " has lost " + audit.lost() + " writes and doubled "
                        + audit.doubled() + "; see " + directory);
            }
            Directories.delete(directory);
        }
        System.out.print(report);
    }
}
