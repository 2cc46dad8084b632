package dev.handover.examples.bluegreen;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.Ports;
import dev.handover.examples.harness.RunningJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The running instances of both versions. Each is a separate process. */
final class Instances implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private final Path directory;
    private final String url;
    private final long bakeMillis;
    private final List<Started> started = new ArrayList<>();

    /** A running instance. */
    record Started(String id, int httpPort, RunningJvm process) {}

    Instances(Path directory, String url, long bakeMillis) {
        this.directory = directory;
        this.url = url;
        this.bakeMillis = bakeMillis;
    }

    /** Starts an instance and waits until it serves. */
    void start(String id, String colour, String version, int workMillis) throws IOException, InterruptedException {
        int httpPort = Ports.next();
        Path log = directory.resolve(id + ".log");
        RunningJvm process = Jvm.instance(id, OrderService.class)
                .options(List.of("-Dlogback.configurationFile=blue-green-logback.xml"))
                .arguments(List.of(colour, version, httpPort, url, directory, workMillis, bakeMillis))
                .answers("ready"::equals)
                .errorsTo(log)
                .start();
        started.add(new Started(id, httpPort, process));
        try {
            process.answer(START_TIMEOUT);
        } catch (IOException e) { // the log is about to be deleted
            throw new IOException("instance " + id + " does not serve; its output:\n" + Files.readString(log), e);
        }
    }

    List<Started> all() {
        return List.copyOf(started);
    }

    /** Kills all instances. Closing twice has no effect. */
    @Override
    public void close() {
        started.forEach(instance -> instance.process().close());
    }
}
