package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.cluster.Answers;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.archive.internal.cluster.RestoreEntry;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.register.internal.GroupKind;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterRecords;
import dev.handover.replication.register.internal.RestartRules;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The database and the archive of one restore. Each part is read once. Blocks; not thread-safe. */
final class RestoreSources {
    final DatabaseStore store;
    final ArchiveStore table;
    final WantedState wanted;
    private final Map<GroupId, TableState> states = new HashMap<>();
    private final Map<GroupId, List<RestoreHistory>> histories = new HashMap<>();
    private final Map<GroupId, Boolean> hasCommands = new HashMap<>();
    private final Map<String, Register> records = new HashMap<>();
    private @Nullable List<GroupId> archivedGroups;

    RestoreSources(DatabaseStore store, ArchiveStore table, WantedState wanted) {
        this.store = store;
        this.table = table;
        this.wanted = wanted;
    }

    /** Returns whether the archive is the table, or a folder in it. */
    boolean isInTable() {
        ArchiveStore archive = wanted.archive().store();
        return archive instanceof DatabaseArchiveStore || archive instanceof ReplacedStates;
    }

    ClusterFolder folder() {
        return new ClusterFolder(
                ArchivedState.timeLimited(wanted.archive().store()),
                wanted.archive().keys());
    }

    List<GroupId> archivedGroups() throws IOException {
        if (archivedGroups == null) {
            archivedGroups = RestoreHistory.groups(wanted.archive().store());
        }
        return archivedGroups;
    }

    /** Lists the archived histories of a group, beginning with the one that began last. */
    List<RestoreHistory> histories(GroupId group) throws IOException {
        List<RestoreHistory> found = histories.get(group);
        if (found == null) {
            found = wanted.histories(group);
            histories.put(group, found);
        }
        return found;
    }

    /** Returns false if the archive shows that the group has never had more than leaders, or has nothing of it. */
    boolean hasArchivedCommands(GroupId group) throws IOException {
        Boolean found = hasCommands.get(group);
        if (found == null) {
            found = !ArchivedState.hasOnlyBarriers(wanted.archive(), group);
            hasCommands.put(group, found);
        }
        return found;
    }

    /** @throws RefusalException if the group is not disposable */
    TableState state(GroupId group) throws IOException {
        TableState state = states.get(group);
        if (state == null) {
            Register register = answer(DatabaseRegisters.of(store).read(GroupRecord.name(group)));
            RestartRules.State seen = RestartRules.State.of(register);
            if (seen == null && register.content() != null) {
                throw new RefusalException(
                        "group " + group + " has nodes with data directories, so its restore needs --group and --to");
            }
            state = new TableState(table, group, seen, wanted.time());
            states.put(group, state);
        }
        return state;
    }

    boolean isDisposable(GroupId group) throws IOException {
        return answer(GroupKind.isDisposable(store, group));
    }

    /** Returns whether no instance has served since this restore. */
    boolean isUnused(RestoreEntry restore) throws IOException {
        for (RestoreEntry.Change change : restore.changes()) {
            if (!isDisposable(change.group()) || !state(change.group()).isUnused()) {
                return false;
            }
        }
        return !restore.changes().isEmpty();
    }

    /** Returns the copy of a replaced state; null if it has expired, or is not whole. */
    RestoredHistory.@Nullable Source kept(RestoreEntry restore, RestoreEntry.Change change) throws IOException {
        UUID lineage = change.keptAs();
        RestoreEntry.State replaced = change.replaced();
        if (lineage == null || replaced == null) {
            return null;
        }
        ArchiveSettings place = ArchiveSettings.of(new ReplacedStates(table, restore.keptIn()));
        ArchivedState kept = ArchivedState.newest(place, change.group(), lineage, replaced.index());
        return kept == null || kept.index() < replaced.index() ? null : target -> kept.copyTo(target, 0);
    }

    Register record(String name) throws IOException {
        Register register = records.get(name);
        if (register == null) {
            register = answer(DatabaseRegisters.of(store).read(RegisterRecords.PREFIX + name));
            records.put(name, register);
        }
        return register;
    }

    /** Returns the history that the database has; null if it has none. */
    @Nullable
    ClusterHistory storedHistory() throws IOException {
        byte[] content = record(ClusterHistory.RECORD).content();
        return content == null ? null : ClusterHistory.decode(content);
    }

    void checkNothingRuns(Collection<GroupId> groups) throws IOException {
        CompletableFuture<List<Member>> members = Environment.ofHolder(store).newFuture();
        Registration watch = store.membership().watch(members::complete);
        try {
            List<String> running = answer(members).stream()
                    .filter(member -> groups.stream().anyMatch(member.logs()::containsKey))
                    .map(member -> member.node() + " at " + member.host() + ":" + member.port())
                    .toList();
            if (!running.isEmpty()) {
                throw new RefusalException("the instances " + running + " still run. Stop them, and repeat the command;"
                        + " a killed one counts as running for about 20 s. Nothing was changed");
            }
        } finally {
            watch.close();
        }
    }

    <T> T answer(CompletableFuture<T> future) throws IOException {
        try {
            return Answers.await(Environment.ofHolder(store), future);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ". Repeat the command", e);
        }
    }
}
