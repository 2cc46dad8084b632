package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.cluster.Answers;
import dev.handover.archive.internal.restore.HistoryWriter;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.internal.Environment;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterRecords;
import dev.handover.replication.register.internal.RestartRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the changes of registers, and makes them in one transaction. Blocks; not thread-safe. */
final class RestoreCommit {
    private final RestoreSources sources;
    private final Environment environment;
    private final SortedMap<String, StoreTable.Write> writes = new TreeMap<>();
    private final List<GroupId> groups = new ArrayList<>();

    RestoreCommit(RestoreSources sources) {
        this.sources = sources;
        environment = Environment.ofHolder(sources.store);
    }

    /**
     * Adds the change that names a written history in a group's register.
     *
     * @param isClosed whether the next instance may lead at once
     */
    void begin(GroupId group, RestoredHistory history, boolean hasSkips, String reason, boolean isClosed)
            throws IOException {
        TableState present = sources.state(group);
        Configuration before = present.stored();
        int level = before == null ? FeatureLevels.BARRIER_REASON : before.featureLevel();
        ReplicaId absent = new ReplicaId(HistoryWriter.NODE, environment.randomUuid());
        Configuration next = new Configuration(
                history.lineage(),
                history.epoch(),
                absent,
                List.of(absent),
                before == null ? 1 : before.minInSync(),
                hasSkips ? FeatureLevels.withSkippedEntries(level) : level,
                environment.randomUuid(),
                reason,
                before == null ? 0 : before.leaseNanos(),
                List.of(),
                0);
        String name = GroupRecord.name(group);
        Register register = sources.answer(DatabaseRegisters.of(sources.store).read(name));
        byte[] content = RestartRules.restore(
                        present.seen(), next, history.index(), isClosed, environment.currentTimeMillis())
                .apply(register)
                .content();
        if (content == null) {
            throw changedMeanwhile("group " + group);
        }
        groups.add(group);
        write(name, register, content);
    }

    /** Adds the change of a record, which must still be as the sources have read it. */
    void record(String name, byte[] content) throws IOException {
        write(RegisterRecords.PREFIX + name, sources.record(name), content);
    }

    private void write(String name, Register base, byte[] content) {
        long stamp = environment.randomUuid().getLeastSignificantBits(); // never 0
        writes.put(name, new StoreTable.Write(name, base.version(), base.change(), stamp, content));
    }

    /** Makes all changes, or none. */
    void commit() throws IOException {
        sources.checkNothingRuns(groups.isEmpty() ? sources.answer(sources.store.groups()) : groups);
        List<StoreTable.Write> all = List.copyOf(writes.values());
        boolean isStored;
        try {
            isStored = Answers.await(
                    environment, DatabaseRegisters.of(sources.store).writeAll(all));
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + ". The command has taken effect for all groups or for none. Repeat it", e);
        }
        if (!isStored) {
            throw changedMeanwhile("the database");
        }
    }

    private static RefusalException changedMeanwhile(String what) {
        return new RefusalException("an instance or another command has changed " + what
                + " meanwhile. Stop all instances, and repeat the command. Nothing was changed");
    }
}
