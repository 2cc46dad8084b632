package dev.handover.jmh;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.SegmentedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how long it takes to append entries and sync them to disk. The log is in the directory
 * {@code java.io.tmpdir}, which must be on the disk to be measured and not in memory. The score is for each sync,
 * whatever its number of entries. The log is emptied after every 128 MiB, which is included in the score.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class LogBenchmark {
    private static final long MAX_BYTES = 128L << 20;
    private static final byte[] PAYLOAD = new byte[128];

    /** Number of entries per sync. */
    @Param({"1", "64", "1024"})
    public int entries = 1;

    private final Path directory;
    private final SegmentedLog log;
    private long lastIndex;
    private long bytes;

    /** Opens a new log. */
    public LogBenchmark() {
        try {
            directory = Files.createTempDirectory("handover-jmh-");
            log = SegmentedLog.open(directory, GroupId.of("g"), NodeId.of("a"), StorageOptions.defaults());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Performs one group commit. */
    @Benchmark
    public long appendAndForce() throws IOException {
        if (bytes > MAX_BYTES) {
            log.truncate(1);
            lastIndex = 0;
            bytes = 0;
        }
        List<LogEntry> batch = new ArrayList<>(entries);
        for (int i = 0; i < entries; i++) {
            LogEntry entry = new LogEntry(++lastIndex, 1, 1, LogEntry.Kind.COMMAND, 1, lastIndex, 0, PAYLOAD);
            bytes += entry.size();
            batch.add(entry);
        }
        log.append(batch);
        log.force();
        return lastIndex;
    }

    /** Deletes the log. */
    @TearDown(Level.Trial)
    public void delete() throws IOException {
        log.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
