package dev.handover.jmh.cluster;

import dev.handover.jmh.process.CommandLine;
import dev.handover.jmh.turns.Schedule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The options of the command {@code cluster}. */
record Options(
        List<Participant> participants,
        List<Work> rows,
        Schedule schedule,
        int kills,
        List<String> jvm,
        List<String> killJvm,
        Path directory,
        Optional<Path> json) {
    /**
     * JVM option for failovers. With the full JIT compiler, a process would still be compiling a few seconds after its
     * start, and again when it leads for the first time.
     */
    static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    static final String USAGE =
            """
            Usage: java -jar benchmarks.jar cluster [OPTION...]
            Compares replicated logs. Replicas and clients are processes, every answer is durable, and the systems take
            turns. The first system is divided by the others. The tables go to standard output, and each slice to
            standard error.

              --systems a,b    of handover, aeron, sofajraft, jgroups-raft, ratis             (these)
                               and handover-tls, handover-archive, handover-zookeeper, latch,
                               handover-unrecorded, handover-earlier (java -Dearlier=JAR -jar ...)
              --replicas n,m   each system runs once with each number; peers need 3 or more   (3)
              --windows n,m    calls in flight                                                (1,64,1024)
              --sizes n,m      bytes of a command                                             (256)
              --reads n,m      percentages of linearizable reads among the calls              (0)
              --warm n         limit of each system's warm-up, in seconds                     (180)
              --rounds n       slices of each system in each row; 0 measures only the kills   (5)
              --seconds n      measured for each system in each row, instead of --rounds
              --slice n        milliseconds of a slice                                        (1000)
              --kills n        times that the leader of each system is killed                 (0)
              --jvm s          further JVM options of all processes, separated by spaces
              --kill-jvm s     further ones for the kills, which use new processes            (-XX:TieredStopAtLevel=1)
              --directory d    for data and logs, which are kept if the run fails             (target/cluster)
              --json f         also writes the medians to this file
            """;

    static Options parse(List<String> arguments) {
        CommandLine line = new CommandLine(arguments);
        Options options = new Options(
                participants(line),
                rows(line),
                schedule(line),
                line.number("--kills", 0, 0, 1000),
                line.words("--jvm", ""),
                line.words("--kill-jvm", QUICK_COMPILER),
                Path.of(line.text("--directory", "target/cluster")),
                Optional.of(line.text("--json", ""))
                        .filter(text -> !text.isEmpty())
                        .map(Path::of));
        line.checkAllTaken();
        return options;
    }

    private static Schedule schedule(CommandLine line) {
        Schedule schedule = Schedule.parse(line, 180, 5);
        int seconds = line.number("--seconds", 0, 0, 3600);
        return seconds == 0 ? schedule : schedule.lasting(seconds);
    }

    private static List<Participant> participants(CommandLine line) {
        List<Integer> replicas = line.numbers("--replicas", Integer.toString(Participant.USUAL_REPLICAS), 1, 7);
        return line.list("--systems", "handover,aeron,sofajraft,jgroups-raft,ratis").stream()
                .map(Contenders::named)
                .flatMap(contender -> replicas.stream().map(count -> new Participant(contender, count)))
                .toList();
    }

    private static List<Work> rows(CommandLine line) {
        List<Integer> windows = line.numbers("--windows", "1,64,1024", 1, 8192);
        List<Integer> sizes = line.numbers("--sizes", "256", 8, 1 << 20);
        List<Work> rows = new ArrayList<>();
        for (int reads : line.numbers("--reads", "0", 0, 100)) {
            for (int bytes : sizes) {
                windows.forEach(window -> rows.add(new Work(window, bytes, reads)));
            }
        }
        return List.copyOf(rows);
    }
}
