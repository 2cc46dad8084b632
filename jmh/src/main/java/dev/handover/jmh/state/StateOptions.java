package dev.handover.jmh.state;

import dev.handover.NodeId;
import dev.handover.jmh.process.BuilderSettings;
import dev.handover.jmh.process.CommandLine;
import dev.handover.jmh.process.ProcessStats;
import dev.handover.jmh.turns.Schedule;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The options of the command line. */
record StateOptions(
        List<Product> products,
        List<Work> rows,
        Schedule schedule,
        int valueBytes,
        Database database,
        int instances,
        int kills,
        int residentMiB,
        int idleSeconds,
        int firstSeconds,
        List<String> jvm,
        List<String> settings,
        Path directory) {
    static final String USAGE =
            """
            Usage: java -jar benchmarks.jar state [OPTION...]
            Compares SharedState with Hazelcast, Redis and a table. The instances of each system make blocking calls,
            and the systems take turns. The tables go to standard output, and each slice to standard error.

              --systems a,b    of disposable, disks, cp, imap, floor, redis-memory, table (these)
                               and memory, durable-floor, standbys, leases, redis, and earlier with -Dearlier=JAR
              --work a,b       of put, counter, get, mixed, compute, lock, lock-own       (these)
                               and get-local, compute-own, put-large
              --value n        bytes of JSON in each value of put, get and mixed          (100)
              --database d     of disposable instances and the table; or mariadb          (postgresql)
              --instances n    of each system; disks, leases and cp need three            (3)
              --threads n,m    in each instance                                           (1,16)
              --first n        seconds that are measured right after the start            (10)
              --warm n         limit of each system's warm-up, in seconds                 (180)
              --rounds n       slices of each system in each row                          (3)
              --slice n        milliseconds of a slice                                    (1000)
              --idle n         seconds in which the cost of idle systems is measured      (20)
              --kills n        times that the leader of each system is killed             (3)
              --resident n     MiB to which a leader is grown before it is killed         (400)
              --jvm s          further JVM options of all instances, separated by spaces
              --setting n=v    calls a method of HaNode.Builder, such as failureTimeout=PT2S; may be repeated
              --directory d    for data and logs, which are kept if the run fails         (target/state)
            """;

    /** Without a logging library, because the time of its start belongs to the application. */
    private static final List<String> JVM = List.of(
            "-Xmx512m",
            ProcessStats.KEEP_COMPILER_THREADS,
            "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider");

    private static final int MIN_THREADS = 16;

    static StateOptions parse(List<String> arguments) {
        CommandLine line = new CommandLine(arguments);
        List<Integer> threads = line.numbers("--threads", "1,16", 1, 1024);
        int valueBytes = line.number("--value", Values.DEFAULT_BYTES, 2, 1_000_000);
        Database database = Database.named(line.text("--database", Database.POSTGRESQL.option()));
        List<String> properties =
                List.of("-D" + Values.PROPERTY + "=" + valueBytes, "-D" + Database.PROPERTY + "=" + database.option());
        StateOptions options = new StateOptions(
                line.list("--systems", "disposable,disks,cp,imap,floor,redis-memory,table").stream()
                        .map(Product::named)
                        .toList(),
                line.list("--work", "put,counter,get,mixed,compute,lock,lock-own").stream()
                        .map(Workload::named)
                        .flatMap(workload -> threads.stream().map(count -> new Work(workload, count)))
                        .toList(),
                Schedule.parse(line, 180, 3),
                valueBytes,
                database,
                line.number("--instances", Place.MEMBERS, 1, 16),
                line.number("--kills", 3, 0, 1000),
                line.number("--resident", 400, 0, 1 << 20),
                line.number("--idle", 20, 0, 3600),
                line.number("--first", 10, 0, 120),
                Stream.of(JVM, properties, line.words("--jvm", ""))
                        .flatMap(List::stream)
                        .toList(),
                line.pairs("--setting"),
                Path.of(line.text("--directory", "target/state")));
        line.checkAllTaken();
        if ((valueBytes != Values.DEFAULT_BYTES || database != Database.POSTGRESQL)
                && Stream.of(Product.EARLIER, Product.FLOOR, Product.DURABLE_FLOOR)
                        .anyMatch(options.products::contains)) {
            throw new IllegalArgumentException("--value " + valueBytes + " with --database " + database.option()
                    + " does not work with earlier, floor and durable-floor; leave these out of --systems");
        }
        if (options.instances != Place.MEMBERS
                && Stream.of(Product.DISKS, Product.LEASES, Product.CP).anyMatch(options.products::contains)) {
            throw new IllegalArgumentException("--instances " + options.instances
                    + " does not work with disks, leases or cp, which have three members; leave them out of --systems");
        }
        if (options.instances < Place.MEMBERS
                && (options.kills > 0
                        || Stream.of(Product.STANDBYS, Product.IMAP, Product.FLOOR, Product.DURABLE_FLOOR)
                                .anyMatch(options.products::contains))) {
            throw new IllegalArgumentException(
                    "--instances " + options.instances
                            + " is too few for kills, standbys, imap and floor; add --kills 0, and leave these out of --systems");
        }
        BuilderSettings.apply(options.settings, HaNode.builder(NodeId.of("any"))); // only checks them
        return options;
    }

    /** Returns the number of request threads of an instance. */
    int threads() {
        return rows.stream().mapToInt(Work::threads).reduce(MIN_THREADS, Math::max);
    }
}
