package dev.handover.evidence.internal;

import dev.handover.evidence.EvidenceSigner;
import dev.handover.internal.Environment;
import dev.handover.io.internal.ProcessLock;
import dev.handover.io.internal.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stores chained records in a local file, whose content is always a complete export. The newest 96 KiB are kept. Each
 * new record replaces the file atomically, so neither a reader nor a crash sees a partial file. Any thread and several
 * processes may write. All methods block.
 */
public final class RecordFile {
    private static final int MAX_BYTES = 96 << 10;
    /** A larger file was not written by this class, and is refused. */
    private static final long MAX_READ_BYTES = 1 << 20;

    private static final long LOCK_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long AGAIN_MILLIS = 5;

    private final Path file;
    private final @Nullable EvidenceSigner key;

    /**
     * Describes a file, which need not exist yet.
     *
     * @param file in a directory that exists
     * @param key signs the records; null for none
     */
    public RecordFile(Path file, @Nullable EvidenceSigner key) {
        this.file = file;
        this.key = key;
    }

    /** Returns the path of the file. */
    public Path path() {
        return file;
    }

    /**
     * Adds a record.
     *
     * @return number and hash of that record
     * @throws IOException if the record is not stored. A file that was changed is left as it is and gets no more
     *     records
     */
    public Checkpoint append(Map<String, @Nullable Object> fields) throws IOException {
        Path directory = directory();
        String name = String.valueOf(file.getFileName());
        ProcessLock lock = lock(directory, name + ".lock");
        try {
            RecordChain next = read().with(fields, key, MAX_BYTES);
            WholeFile.replace(file, next.text().getBytes(StandardCharsets.UTF_8));
            return next.checkpoint();
        } finally {
            lock.close();
        }
    }

    private Path directory() {
        Path parent = file.toAbsolutePath().getParent();
        return parent == null ? file.toAbsolutePath() : parent;
    }

    /**
     * Acquires the lock. Waits up to 5 s, because the previous instance or another one of the same name may be writing.
     */
    private static ProcessLock lock(Path directory, String name) throws IOException {
        Environment environment = Environment.of(directory);
        long deadline = environment.nanoTime() + LOCK_NANOS;
        while (true) {
            ProcessLock lock = ProcessLock.tryAcquire(directory, name);
            if (lock != null) {
                return lock;
            } else if (environment.nanoTime() - deadline > 0) {
                throw new IOException("another process has locked " + directory.resolve(name) + " for "
                        + TimeUnit.NANOSECONDS.toSeconds(LOCK_NANOS) + " s; give each instance a directory of its own");
            }
            try {
                environment.sleep(TimeUnit.MILLISECONDS.toNanos(AGAIN_MILLIS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while another process writes " + directory.resolve(name), e);
            }
        }
    }

    private RecordChain read() throws IOException {
        if (!Files.exists(file)) {
            return new RecordChain(List.of());
        }
        if (Files.size(file) > MAX_READ_BYTES) {
            throw new IOException(file + " is longer than any file of records; move it away");
        }
        ChainCheck check = ChainCheck.read(StoredText.decoded(Files.readAllBytes(file)));
        ChainCheck.Finding finding = check.finding();
        if (finding != null) {
            throw new IOException(file + " is not as it was written, and gets no more records: " + finding.problem()
                    + "; keep a copy for those who have to know, and move the file away");
        }
        return new RecordChain(check.records());
    }
}
