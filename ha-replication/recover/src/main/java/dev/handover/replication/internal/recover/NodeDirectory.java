package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.Restore;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.internal.Environment;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.register.internal.VoterRecord;
import dev.handover.replication.register.internal.VoterState;
import dev.handover.replication.storage.internal.LeftLog;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.replication.storage.internal.OldPeersFile;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.StoppedLogs;
import dev.handover.replication.storage.internal.StoppedVoter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The data directory of one node, locked so that the node cannot start. Each change is atomic. Not thread-safe. */
final class NodeDirectory implements Closeable {
    private static final String STAGING = StoppedVoter.STAGING;

    private final NodeId node;
    private final Path directory;
    private final Map<GroupId, OfflineLog> logs = new TreeMap<>();
    private final Set<GroupId> damaged = new TreeSet<>();
    private final Set<GroupId> restored = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();
    private @Nullable StoppedVoter voter;

    NodeDirectory(NodeId node, Path directory) {
        this.node = node;
        this.directory = directory;
    }

    /**
     * Locks and reads the directory, from the beginning.
     *
     * @param hasVoters whether its voter's file matters
     * @return false if its node runs
     */
    boolean open(boolean hasVoters) throws IOException {
        close();
        SortedSet<GroupId> groups = StoppedLogs.groups(directory);
        for (GroupId group : groups) {
            if (StoppedLogs.isInUse(of(group))) {
                return false;
            }
        }
        if (hasVoters) {
            voter = StoppedVoter.tryLock(directory, node);
            if (voter == null) {
                return false;
            }
        }
        for (GroupId group : groups) {
            try {
                logs.put(group, OfflineLog.own(of(group)));
            } catch (IOException e) {
                if (!StoppedLogs.isDamage(e)) {
                    throw e;
                }
                damaged.add(group);
                warnings.add("the copy of group " + group + " on node " + node + " is not used: " + e.getMessage());
            }
        }
        return true;
    }

    private Path of(GroupId group) {
        return directory.resolve(group.value());
    }

    DirectoryInventory survey() throws IOException {
        List<Copy> copies = new ArrayList<>();
        for (OfflineLog log : logs.values()) {
            if (log.lineage() != null) {
                copies.add(describe(log));
            }
        }
        return new DirectoryInventory(
                node,
                Stream.concat(logs.keySet().stream(), damaged.stream()).toList(),
                copies,
                List.copyOf(warnings),
                voter == null ? null : voter.state(),
                voter == null ? null : voter.replacedState());
    }

    private static Copy describe(OfflineLog log) throws IOException {
        int level = 1;
        SnapshotPosition last = new SnapshotPosition(log.lastIndex(), log.lastEpoch(), 0);
        boolean hasEntries = !log.awaitsSnapshot() && log.lastIndex() >= log.firstIndex();
        for (SnapshotInfo snapshot : log.snapshots()) {
            level = FeatureLevels.combine(level, snapshot.featureLevel());
            if (!hasEntries && snapshot.position().index() == log.snapshotIndex()) {
                last = snapshot.position();
            }
        }
        long millis =
                hasEntries ? log.entries(last.index(), last.index(), 1).get(0).timestamp() : last.timestamp();
        return new Copy(
                log.group(),
                log.replica(),
                Objects.requireNonNull(log.lineage(), "lineage"),
                log.highestEpoch(),
                last.epoch(),
                last.index(),
                millis,
                log.bootCounter(),
                level,
                StoppedLogs.isCopy(log.directory()));
    }

    /** Restores a group beside the node's logs, and returns a survey of this copy alone. */
    DirectoryInventory restore(Restore restore, GroupId group, Operator operator) throws IOException {
        Path staging = directory.resolve(STAGING);
        Path staged = staging.resolve(group.value());
        deleteStaged(staged);
        try {
            restore.node(node)
                    .plan(new MemoryStore(Environment.of(directory)), List.of())
                    .carryOut(staging, operator.progress());
        } catch (RestoreRefusedException e) {
            throw new IOException(e.getMessage(), e);
        }
        restored.add(group);
        try (OfflineLog log = OfflineLog.read(staged)) {
            return new DirectoryInventory(node, List.of(group), List.of(describe(log)), List.of(), null, null);
        }
    }

    /** Deletes what this class has restored and not used. The archive still has it. */
    private static void deleteStaged(Path staged) throws IOException {
        if (Files.exists(staged)) {
            try (Stream<Path> files = Files.walk(staged)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    FileSystemRules.current().delete(file);
                }
            }
        }
    }

    void fence() throws IOException {
        if (voter != null) {
            voter.retire();
        }
    }

    /** Makes the log of a group, or the one that was restored for it, the beginning of a new history. */
    void adopt(GroupId group, UUID lineage, long epoch) throws IOException {
        if (restored.remove(group)) {
            Path staged = directory.resolve(STAGING).resolve(group.value());
            try (OfflineLog log = OfflineLog.own(staged)) {
                log.changeLineage(lineage, epoch);
            }
            OldPeersFile.writeEmpty(directory);
            leave(group, "'ha-admin recover' has restored this group from the archive, which had more");
            StoppedLogs.move(staged, of(group));
            logs.put(group, OfflineLog.own(of(group)));
            deleteStaged(restored.isEmpty() ? directory.resolve(STAGING) : staged);
            return;
        }
        OfflineLog log = Objects.requireNonNull(logs.get(group), "log");
        if (log.awaitsSnapshot()) {
            logs.remove(group);
            log.close();
            StoppedLogs.settle(of(group));
            log = OfflineLog.own(of(group));
            logs.put(group, log);
        }
        log.changeLineage(lineage, epoch);
    }

    /** Writes the voter's file, if the list in these records has a seat for this node. */
    void found(List<VoterRecord> records) throws IOException {
        for (VoterRecord record : records) {
            if (record instanceof VoterRecord.Joined joined
                    && joined.list().seat(node).isPresent()) {
                VoterState state =
                        new VoterState(joined.list().seat(node).orElseThrow().voter());
                records.forEach(state::apply);
                Objects.requireNonNull(voter, "voter").found(state);
            }
        }
    }

    /** Moves the log of a group to {@code left-N}, if there is one. */
    void leave(GroupId group, String why) throws IOException {
        OfflineLog log = logs.remove(group);
        if (log != null) {
            log.close();
            StoppedLogs.setAside(of(group), why);
        } else if (damaged.remove(group)) {
            LeftLog.setAside(of(group), why);
        }
    }

    @Override
    public void close() throws IOException {
        for (OfflineLog log : logs.values()) {
            log.close();
        }
        logs.clear();
        damaged.clear();
        restored.clear();
        warnings.clear();
        if (voter != null) {
            voter.close();
            voter = null;
        }
    }
}
