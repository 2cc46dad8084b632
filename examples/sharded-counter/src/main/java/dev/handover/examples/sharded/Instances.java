package dev.handover.examples.sharded;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.LocalHttp;
import dev.handover.examples.harness.Ports;
import dev.handover.examples.harness.RunningJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** The running instances, each in a separate process, and an HTTP client for them. */
final class Instances implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final List<RunningJvm> processes = new ArrayList<>();
    private final Map<String, Running> running = new ConcurrentSkipListMap<>();
    private final LocalHttp http = new LocalHttp(Duration.ofSeconds(15));
    /** Ports of the voters. An instance that does not vote may have any port. */
    private final Map<String, Integer> ports = new TreeMap<>();

    private final Path directory;
    private final int partitions;
    private final long delayMillis;

    private record Running(RunningJvm process, int port) {}

    Instances(List<String> voters, Path directory, int partitions, long delayMillis) {
        for (String voter : voters) {
            ports.put(voter, Ports.next());
        }
        this.directory = directory;
        this.partitions = partitions;
        this.delayMillis = delayMillis;
    }

    private String voters() {
        return ports.entrySet().stream()
                .map(voter -> voter.getKey() + "=127.0.0.1:" + voter.getValue())
                .collect(Collectors.joining(","));
    }

    /** Starts instances, and returns when all of them serve. */
    void start(String... names) throws IOException, InterruptedException {
        int first = processes.size();
        for (String name : names) {
            processes.add(Jvm.instance(name, Instance.class)
                    .options(List.of("-Dlogback.configurationFile=sharded-counter-logback.xml"))
                    .arguments(List.of(name, voters(), directory, partitions, delayMillis))
                    .answers(line -> line.matches("\\d+")) // its HTTP port
                    .start());
        }
        for (int i = 0; i < names.length; i++) {
            RunningJvm process = processes.get(first + i);
            running.put(names[i], new Running(process, Integer.parseInt(process.answer(START_TIMEOUT))));
        }
    }

    /** Kills an instance with SIGKILL. */
    void kill(String name) {
        Running killed = running.remove(name);
        if (killed != null) {
            killed.process().close();
        }
    }

    List<String> names() {
        return new ArrayList<>(running.keySet());
    }

    /** Sends a request to an instance and returns its answer. */
    String ask(String name, String method, String path) throws IOException, InterruptedException {
        Running asked = running.get(name);
        if (asked == null) {
            throw new IOException(name + " does not run");
        }
        return http.ask(method, asked.port(), path);
    }

    @Override
    public void close() {
        processes.forEach(RunningJvm::close);
    }
}
