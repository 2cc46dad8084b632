package dev.handover.archive.internal.cluster;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What an operator needs to choose the time of a restore.
 *
 * @param since the oldest time that can be restored, also from earlier histories; null if that is not known
 * @param releases when versions of the application began to run, the oldest first
 */
public record BackupNotes(@Nullable Instant since, List<Release> releases) {
    /** The name of the record. */
    public static final String RECORD = "handover:backup";

    public static final BackupNotes NONE = new BackupNotes(null, List.of());

    private static final int MAX_RELEASES = 200;
    private static final int MAX_VERSION_LENGTH = 100;

    /** The start of an instance whose version is not that of the previous one. */
    public record Release(Instant at, String version) {}

    /** Returns the notes after the start of an instance. */
    public BackupNotes started(String fullVersion, Instant at) {
        String version = fullVersion.substring(0, Math.min(fullVersion.length(), MAX_VERSION_LENGTH));
        if (!releases.isEmpty() && releases.get(releases.size() - 1).version.equals(version)) {
            return this;
        }
        List<Release> all = new ArrayList<>(releases);
        all.add(new Release(at, version));
        return new BackupNotes(since, List.copyOf(all.subList(Math.max(0, all.size() - MAX_RELEASES), all.size())));
    }

    public BackupNotes withSince(@Nullable Instant time) {
        return new BackupNotes(time, releases);
    }

    public static CompletableFuture<BackupNotes> read(RecordStore records) {
        return records.read(RECORD).thenApply(BackupNotes::of);
    }

    /** Makes one attempt to change the record. Fails with an {@link IOException} if that is not confirmed. */
    public static CompletableFuture<Boolean> change(RecordStore records, UnaryOperator<BackupNotes> change) {
        return records.read(RECORD).thenCompose(stored -> {
            BackupNotes before = of(stored);
            BackupNotes next = change.apply(before);
            int version = stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
            return next.equals(before)
                    ? CompletableFuture.completedFuture(true)
                    : records.compareAndSet(RECORD, version, next.encode())
                            .thenCompose(outcome -> outcome instanceof RecordOutcome.Applied
                                    ? CompletableFuture.completedFuture(true)
                                    : CompletableFuture.failedFuture(
                                            new IOException("the store has not confirmed the record " + RECORD)));
        });
    }

    private static BackupNotes of(Optional<VersionedRecord> stored) {
        try {
            return stored.isEmpty() ? NONE : decode(stored.get().content());
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    public byte[] encode() {
        Lines lines = new Lines();
        if (since != null) {
            lines.add("since", since.toEpochMilli());
        }
        releases.forEach(release -> lines.add("release", release.at.toEpochMilli(), release.version));
        return lines.toBytes();
    }

    /** @throws IOException if the content is damaged, or of a later format */
    public static BackupNotes decode(byte[] content) throws IOException {
        return Lines.read(
                RECORD,
                content,
                lines -> new BackupNotes(
                        Lines.named(lines, "since").stream()
                                .map(BackupNotes::time)
                                .findAny()
                                .orElse(null),
                        Lines.named(lines, "release").stream()
                                .map(line -> new Release(time(line), line.get(2)))
                                .toList()));
    }

    private static Instant time(List<String> line) {
        return Instant.ofEpochMilli(Long.parseLong(line.get(1)));
    }
}
