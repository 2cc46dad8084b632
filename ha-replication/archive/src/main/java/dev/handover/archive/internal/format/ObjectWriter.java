package dev.handover.archive.internal.format;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.internal.Environment;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Stores objects of one history. Any thread. */
public final class ObjectWriter {
    private final Environment environment;
    private final ArchiveStore store;
    private final KeyRing keys;
    private final GroupId group;
    private final UUID lineage;
    private final NodeId node;
    private final CompressionBudget budget;

    /** Creates a writer that compresses everything. */
    public ObjectWriter(
            Environment environment, ArchiveStore store, KeyRing keys, GroupId group, UUID lineage, NodeId node) {
        this(environment, store, keys, group, lineage, node, CompressionBudget.UNLIMITED);
    }

    public ObjectWriter(
            Environment environment,
            ArchiveStore store,
            KeyRing keys,
            GroupId group,
            UUID lineage,
            NodeId node,
            CompressionBudget budget) {
        this.environment = environment;
        this.budget = budget;
        this.store = store;
        this.keys = keys;
        this.group = group;
        this.lineage = lineage;
        this.node = node;
    }

    /**
     * Stores a log object, compressed if the budget allows it.
     *
     * @param epoch see {@link ArchiveName}, as for {@code timeMillis}
     */
    public Stored log(long first, long last, long epoch, long timeMillis, EntryWriter entries) throws IOException {
        return log(first, last, epoch, timeMillis, entries, false);
    }

    /**
     * Stores a log object.
     *
     * @param asItIs whether it must not be compressed
     */
    public Stored log(long first, long last, long epoch, long timeMillis, EntryWriter entries, boolean asItIs)
            throws IOException {
        CompressionBudget time = asItIs ? CompressionBudget.NONE : budget;
        return store(Kind.LOG, first, last, epoch, timeMillis, entries.beginMillis(), null, entries.content(), time);
    }

    /**
     * Stores a snapshot.
     *
     * @param content the content of a {@link dev.handover.replication.storage.internal.SnapshotSource}
     */
    public Stored snapshot(SnapshotInfo info, @Nullable Configuration configuration, InputStream content)
            throws IOException {
        SnapshotInfo kept = new SnapshotInfo(
                info.id(),
                info.position(),
                info.lineage(),
                null,
                info.featureLevel(),
                info.createdAtMillis(),
                info.bytes(),
                info.contentChecksum());
        long index = info.position().index();
        long epoch = Math.max(info.position().epoch(), configuration == null ? 0 : configuration.epoch());
        long millis = info.position().timestamp();
        return store(Kind.SNAPSHOT, index, index, epoch, millis, millis, kept, ObjectContent.of(content), budget);
    }

    public Stored manifest(long number, long epoch, long timeMillis, ArchiveManifest manifest) throws IOException {
        return store(
                Kind.MANIFEST,
                number,
                number,
                epoch,
                timeMillis,
                timeMillis,
                null,
                ObjectContent.of(manifest.content()),
                budget);
    }

    /**
     * Stores an object again, encrypted with the newest key. All nodes {@linkplain Duplicates#isPreferred prefer} the
     * new object to the old one.
     */
    public Stored again(ArchiveName name, ObjectReader object) throws IOException {
        ArchiveHeader old = object.header();
        ArchiveHeader.Encoded header = old.renewed(node, environment.randomUuid(), keys.newest(), old.generation() + 1)
                .encode();
        try (ObjectEncoder encoder =
                new ObjectEncoder(header, ObjectContent.of(object), keys, CompressionBudget.UNLIMITED)) {
            store.putIfAbsent(header.name().toString(), encoder);
            return new Stored(header.name(), encoder.written());
        }
    }

    private Stored store(
            Kind kind,
            long first,
            long last,
            long epoch,
            long timeMillis,
            long beginMillis,
            @Nullable SnapshotInfo snapshot,
            ObjectContent content,
            CompressionBudget time)
            throws IOException {
        ArchiveHeader.Encoded header = new ArchiveHeader(
                        kind,
                        group,
                        lineage,
                        node,
                        first,
                        last,
                        epoch,
                        Math.max(0, timeMillis),
                        Math.max(0, beginMillis),
                        Math.max(0, environment.currentTimeMillis()),
                        environment.randomUuid(),
                        keys.newest(),
                        snapshot,
                        0)
                .encode();
        ArchiveName name = header.name();
        try (ObjectEncoder object = new ObjectEncoder(header, content, keys, time)) {
            // if the name exists, it is from our own attempt, which the store's client has repeated
            store.putIfAbsent(name.toString(), object);
            return new Stored(name, object.written());
        }
    }
}
