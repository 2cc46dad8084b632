package dev.handover.jmh.elections;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.RunningJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The processes of one new cluster, each a {@link Candidate}. One thread calls its methods. */
final class Instances implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String BEGIN = "= begin ";

    /** An instance that has begun to work, and the time of that on the host's monotonic clock. */
    record Leader(RunningJvm instance, long sinceNanos) {}

    private record Begin(int instance, long nanos) {}

    private final String system;
    private final String store;
    private final Path directory;
    private final List<RunningJvm> started = new ArrayList<>();
    private final BlockingQueue<Begin> begins = new LinkedBlockingQueue<>();

    /** @param store a connect string of ZooKeeper, or a JDBC URL */
    Instances(String system, String store, Path parent) throws IOException {
        this.system = system;
        this.store = store;
        this.directory = Files.createTempDirectory(parent, system + "-");
    }

    /** Starts an instance, and returns when it could take over this work. */
    RunningJvm add(String work) throws IOException, InterruptedException {
        RunningJvm instance = start("");
        instance.send(work);
        await(instance, "ready");
        return instance;
    }

    /**
     * Starts an instance that has no work yet.
     *
     * @param libraries a jar of another release, or an empty string
     */
    RunningJvm start(String libraries) throws IOException, InterruptedException {
        int number = started.size();
        String own = System.getProperty("java.class.path");
        RunningJvm instance = new Jvm("instance " + number, Candidate.class.getName())
                .options(List.of("-Xmx300m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"))
                .classPath(libraries.isEmpty() ? own : libraries + File.pathSeparator + own)
                .arguments(List.of(system, store, directory.getFileName(), directoryOf(number)))
                .answers(line -> {
                    if (line.startsWith(BEGIN)) {
                        begins.add(new Begin(number, Long.parseLong(line.substring(BEGIN.length()))));
                    }
                    return line.startsWith("= ");
                })
                .errorsTo(Path.of(directoryOf(number) + ".log"))
                .start();
        started.add(instance);
        instance.answer(TIMEOUT);
        return instance;
    }

    Path directoryOf(int instance) {
        return directory.resolve("instance-" + instance);
    }

    /** Waits until an instance begins to work. */
    Leader nextLeader() throws IOException, InterruptedException {
        Begin begin = begins.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (begin == null) {
            throw new IOException("no instance works after " + TIMEOUT.toSeconds() + " s; see " + directory);
        }
        return new Leader(started.get(begin.instance), begin.nanos);
    }

    /** Returns the known leader, unless another one has begun since. */
    Leader latest(Leader known) throws IOException, InterruptedException {
        return begins.isEmpty() ? known : latest(nextLeader());
    }

    /** Returns the rest of the next line that begins with this word. */
    static String await(RunningJvm instance, String word) throws IOException, InterruptedException {
        for (String line = instance.answer(TIMEOUT); ; line = instance.answer(TIMEOUT)) {
            if (line.startsWith("= " + word)) {
                return line.substring(word.length() + 2).strip();
            }
        }
    }

    /** Kills all processes in the same moment. New ones can be added afterwards. */
    void killAll() {
        started.forEach(RunningJvm::kill);
        started.forEach(RunningJvm::close);
    }

    @Override
    public void close() {
        killAll();
    }
}
