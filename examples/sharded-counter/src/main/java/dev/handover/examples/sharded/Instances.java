package dev.handover.examples.sharded;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.LocalHttp;
import dev.handover.examples.harness.Ports;
import dev.handover.examples.harness.RunningJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.h2.tools.Server;

/** The running instances, each in a separate process, their database, and an HTTP client for them. */
final class Instances implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final List<RunningJvm> processes = new ArrayList<>();
    private final Map<String, Running> running = new ConcurrentSkipListMap<>();
    private final LocalHttp http = new LocalHttp(Duration.ofSeconds(15));
    private final Server database;
    private final Path directory;
    private final int partitions;
    private final long delayMillis;

    private record Running(RunningJvm process, int port) {}

    Instances(Path directory, int partitions, long delayMillis) throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        database = Server.createTcpServer("-tcpPort", String.valueOf(Ports.next()), "-ifNotExists")
                .start();
        this.directory = directory;
        this.partitions = partitions;
        this.delayMillis = delayMillis;
    }

    private String url() {
        return "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/mem:counters" + database.getPort()
                + ";DB_CLOSE_DELAY=-1";
    }

    /** Starts instances, and returns when all of them serve. */
    void start(String... names) throws IOException, InterruptedException {
        int first = processes.size();
        for (String name : names) {
            processes.add(Jvm.instance(name, Instance.class)
                    .options(List.of("-Dlogback.configurationFile=sharded-counter-logback.xml"))
                    .arguments(List.of(name, url(), directory, partitions, delayMillis))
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
        database.stop();
    }
}
