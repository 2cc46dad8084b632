package dev.handover.election;

import dev.handover.evidence.EvidenceSigner;
import dev.handover.evidence.internal.Checkpoint;
import dev.handover.evidence.internal.RecordFile;
import dev.handover.evidence.internal.SignedCheckpoint;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.PrivateDirectories;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes the leader changes that a candidate has seen to a file of its own. Its thread ends when there is nothing to
 * write.
 */
final class FailoverFile implements AutoCloseable {
    private static final Logger LOG = Loggers.of(FailoverFile.class);
    private static final int MAX_WAITING = 1000;
    private static final long CLOSE_SECONDS = 5;
    /**
     * Maximum length of path and candidate in the file's name. Most file systems permit this length together with what
     * is added.
     */
    private static final int MAX_NAME = 180;

    private final String path;
    private final String candidate;
    private final @Nullable EvidenceSigner key;
    private final RecordFile file;
    private final ThreadPoolExecutor writer;

    /**
     * Creates the directory if it is missing. The file is created with the first record.
     *
     * @throws IOException if the directory cannot be used
     */
    FailoverFile(Path directory, String path, String candidate, @Nullable EvidenceSigner key) throws IOException {
        this.path = path;
        this.candidate = candidate;
        this.key = key;
        try {
            PrivateDirectories.createIfMissing(directory);
        } catch (IOException e) {
            throw new IOException(
                    "cannot create the directory " + directory + " for records of failovers: " + IoErrors.reason(e)
                            + "; give recordFailovers(...) one that this process may write",
                    e);
        }
        String name = fileName(path, candidate);
        if (FileSystemRules.current() == FileSystemRules.WINDOWS) {
            name = name.replace("*", "%2A"); // the only character that URLEncoder leaves and Windows refuses
        }
        FileSystemRules.current().checkName(directory, name);
        file = new RecordFile(directory.resolve(name), key);
        writer = new ThreadPoolExecutor(
                1,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                task -> {
                    Thread created = new Thread(task, "handover-election-" + candidate + "-records");
                    created.setDaemon(true);
                    return created;
                },
                (late, pool) -> LOG.warn("{} of {}: a change of the leader is not recorded", candidate, path));
        writer.allowCoreThreadTimeOut(true);
    }

    /**
     * Returns the name of the file. Different elections and candidates have different names, because neither the
     * encoded path nor the name of a candidate contains '~'.
     */
    static String fileName(String path, String candidate) {
        String escaped = URLEncoder.encode(path.substring(1), StandardCharsets.UTF_8);
        String name = escaped.length() + candidate.length() <= MAX_NAME
                ? escaped
                : escaped.substring(0, MAX_NAME - 10 - candidate.length()) + "~" + Integer.toHexString(path.hashCode());
        return name + "~" + candidate + ".jsonl";
    }

    Path file() {
        return file.path();
    }

    /** Records a change. May be called by any thread, and does not block. */
    void record(LeaderChange change) {
        writer.execute(() -> write(change));
    }

    private void write(LeaderChange change) {
        String name = path + "~" + candidate; // names the file's chain in its checkpoints
        Map<String, @Nullable Object> fields = change.fields(path, candidate);
        fields.put("cluster", name);
        try {
            Checkpoint checkpoint = file.append(fields);
            Long nanos = change.withoutLeaderNanos();
            LOG.info(
                    "{} of {}: recorded failover from {} to {} in epoch {}: {}, {}; checkpoint {}",
                    candidate,
                    path,
                    change.from(),
                    change.to().leader(),
                    change.to().epoch(),
                    change.end().title(),
                    nanos == null ? "not measured" : TimeUnit.NANOSECONDS.toMillis(nanos) + " ms without a leader",
                    SignedCheckpoint.of(name, checkpoint, key));
        } catch (IOException e) {
            LOG.warn("{} of {}: a change of the leader is not recorded: {}", candidate, path, IoErrors.reason(e));
        }
    }

    /** Waits for up to 5 s for the records that are being written. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("{} of {}: {} has not taken all records in {} s", candidate, path, file.path(), CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
