package dev.handover.replication.recovery.internal;

import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.RecoveryRefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The record {@code forgotten:GROUP}, which stays in the configuration store when a group is removed:
 *
 * <pre>
 * format=1
 * at=2026-12-01T10:15:02Z when it was removed
 * epoch=57789004          first epoch of the next group of this name; preview 3 wrote none. No stored sample has a note
 * for=restore             only if a backup is to take its place, and no empty group
 * </pre>
 */
final class RemovalNote {
    private static final Pattern EPOCH = Pattern.compile("(?m)^epoch=([1-9][0-9]{0,17})$");

    private static final String FOR_RESTORE = "for=restore\n";

    private RemovalNote() {}

    private static String name(GroupId group) {
        return "forgotten:" + group;
    }

    /** Returns the record; empty if there is none, or the store keeps no records. */
    static CompletableFuture<Optional<VersionedRecord>> read(ConfigurationStore store, GroupId group) {
        try {
            return store.records().read(name(group));
        } catch (UnsupportedOperationException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    /** Returns whether the group was only removed for a moment, to restore a backup. */
    static boolean isForRestore(VersionedRecord note) {
        return new String(note.content(), StandardCharsets.US_ASCII).contains(FOR_RESTORE);
    }

    /** Returns the noted epoch; 0 if there is none. */
    static CompletableFuture<Long> epoch(ConfigurationStore store, GroupId group) {
        return read(store, group).thenApply(found -> found.map(record -> {
                    Matcher epoch = EPOCH.matcher(new String(record.content(), StandardCharsets.US_ASCII));
                    return epoch.find() ? Long.parseLong(epoch.group(1)) : 0L;
                })
                .orElse(0L));
    }

    /** Returns the noted epoch; 0 if there is none. Blocks. */
    static long epoch(Environment environment, ConfigurationStore store, GroupId group, Duration timeout)
            throws RecoveryRefusedException {
        return ForcedRecovery.answer(environment, epoch(store, group), timeout, "tell whether the group was removed");
    }

    /** Stores the record, unless the store keeps none. Blocks. */
    static void write(
            Environment environment,
            ConfigurationStore store,
            GroupId group,
            long epoch,
            boolean forRestore,
            Duration timeout)
            throws IOException, RecoveryRefusedException {
        RecordStore records;
        try {
            records = store.records();
        } catch (UnsupportedOperationException e) {
            return; // such a store cannot return the record, either
        }
        int version = ForcedRecovery.answer(
                        environment, read(store, group), timeout, "tell whether the group was removed")
                .map(VersionedRecord::version)
                .orElse(RecordStore.NOT_EXISTING);
        byte[] content = ("format=1\nat=" + environment.now() + "\nepoch=" + epoch + "\n"
                        + (forRestore ? FOR_RESTORE : ""))
                .getBytes(StandardCharsets.US_ASCII);
        RecordOutcome outcome = ForcedRecovery.answer(
                environment, records.compareAndSet(name(group), version, content), timeout, "note the removal");
        if (!(outcome instanceof RecordOutcome.Applied)) {
            throw new IOException("the configuration store has not confirmed the note of the removal, so group " + group
                    + " was not removed. Repeat the command");
        }
    }
}
