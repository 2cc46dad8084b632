package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The entries of a group's log that no replica applies because an operator decided so. Immutable. They are stored in
 * the record {@code skipped:GROUP} of the configuration store:
 *
 * <pre>
 * format=1
 * 17@3          index and epoch of an entry
 * </pre>
 *
 * The record is valid only if the group's feature level says so, see {@link FeatureLevels#hasSkippedEntries}.
 */
public final class SkippedEntries {
    /** No entry is skipped. */
    public static final SkippedEntries NONE = new SkippedEntries(new TreeMap<>(), RecordStore.NOT_EXISTING);

    private static final String FORMAT = "format=1";

    private final NavigableMap<Long, Long> epochs;
    private final int version;

    private SkippedEntries(NavigableMap<Long, Long> epochs, int version) {
        this.epochs = Collections.unmodifiableNavigableMap(epochs);
        this.version = version;
    }

    /** Returns the name of a group's record. */
    public static String recordName(GroupId group) {
        return "skipped:" + group;
    }

    /**
     * Reads the skipped entries of a group with this configuration.
     *
     * @return the entries; fails with an {@link IOException} if the store cannot be reached, or the record is not
     *     understood
     */
    public static CompletableFuture<SkippedEntries> read(
            ConfigurationStore store, GroupId group, Configuration configuration) {
        if (!FeatureLevels.hasSkippedEntries(configuration.featureLevel())) {
            return CompletableFuture.completedFuture(NONE);
        }
        try {
            RecordStore records = store.records();
            return records.read(recordName(group)).thenCompose(found -> {
                try {
                    return CompletableFuture.completedFuture(found.isEmpty() ? NONE : decode(found.get()));
                } catch (IOException e) {
                    return CompletableFuture.failedFuture(e);
                }
            });
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Removes the decisions about entries after this index, before a new history continues from there. It gives their
     * indexes to other entries, and a replica that has applied those would stop.
     *
     * @return fails with an {@link IOException} unless the store has confirmed that none is left
     */
    public static CompletableFuture<?> forgetAfter(
            ConfigurationStore store, GroupId group, Configuration configuration, long index) {
        return read(store, group, configuration).thenCompose(stored -> {
            if (stored.epochs.higherKey(index) == null) {
                return CompletableFuture.completedFuture(true);
            }
            SkippedEntries kept = new SkippedEntries(stored.epochs.headMap(index, true), stored.version);
            return store.records()
                    .compareAndSet(recordName(group), stored.version, kept.encode())
                    .thenCompose(outcome -> outcome instanceof RecordOutcome.Applied
                            ? CompletableFuture.completedFuture(true)
                            : CompletableFuture.failedFuture(
                                    new IOException("the change of the skipped entries was not confirmed")));
        });
    }

    /** Returns the epochs of the entries by their indexes. */
    public NavigableMap<Long, Long> epochsByIndex() {
        return epochs;
    }

    /** Returns whether this was stored before the other one. */
    public boolean isOlderThan(SkippedEntries other) {
        return version < other.version;
    }

    /** Returns whether the entry with this index and epoch is skipped. */
    public boolean contains(long index, long epoch) {
        Long known = epochs.get(index);
        return known != null && known == epoch;
    }

    SkippedEntries with(long index, long epoch) {
        TreeMap<Long, Long> more = new TreeMap<>(epochs);
        more.put(index, epoch);
        return new SkippedEntries(more, version);
    }

    byte[] encode() {
        return (FORMAT + "\n" + list().stream().map(entry -> entry + "\n").collect(Collectors.joining()))
                .getBytes(StandardCharsets.US_ASCII);
    }

    static SkippedEntries decode(VersionedRecord record) throws IOException {
        String text = new String(record.content(), StandardCharsets.US_ASCII);
        List<String> lines = text.lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(FORMAT)) {
            throw new IOException("the record of skipped entries begins with '" + (lines.isEmpty() ? "" : lines.get(0))
                    + "', expected '" + FORMAT + "': a later release wrote it; start that one");
        }
        TreeMap<Long, Long> epochs = new TreeMap<>();
        for (String line : lines.subList(1, lines.size())) {
            int at = line.indexOf('@');
            try {
                epochs.put(Long.parseLong(line.substring(0, Math.max(0, at))), Long.parseLong(line.substring(at + 1)));
            } catch (NumberFormatException e) {
                throw new IOException(
                        "the record of skipped entries has the line '" + line + "', expected INDEX@EPOCH", e);
            }
        }
        return new SkippedEntries(epochs, record.version());
    }

    /** Returns each entry as {@code INDEX@EPOCH}. */
    public List<String> list() {
        return epochs.entrySet().stream()
                .map(entry -> entry.getKey() + "@" + entry.getValue())
                .collect(Collectors.toList());
    }

    @Override
    public String toString() {
        return list().toString();
    }
}
