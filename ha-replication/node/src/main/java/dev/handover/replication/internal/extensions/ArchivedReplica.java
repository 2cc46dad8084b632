package dev.handover.replication.internal.extensions;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.source.EntryBuffer;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.replica.CommittedEntries;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.storage.internal.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives the archive access to a replica. Any thread except those of the node. */
final class ArchivedReplica implements ArchiveSource, UploadProgress.Receiver {

    private final ReplicaContext replica;
    private final GroupApplier state;
    private final ConfigurationStore configurations;
    private final EntryBuffer newest;
    private final LongSupplier commitIndex;
    private final LongSupplier lastIndex;
    private final UploadProgress.Receiver receiver;
    private final boolean isDisposable;

    ArchivedReplica(
            ReplicaContext replica,
            GroupApplier state,
            ConfigurationStore configurations,
            EntryBuffer newest,
            LongSupplier commitIndex,
            LongSupplier lastIndex,
            UploadProgress.Receiver receiver) {
        this.receiver = receiver;
        this.replica = replica;
        this.state = state;
        this.configurations = configurations;
        this.newest = newest;
        this.commitIndex = commitIndex;
        this.lastIndex = lastIndex;
        isDisposable = replica.node().options().isDisposable();
    }

    @Override
    public void follow(UploadProgress progress) {
        receiver.follow(progress);
    }

    @Override
    public GroupId group() {
        return replica.group();
    }

    @Override
    public ReplicaId self() {
        return replica.self();
    }

    @Override
    public @Nullable Configuration configuration() {
        Standing standing = replica.standing();
        return standing.fault() == null ? standing.configuration() : null;
    }

    @Override
    public long commitIndex() {
        return commitIndex.getAsLong();
    }

    @Override
    public long lastIndex() {
        return replica.standing().leader() == null ? Long.MAX_VALUE : lastIndex.getAsLong();
    }

    @Override
    public long firstIndex() {
        return replica.store().firstIndex();
    }

    @Override
    public EntryBuffer newest() {
        return newest;
    }

    @Override
    public SnapshotStore snapshots() {
        return replica.store().snapshots();
    }

    @Override
    public boolean hasTrustedState() {
        return state.hasTrustedState();
    }

    @Override
    public long startingSnapshot() {
        return state.comparison().mark() != 0 && state.hasTrustedState()
                ? state.snapshots().neededIndex()
                : 0;
    }

    @Override
    public List<NodeId> keepers() {
        return state.comparison().clearance().keepers();
    }

    @Override
    public String otherSite() {
        OtherSite other = replica.node().options().topology().otherSite();
        return other == null ? "" : other.ids().stream().map(NodeId::value).collect(Collectors.joining(","));
    }

    @Override
    public boolean isDisposable() {
        return isDisposable;
    }

    @Override
    public @Nullable UUID storedLineage() throws IOException {
        try {
            return replica.environment()
                    .get(configurations.read(replica.group()))
                    .map(stored -> stored.configuration().lineage())
                    .orElse(null);
        } catch (ExecutionException e) {
            throw new IOException(replica.label() + " the configuration cannot be read: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(replica.label() + " the archive was interrupted while it read the configuration", e);
        }
    }

    @Override
    public List<LogEntry> read(long fromIndex, int maxBytes) throws IOException {
        return CommittedEntries.read(replica, fromIndex, commitIndex(), maxBytes);
    }

    @Override
    public @Nullable Configuration lastConfiguration() {
        Configuration known = replica.standing().configuration();
        return known != null && known.lineage().equals(replica.lineage()) ? known : null;
    }

    @Override
    public boolean hasLeft(UUID lineage) {
        return !lineage.equals(replica.lineage()); // the log's lineage changes before the configuration is published
    }

    @Override
    public void leaveHistory(Configuration present) throws IOException {
        Environment environment = replica.environment();
        RegisterChange<Boolean> freeze = RestartRules.freezeAt(
                present,
                environment.random().nextLong(),
                replica.node().options().topology().storeLease().toNanos(),
                environment.currentTimeMillis());
        try {
            environment.get(
                    ((PolledRegisters.Holder) configurations).registers().change(GroupRecord.name(group()), freeze));
        } catch (ExecutionException e) {
            throw new IOException(replica.label() + " the group cannot begin a new history: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(replica.label() + " the archive was interrupted while it asked for a new history", e);
        }
    }
}
