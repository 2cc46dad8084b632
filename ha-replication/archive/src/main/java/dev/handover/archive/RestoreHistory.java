package dev.handover.archive;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.reader.RestoreChoice;
import dev.handover.archive.internal.reader.RestorePoint;
import dev.handover.archive.internal.reader.Retries;
import dev.handover.archive.internal.reader.TableWithRows;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What can be restored from one history of a group. A later release may add components.
 *
 * @param group the group
 * @param lineage id of the history; each forced recovery and each restore begins a new one
 * @param epoch highest epoch of the group that the archive knows
 * @param states all states that can be restored, in ascending order; empty if there are none. The entries between two
 *     of these ranges were never archived
 * @param comparable newest entry whose state is in a snapshot and can also be rebuilt from the log, so that both can be
 *     compared; 0 if there is none
 * @param objects number of objects in the archive
 * @param bytes total length of these objects
 * @param keys names of the keys that a restore needs, as far as a sample of the objects shows; empty if nothing is
 *     encrypted
 */
public record RestoreHistory(
        GroupId group,
        UUID lineage,
        long epoch,
        List<States> states,
        long comparable,
        long objects,
        long bytes,
        List<String> keys) {
    private static final Logger LOG = Loggers.of(RestoreHistory.class);

    /**
     * Number of objects whose headers are read to find the keys. Keys change seldom, and there may be very many
     * objects.
     */
    private static final int SAMPLE = 32;

    /**
     * A range of states without a gap.
     *
     * @param from the first state is the one after this entry; 0 for the beginning of the log
     * @param to the last state is the one after this entry
     * @param fromTime log time of the first state; if {@code from} is 0, that of the first entry
     * @param toTime log time of the last state
     */
    public record States(long from, long to, Instant fromTime, Instant toTime) {}

    /** Lists the groups in an archive. */
    public static List<GroupId> groups(ArchiveStore archive) throws IOException {
        ArchiveStore store = TimeLimitedStore.of(archive);
        // L8: the rows are read first, because they are deleted when objects have their entries
        Set<GroupId> groups = new TreeSet<>(
                archive instanceof DatabaseArchiveStore table ? WriteThroughRows.groups(table) : List.of());
        String after = "";
        while (true) {
            List<ArchiveStore.Item> items = store.list("", after).items();
            if (items.isEmpty()) {
                return new ArrayList<>(groups);
            }
            for (ArchiveStore.Item item : items) {
                if (item.name().compareTo(after) <= 0) {
                    continue; // belongs to a group that is already listed
                }
                after = item.name();
                GroupId group =
                        ArchiveName.parse(item.name()).map(ArchiveName::group).orElse(null);
                if (group != null) {
                    groups.add(group);
                    after = group + "0"; // '0' follows the slash in the order of characters
                }
            }
        }
    }

    /**
     * Lists the histories of a group; the one that began last is first.
     *
     * @return empty if there is none
     */
    public static List<RestoreHistory> list(ArchiveStore store, GroupId group) throws IOException {
        return list(store, ArchiveKeys.none(), group, null);
    }

    /**
     * Lists the histories of a group. The first one is the history that {@link Restore} uses if none is named. That is
     * the group's present history if it is archived, and otherwise the history that began last.
     *
     * @param keys keys of an encrypted archive. Without them, it is not always known which history began last
     * @param live store that is asked for the present history; it is not closed. If it is null or does not answer
     *     within 10 s, the present history is regarded as unknown
     * @return empty if there is none
     */
    public static List<RestoreHistory> list(
            ArchiveStore archive, ArchiveKeys keys, GroupId group, @Nullable ConfigurationStore live)
            throws IOException {
        ArchiveStore store = TableWithRows.reading(archive, keys);
        UUID present = live == null ? null : present(live, group);
        List<RestoreHistory> all = new ArrayList<>();
        for (ArchiveHistory history : RestoreChoice.list(store, keys, group, present)) {
            all.add(of(store, history));
        }
        return List.copyOf(all);
    }

    /**
     * Returns the history that {@link Restore} uses if none is named. Empty if one has to be named, because nothing of
     * the present history is archived.
     *
     * @param histories what {@link #list(ArchiveStore, ArchiveKeys, GroupId, ConfigurationStore)} has returned
     * @param live as in that method
     */
    public static Optional<UUID> byDefault(
            List<RestoreHistory> histories, GroupId group, @Nullable ConfigurationStore live) throws IOException {
        Configuration present = live == null ? null : configuration(live, group);
        boolean isMissing = present != null
                && !present.reason().contains(RestorePlan.RESTORED) // a restore may be repeated
                && histories.stream().noneMatch(one -> one.lineage().equals(present.lineage()));
        return isMissing ? Optional.empty() : histories.stream().findFirst().map(RestoreHistory::lineage);
    }

    private static @Nullable UUID present(ConfigurationStore live, GroupId group) throws IOException {
        Configuration configuration = configuration(live, group);
        return configuration == null ? null : configuration.lineage();
    }

    private static @Nullable Configuration configuration(ConfigurationStore live, GroupId group) throws IOException {
        try {
            return Environment.ofHolder(live)
                    .get(live.read(group), 10, TimeUnit.SECONDS)
                    .map(VersionedConfiguration::configuration)
                    .orElse(null);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "The present history of group {} is not known, so that the one that began last is taken: {}",
                    group,
                    e instanceof TimeoutException ? "the configuration store does not answer" : IoErrors.reason(e));
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the configuration store was asked for group " + group);
        }
    }

    /** Describes the histories of a group that can be restored at least in part; empty if there are none. */
    public static String describe(ArchiveStore store, GroupId group) throws IOException {
        if (store.list(ArchiveName.prefix(group), "").items().isEmpty()) { // the usual case for a new group
            return "";
        }
        return ArchiveHistory.list(store, group).stream()
                .filter(history -> !history.ranges().isEmpty())
                .map(RestorePoint::described)
                .collect(Collectors.joining("; "));
    }

    static RestoreHistory of(ArchiveStore store, ArchiveHistory history) throws IOException {
        List<Stored> all = new ArrayList<>(history.logs());
        all.addAll(history.snapshots().values());
        all.addAll(history.manifests());
        return new RestoreHistory(
                history.group(),
                history.lineage(),
                history.epoch(),
                history.ranges().stream()
                        .map(range -> new States(
                                range.from(),
                                range.to(),
                                Instant.ofEpochMilli(range.fromMillis()),
                                Instant.ofEpochMilli(range.toMillis())))
                        .toList(),
                comparable(history),
                all.size(),
                all.stream().mapToLong(Stored::bytes).sum(),
                keys(store, all));
    }

    private static List<String> keys(ArchiveStore store, List<Stored> objects) throws IOException {
        Set<String> keys = new TreeSet<>();
        int step = Math.max(1, objects.size() / SAMPLE);
        for (int i = 0; i < objects.size(); i += step) {
            Stored object = objects.get(i);
            try {
                keys.add(new Retries(store).call(() -> {
                    try (ObjectReader in = new ObjectReader(
                            object.name(), store.get(object.name().toString()), KeyRing.NONE)) {
                        return in.header().keyId();
                    }
                }));
            } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
                continue; // the verification reports it
            }
        }
        keys.remove("");
        return List.copyOf(keys);
    }

    private static long comparable(ArchiveHistory history) {
        for (long index : history.snapshots().descendingKeySet()) {
            Long older = history.snapshots().lowerKey(index);
            if (history.coveredTo(1) >= index || older != null && history.coveredTo(older + 1) >= index) {
                return index;
            }
        }
        return 0;
    }
}
