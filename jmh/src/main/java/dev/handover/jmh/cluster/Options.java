package dev.handover.jmh.cluster;

import dev.handover.jmh.process.CommandLine;
import dev.handover.jmh.turns.Schedule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The options of the command {@code cluster}. */
record Options(
        List<Participant> participants,
        List<Work> rows,
        Schedule schedule,
        int kills,
        List<String> jvm,
        List<String> killJvm,
        Path directory,
        Optional<Path> json,
        Optional<Path> docs,
        int wideSeconds,
        int growthSeconds) {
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

            Deprecated:
              --take-overs n, --take-over-jvm s, handover-voters    use --kills, --kill-jvm and handover
              --wide n         also 1 KiB, reads, and Handover with two replicas, for n seconds in each row
              --growth n       also Handover with 17 sizes, windows and numbers of replicas, for n seconds each
              --docs d         also writes the tables into d/performance.md, whose other text stays
            """;

    static Options parse(List<String> arguments) {
        CommandLine line = new CommandLine(arguments);
        Options options = new Options(
                participants(line),
                rows(line),
                schedule(line),
                line.number("--kills", line.number("--take-overs", 0, 0, 1000), 0, 1000),
                line.words("--jvm", ""),
                line.words("--kill-jvm", line.text("--take-over-jvm", QUICK_COMPILER)),
                Path.of(line.text("--directory", "target/cluster")),
                path(line, "--json"),
                path(line, "--docs"),
                line.number("--wide", 0, 0, 600),
                line.number("--growth", 0, 0, 600));
        line.checkAllTaken();
        return options;
    }

    private static Schedule schedule(CommandLine line) {
        Schedule schedule = Schedule.parse(line, 180, 5);
        int seconds = line.number("--seconds", 0, 0, 3600);
        return seconds == 0 ? schedule : schedule.lasting(seconds);
    }

    private static Optional<Path> path(CommandLine line, String option) {
        return Optional.of(line.text(option, ""))
                .filter(text -> !text.isEmpty())
                .map(Path::of);
    }

    /** Returns the further rows of {@code --wide}. */
    List<Work> wideRows() {
        int bytes = rows.get(0).bytes();
        return rows.stream()
                .filter(row -> row.window() > 1)
                .flatMap(row -> Stream.of(
                        new Work(row.window(), 1024, row.reads()),
                        new Work(row.window(), bytes, 95),
                        new Work(row.window(), bytes, 100)))
                .distinct()
                .toList();
    }

    /** Returns the rows of {@code --growth}. At most 32 MiB are in flight, because a node refuses more. */
    static List<Work> growthRows(int replicas) {
        if (replicas != Participant.USUAL_REPLICAS) {
            return List.of(new Work(64, 256, 0), new Work(1024, 256, 0));
        }
        return Stream.concat(
                        Stream.of(64, 256, 1024, 16_384, 1 << 20)
                                .map(bytes -> new Work(Math.min(64, (32 << 20) / bytes), bytes, 0)),
                        Stream.of(1, 4, 16, 256, 1024, 4096).map(window -> new Work(window, 256, 0)))
                .toList();
    }

    private static List<Participant> participants(CommandLine line) {
        List<Integer> replicas = line.numbers("--replicas", Integer.toString(Participant.USUAL_REPLICAS), 1, 7);
        return line.list("--systems", "handover,aeron,sofajraft,jgroups-raft,ratis").stream()
                .map(name -> name.equals("handover-voters") ? HandoverContender.NAME : name)
                .distinct()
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
