package dev.handover.replication.internal.extensions;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.Archiver;
import dev.handover.archive.NewestEntries;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.node.NodeExtension;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.values.SharedResources;
import dev.handover.replication.protocol.LogEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Attaches the archive to a node. Any thread. */
public final class ArchiveExtension implements NodeExtension {
    /** Time for archiving the last commits, which possibly no other node can archive. */
    private static final Duration LAST_COMMITS = Duration.ofSeconds(1);

    private final SharedResources resources;
    private final ArchiveSettings settings;
    private final Archiver archiver;

    /** @param directory the node's data directory */
    public ArchiveExtension(NodeRuntime node, Path directory, ArchiveSettings settings) {
        this.settings = settings;
        resources = SharedResources.of(node.environment());
        resources.share(settings.store());
        archiver = new Archiver(node.self(), directory, settings, node.events()::publish);
    }

    /** Returns the state of a group's archive; empty if the node has not joined the group. */
    public Optional<ArchiveStatus> status(GroupId group) {
        return archiver.status(group);
    }

    @Override
    public void start() {
        archiver.start();
    }

    @Override
    public GroupExtension groupJoined(Replica replica) {
        NewestEntries newest = new NewestEntries();
        archiver.add(new ArchivedReplica(replica, newest, replica.board()::commitIndex, replica.board()::lastIndex));
        return new OfGroup(archiver, replica.group(), newest);
    }

    /** Archives what the replicas know to be committed, because all nodes may be stopping. */
    @Override
    public void groupsStop(Supplier<List<GroupId>> awaitInSync) {
        archiver.finish(awaitInSync.get(), LAST_COMMITS);
    }

    @Override
    public void beforeThreadsEnd() {
        archiver.close();
        if (resources.release(settings.store())) {
            archiver.closeStore();
        }
    }

    private record OfGroup(Archiver archiver, GroupId group, NewestEntries newest)
            implements GroupExtension, GroupExtension.Backup {
        @Override
        public void committed(List<LogEntry> entries) {
            newest.add(entries);
        }

        @Override
        public void leaves() {
            archiver.remove(group);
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
        public String location() {
            return archiver.toString();
        }

        @Override
        public CompletableFuture<String> restorable() {
            return archiver.restorable(group);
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
