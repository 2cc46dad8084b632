package dev.handover.continuity.internal.availability;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.internal.support.BackgroundWriter;
import dev.handover.evidence.internal.FlatJson;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.WholeFile;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the availability of a node's groups across restarts, in the file {@code _availability} of its data directory,
 * with a line for each group. While something is measured, the file is written every ten minutes, soon after an
 * interruption, and at the end. Any thread.
 */
public final class AvailabilityFile {
    private static final Logger LOG = Loggers.of(AvailabilityFile.class);
    private static final String NAME = "_availability"; // no group has such a name
    private static final String FORMAT = "format=1";
    private static final String GROUP = "group";
    private static final long EVERY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long AFTER_INTERRUPTION_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Maximum number of groups. If there are more, those that were measured most recently are kept. */
    private static final int MAX_GROUPS = 10_000;

    private static final long MAX_BYTES = 16 << 20;

    private final Environment environment;
    private final NodeId self;
    private final Path directory;
    private final BackgroundWriter writer;
    // Guarded by this:
    private final Map<String, String> lines = new LinkedHashMap<>();
    private boolean isRead;
    private long savedNanos;
    private long savedInterruptions;

    public AvailabilityFile(Environment environment, NodeId self, Path directory) {
        this.environment = environment;
        this.self = self;
        this.directory = directory;
        writer = new BackgroundWriter(environment, "handover-" + self + "-availability");
        savedNanos = environment.nanoTime();
    }

    /** Returns a meter that continues the saved measurement of the group. */
    synchronized AvailabilityMeter meter(GroupId group) {
        if (!isRead) {
            isRead = true;
            read();
        }
        AvailabilityMeter meter = new AvailabilityMeter();
        String line = lines.get(group.value());
        if (line != null) {
            try {
                meter.read(FlatJson.read(line));
            } catch (IllegalArgumentException e) {
                LOG.warn("[{} {}] its availability before this start is not known: {}", group, self, e.getMessage());
                return new AvailabilityMeter();
            }
        }
        return meter;
    }

    private void read() {
        Path file = directory.resolve(NAME);
        try {
            if (!Files.exists(file)) {
                return;
            }
            List<String> all = Files.size(file) > MAX_BYTES ? List.of() : Files.readAllLines(file);
            if (all.isEmpty() || !all.get(0).equals(FORMAT)) {
                throw new IllegalArgumentException("it does not begin with '" + FORMAT + "'");
            }
            for (String line : all.subList(1, all.size())) {
                lines.put(FlatJson.required(FlatJson.read(line), GROUP, String.class), line);
            }
        } catch (IOException e) {
            measureAnew(file, IoErrors.reason(e));
        } catch (IllegalArgumentException e) {
            measureAnew(file, String.valueOf(e.getMessage()));
        }
    }

    private void measureAnew(Path file, String why) {
        lines.clear();
        LOG.warn("[{}] {} cannot be read, and availability is measured again: {}", self, file, why);
    }

    /** Adds the measurement of a group to the lines of the file. */
    synchronized void measured(GroupId group, ProbeResults reads) {
        if (!reads.hasMeasured()) {
            return;
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(GROUP, group.value());
        reads.write(fields);
        lines.remove(group.value()); // the newest lines are last
        lines.put(group.value(), FlatJson.write(fields));
        if (lines.size() > MAX_GROUPS) {
            lines.remove(lines.keySet().iterator().next());
        }
    }

    /** Saves the file if it is time to, without waiting for the disk. */
    void saveSometimes(Map<GroupId, ProbeResults> groups) {
        long interruptions = groups.values().stream()
                .mapToLong(ProbeResults::interruptedMillis)
                .sum();
        synchronized (this) {
            long since = environment.nanoTime() - savedNanos;
            boolean isDue =
                    since > EVERY_NANOS || since > AFTER_INTERRUPTION_NANOS && interruptions != savedInterruptions;
            if (!isDue) {
                return;
            }
        }
        groups.forEach(this::measured);
        if (writer.tryStart(this::write)) {
            synchronized (this) {
                savedNanos = environment.nanoTime();
                savedInterruptions = interruptions;
            }
        }
    }

    /** Saves what was measured, if there is anything. Waits at most four seconds for the disk. */
    void close(Map<GroupId, ProbeResults> groups) {
        groups.forEach(this::measured);
        if (hasLines()) {
            writer.finish(this::write);
        }
    }

    private synchronized boolean hasLines() {
        return !lines.isEmpty();
    }

    private void write() {
        StringBuilder text = new StringBuilder(FORMAT).append('\n');
        synchronized (this) {
            if (lines.isEmpty()) {
                return;
            }
            lines.values().forEach(line -> text.append(line).append('\n'));
        }
        try {
            WholeFile.replace(directory.resolve(NAME), text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("[{}] cannot keep how available the groups were: {}", self, IoErrors.reason(e));
        }
    }
}
