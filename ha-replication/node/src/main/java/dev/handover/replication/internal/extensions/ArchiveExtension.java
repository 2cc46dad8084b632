package dev.handover.replication.internal.extensions;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.internal.Archiver;
import dev.handover.archive.internal.source.EntryBuffer;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.node.NodeExtension;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.node.SharedResources;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.register.internal.PolledRegisters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Attaches the archive to a node. Any thread. */
public final class ArchiveExtension implements NodeExtension {
    /** Time for archiving the last commits, which possibly no other node can archive. */
    private static final Duration LAST_COMMITS = Duration.ofSeconds(1);

    /** The same for a disposable node. Either other members continue, or the last one has called {@link #complete}. */
    private static final Duration LAST_COMMITS_OF_DISPOSABLE = Duration.ofMillis(100);

    private final NodeRuntime node;
    private final SharedResources resources;
    private final ArchiveSettings settings;
    private final Archiver archiver;
    /** Null for the table, and for disposable nodes without a database, which no command recovers. */
    private final @Nullable ClusterArchiver records;

    private final Map<GroupId, UploadProgress> progress = new ConcurrentHashMap<>();
    private final List<Registration> watches = new CopyOnWriteArrayList<>();

    /** @param directory the node's data directory */
    public ArchiveExtension(NodeRuntime node, Path directory, ArchiveSettings settings) {
        this.node = node;
        this.settings = settings;
        resources = SharedResources.of(node.environment());
        resources.share(settings.store());
        archiver = new Archiver(node.self(), directory, settings, node.events()::publish);
        records = settings.equals(node.options().persistence().outside())
                        && (!node.options().isDisposable() || node.configurationStore() instanceof DatabaseStore)
                ? new ClusterArchiver(node, archiver, settings)
                : null;
    }

    /** Returns the address of the archive. */
    public String location() {
        return settings.store().location();
    }

    /** Returns the state of a group's archive; empty if the node has not joined the group. */
    public Optional<ArchiveStatus> status(GroupId group) {
        return archiver.status(group);
    }

    /** Returns the progress of a group that the node has joined. */
    public UploadProgress progress(GroupId group) {
        return Objects.requireNonNull(progress.get(group), "group");
    }

    /** Returns the last entry of a group's history that is known to be restorable; 0 if there is none. Cheap. */
    public long restorableTo(GroupId group, UUID lineage) {
        return archiver.restorableTo(group, lineage);
    }

    /**
     * Uploads what is missing of a group through this entry, with a snapshot if necessary. The replica may have
     * stopped, but its log must still be open. Blocks for at most this time, so do not call it on a thread of the node.
     *
     * @return whether the archive can restore the group's present history through the entry. If not, the cause is
     *     logged
     */
    public boolean complete(GroupId group, long index, Duration time) {
        return archiver.complete(group, index, time);
    }

    /** O8: begins to upload the snapshot that the replica's build needs for a start, unless the archive has it. */
    public CompletableFuture<?> completeStart(GroupId group) {
        return archiver.completeStart(group);
    }

    @Override
    public void start() {
        if (node.configurationStore() instanceof PolledRegisters.Holder store) {
            watches.add(DatabaseRegisters.of(store).watchRollbacks(description -> archiver.rolledBack()));
        }
        if (settings.equals(node.options().persistence().table())
                && node.options().isDisposable()) {
            // The server that answers after a failure may be a standby that lacks only commits of the archive.
            AtomicBoolean hasFailed = new AtomicBoolean();
            watches.add(node.configurationStore().watchReachability(now -> {
                if (hasFailed.getAndSet(!now.reachable()) && now.reachable()) {
                    archiver.verify();
                }
            }));
        }
        archiver.start();
        if (records != null) {
            records.start();
        }
    }

    @Override
    public GroupExtension groupJoined(Replica replica) {
        if (replica.guarantees().isElection()) {
            return GroupExtension.NONE;
        }
        EntryBuffer newest = new EntryBuffer();
        archiver.add(new ArchivedReplica(
                replica,
                replica.appliedState(),
                node.configurationStore(),
                newest,
                replica.board()::commitIndex,
                replica.board()::lastIndex,
                one -> progress.put(replica.group(), one)));
        return new OfGroup(archiver, records, progress, replica.group(), newest);
    }

    /** Archives what the replicas know to be committed, because all nodes may be stopping. */
    @Override
    public void groupsStop(Supplier<List<GroupId>> awaitInSync) {
        boolean isCompletedLater = node.options().isDisposable()
                && settings.equals(node.options().persistence().primary());
        archiver.finish(awaitInSync.get(), isCompletedLater ? LAST_COMMITS_OF_DISPOSABLE : LAST_COMMITS);
    }

    @Override
    public void beforeThreadsEnd() {
        watches.forEach(Registration::close);
        if (records != null) {
            records.close();
        }
        archiver.close();
        if (resources.release(settings.store())) {
            archiver.closeStore();
        }
    }

    private record OfGroup(
            Archiver archiver,
            @Nullable ClusterArchiver records,
            Map<GroupId, UploadProgress> progress,
            GroupId group,
            EntryBuffer newest)
            implements GroupExtension, GroupExtension.Backup {
        @Override
        public void committed(List<LogEntry> entries) {
            newest.add(entries);
        }

        /** The leader may have begun a history, which cannot be restored until it is archived. */
        @Override
        public void led(LogEntry barrier, long appliedIndex) {
            archiver.wake();
            if (records != null) {
                records.led();
            }
        }

        @Override
        public void leaves() {
            archiver.remove(group);
            progress.remove(group);
        }

        @Override
        public long neededFrom() {
            return archiver.neededFrom(group);
        }

        @Override
        public Backup backup() {
            return this;
        }

        @Override
        public CompletableFuture<String> restorable() {
            return archiver.restorable(group);
        }

        @Override
        public CompletableFuture<Long> epochBeyond(Configuration known, long index) {
            return archiver.epochBeyond(group, known, index);
        }

        /** Names the other cluster that archives in the same place, if there is one. */
        @Override
        public void describe(Map<String, Object> status) {
            archiver.status(group)
                    .map(ArchiveStatus::shared)
                    .filter(shared -> !shared.isEmpty())
                    .ifPresent(shared -> status.put("sharedArchive", shared));
        }
    }
}
