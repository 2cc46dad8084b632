package dev.handover.jmh.cluster;

import dev.handover.NodeId;
import dev.handover.jmh.process.BuilderSettings;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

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
        List<Fault> faults = List.of(Fault.values());
        int rounds = 20;
        int writers = 1;
        int faultMillis = 800;
        int warm = 2;
        int watch = 4;
        List<String> jvm = Options.QUICK_COMPILER;
        List<String> properties = new ArrayList<>();
        List<String> settings = new ArrayList<>();
        Path directory = Path.of("target", "faults");
        for (int i = 0; i < arguments.size(); i += 2) {
            String option = arguments.get(i);
            if (i + 1 == arguments.size()) {
                throw new IllegalArgumentException("option " + option + " is unknown or has no value; see --help");
            }
            String value = arguments.get(i + 1);
            switch (option) {
                case "--faults" ->
                    faults = Arrays.stream(value.split(",", -1))
                            .map(Fault::named)
                            .distinct()
                            .sorted()
                            .toList();
                case "--rounds" -> rounds = number(option, value, 1, 1000);
                case "--writers" -> writers = number(option, value, 1, 64);
                case "--fault-millis" -> faultMillis = number(option, value, 100, 10_000);
                case "--warm" -> warm = number(option, value, 1, 60);
                case "--watch" -> watch = number(option, value, 1, 60);
                case "--property" -> properties.add("-D" + pair(option, value));
                case "--setting" -> settings.add(pair(option, value));
                case "--jvm" ->
                    jvm = value.isBlank() ? List.of() : List.of(value.trim().split(" +"));
                case "--directory" -> directory = Path.of(value);
                default -> throw new IllegalArgumentException("option " + option + " is unknown; see --help");
            }
        }
        BuilderSettings.apply(settings, HaNode.builder(NodeId.of("any"))); // only checks them
        List<String> all = new ArrayList<>(jvm);
        all.addAll(properties);
        return new FaultOptions(
                faults,
                rounds,
                writers,
                faultMillis,
                warm,
                watch,
                List.copyOf(all),
                List.copyOf(settings),
                directory.toAbsolutePath());
    }

    private static String pair(String option, String value) {
        if (value.indexOf('=') < 1) {
            throw new IllegalArgumentException(option + " '" + value + "' is not valid; write name=value");
        }
        return value;
    }

    private static int number(String option, String value, int least, int most) {
        if (!value.matches("\\d{1,9}") || Integer.parseInt(value) < least || Integer.parseInt(value) > most) {
            throw new IllegalArgumentException(option + " '" + value + "' is no number in " + least + ".." + most);
        }
        return Integer.parseInt(value);
    }
}
