package dev.handover.jmh.cluster;

import dev.handover.NodeId;
import dev.handover.jmh.process.BuilderSettings;
import dev.handover.jmh.process.CommandLine;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The options of the command {@code faults}. */
record FaultOptions(
        List<Fault> faults,
        int rounds,
        int writers,
        int faultMillis,
        int warmSeconds,
        int watchSeconds,
        List<String> jvmOptions,
        List<String> settings,
        Path directory) {
    static final String USAGE =
            """
            Usage: java -jar benchmarks.jar faults [OPTION...]
            Measures what writers notice of one faulty replica. Each round starts three processes that are also the voters.

              --faults a,b        of killed, paused-300ms, paused-5s, cut-off, slow-follower, slow-leader   (all)
              --rounds n          how often each fault occurs                                  (20)
              --writers n         each has one command of 256 bytes in flight                  (1)
              --fault-millis n    how long a follower is cut off or slow                       (800)
              --warm n            seconds of writes before the first fault of a round          (2)
              --watch n           seconds for which the leader's disk is slow                  (4)
              --property k=v      system property of the replicas; can be repeated
              --setting k=v       calls HaNode.Builder.k(v) in the replicas, such as failureTimeout=PT0.2S; can be repeated
              --jvm s             JVM options of the replicas, separated by spaces             (-XX:TieredStopAtLevel=1)
              --directory d       gets a directory for each round, which stays if the round fails   (target/faults)
            """;

    static FaultOptions parse(List<String> arguments) {
        CommandLine line = new CommandLine(arguments);
        String faults = line.text("--faults", "");
        FaultOptions options = new FaultOptions(
                faults.isEmpty()
                        ? List.of(Fault.values())
                        : Arrays.stream(faults.split(",", -1))
                                .map(Fault::named)
                                .distinct()
                                .sorted()
                                .toList(),
                line.number("--rounds", 20, 1, 1000),
                line.number("--writers", 1, 1, 64),
                line.number("--fault-millis", 800, 100, 10_000),
                line.number("--warm", 2, 1, 60),
                line.number("--watch", 4, 1, 60),
                Stream.concat(
                                line.words("--jvm", Options.QUICK_COMPILER).stream(),
                                line.pairs("--property").stream().map(pair -> "-D" + pair))
                        .toList(),
                line.pairs("--setting"),
                Path.of(line.text("--directory", "target/faults")).toAbsolutePath());
        line.checkAllTaken();
        BuilderSettings.apply(options.settings, HaNode.builder(NodeId.of("any"))); // only checks them
        return options;
    }
}
