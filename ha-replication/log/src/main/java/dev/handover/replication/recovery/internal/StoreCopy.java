package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.register.internal.GroupKind;
import java.io.Flushable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Moves a stopped cluster from one configuration store to another, such as from ZooKeeper to voters or back. The logs
 * of the nodes stay as they are. Blocks.
 *
 * <p>It copies the records, the boot counters and the configurations of all groups, and marks each group in the old
 * store as moved. An instance that is started with the old setting then refuses to continue there. If a call is
 * interrupted, start no node, and repeat it: groups are usable in the old store until they are complete in the new one.
 *
 * <p>Voters can be a source or target while no application runs: witnesses vote in their place ({@code
 * dev.handover.netty.Witness}). New voters are founded for this on nodes with data of groups only if the witnesses were
 * told so.
 */
public final class StoreCopy {
    private final Environment environment;
    private final ConfigurationStore from;
    private final ConfigurationStore to;
    private final Duration timeout;
    private final Map<GroupId, VersionedConfiguration> present = new TreeMap<>();
    private final List<GroupId> moved = new ArrayList<>();
    private final Map<GroupId, VersionedConfiguration> target = new TreeMap<>();
    private boolean begun;

    /**
     * What was done.
     *
     * @param groups that were moved; empty if all had been moved before
     * @param records number of records that the new store has received
     */
    public record Result(List<GroupId> groups, int records) {}

    private StoreCopy(ConfigurationStore from, ConfigurationStore to, Duration timeout) {
        this.environment = Environment.ofHolder(from instanceof Environment.Holder ? from : to);
        this.from = from;
        this.to = to;
        this.timeout = timeout;
    }

    /**
     * Moves all groups.
     *
     * @param from the store that the nodes have used; not closed by this class
     * @param to the store that they shall use; not closed by this class
     * @param timeout for each answer of a store
     * @throws RecoveryRefusedException if a node runs with a group, a group is disposable, the old store has no groups,
     *     or the new one has others; nothing was changed
     * @throws IOException if a store does not answer any more, or a node has started meanwhile; repeat the call then
     */
    public static Result run(ConfigurationStore from, ConfigurationStore to, Duration timeout)
            throws IOException, RecoveryRefusedException {
        return run(from, to, timeout, () -> {});
    }

    /**
     * Moves all groups to a store that keeps its changes in memory until it is flushed.
     *
     * @param target is flushed when the new store is complete, before the old one is marked
     */
    public static Result run(ConfigurationStore from, ConfigurationStore to, Duration timeout, Flushable target)
            throws IOException, RecoveryRefusedException {
        StoreCopy copy = new StoreCopy(from, to, timeout);
        copy.checkNoneIsDisposable(from);
        copy.checkNoneIsDisposable(to);
        copy.checkNobodyRuns(from);
        copy.checkNobodyRuns(to);
        copy.readGroups();
        copy.checkMoved();
        if (copy.present.isEmpty()) {
            return new Result(List.of(), 0);
        }
        copy.checkTarget();
        return copy.carryOut(target);
    }

    private static String name(ConfigurationStore store) {
        return store.description().name();
    }

    private void checkNoneIsDisposable(ConfigurationStore store) throws IOException, RecoveryRefusedException {
        for (GroupId group : answer(store.groups(), store, "list the groups")) {
            if (answer(GroupKind.isDisposable(store, group), store, "return the configuration of group " + group)) {
                throw new RecoveryRefusedException("group " + group + " in " + name(store) + " is disposable, and only"
                        + " a database can keep such a group. To move it to another database, stop all instances, and"
                        + " copy the tables handover_store and handover_archive. To give up its state, run 'ha-admin"
                        + " group forget " + group + " " + store.adminOptions() + "'. Nothing was changed");
            }
        }
    }

    private void checkNobodyRuns(ConfigurationStore store) throws IOException, RecoveryRefusedException {
        CompletableFuture<List<Member>> first = new CompletableFuture<>();
        Registration watch = store.membership().watch(first::complete);
        List<Member> members;
        try {
            members = answer(first, store, "list the running nodes");
        } finally {
            watch.close();
        }
        for (Member member : members) {
            if (!member.logs().isEmpty()) {
                throw new RecoveryRefusedException("node " + member.node() + " runs with groups "
                        + member.logs().keySet() + ", announced in " + name(store) + " at " + member.host() + ":"
                        + member.port() + ". Stop all nodes first; one that was killed stays announced for some"
                        + " seconds. Nothing was changed");
            }
        }
    }

    private void readGroups() throws IOException, RecoveryRefusedException {
        for (GroupId group : answer(from.groups(), from, "list the groups")) {
            read(from, group).ifPresent(stored -> {
                if (MovedGroup.isMark(stored.configuration())) {
                    moved.add(group);
                } else {
                    present.put(group, stored);
                }
            });
        }
        for (GroupId group : answer(to.groups(), to, "list the groups")) {
            read(to, group).ifPresent(stored -> target.put(group, stored));
        }
        if (present.isEmpty() && moved.isEmpty()) {
            throw new RecoveryRefusedException(
                    name(from) + " (" + from.description().option() + ") "
                            + (from.description().isPlural() ? "have" : "has")
                            + " no group to copy; check the options. Nothing was changed");
        }
    }

    private Optional<VersionedConfiguration> read(ConfigurationStore store, GroupId group) throws IOException {
        return answer(store.read(group), store, "return the configuration of group " + group);
    }

    private <T> T answer(CompletableFuture<T> future, ConfigurationStore store, String what) throws IOException {
        String remedy = begun
                ? ". The copy is not complete: start no node, and repeat the command"
                : ". Bring the store back first; nothing was changed";
        try {
            return environment.get(future, TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(name(store) + " could not " + what + ": " + cause.getMessage() + remedy, cause);
        } catch (TimeoutException e) {
            throw new IOException(name(store) + " did not " + what + " within " + timeout + remedy, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted" + remedy, e);
        }
    }

    private void checkMoved() throws IOException, RecoveryRefusedException {
        for (GroupId group : moved) {
            VersionedConfiguration there = target.get(group);
            if (there == null || MovedGroup.isMark(there.configuration())) {
                Configuration mark = read(from, group).orElseThrow().configuration();
                throw new RecoveryRefusedException(
                        "group " + group + " was " + mark.reason() + " before, and is not in " + name(to) + " ("
                                + to.description().option() + "). Nothing was changed");
            }
        }
    }

    private void checkTarget() throws RecoveryRefusedException {
        for (Map.Entry<GroupId, VersionedConfiguration> one : target.entrySet()) {
            Configuration there = one.getValue().configuration();
            if (!moved.contains(one.getKey()) && !MovedGroup.isMark(there) && !MovedGroup.isUnused(there)) {
                throw new RecoveryRefusedException("group " + one.getKey() + " is in use in " + name(to)
                        + ", in epoch " + there.epoch() + ": is it the right place? If a copy was interrupted, and"
                        + " nodes have run with the new store since, remove the group from the old one with 'ha-admin"
                        + " group forget " + one.getKey() + " "
                        + from.description().option()
                        + "'. Nothing was changed");
            }
        }
    }

    private Result carryOut(Flushable copied) throws IOException {
        begun = true;
        // Once a group is marked, the records are complete, and may be newer in the new store.
        int records = moved.isEmpty() ? copyRecords() : 0;
        for (Map.Entry<GroupId, VersionedConfiguration> one : present.entrySet()) {
            copyBoots(one.getKey());
            store(
                    to,
                    one.getKey(),
                    target.get(one.getKey()),
                    MovedGroup.copy(environment, one.getValue().configuration()));
        }
        for (Map.Entry<GroupId, VersionedConfiguration> one : target.entrySet()) {
            if (!moved.contains(one.getKey()) && !present.containsKey(one.getKey())) { // removed since it was moved
                GroupRemoval.remove(
                        environment, to, one.getKey(), one.getValue().version(), timeout);
            }
        }
        copied.flush();
        for (Map.Entry<GroupId, VersionedConfiguration> one : present.entrySet()) {
            store(
                    from,
                    one.getKey(),
                    one.getValue(),
                    MovedGroup.mark(environment, one.getValue().configuration(), to.description()));
        }
        return new Result(List.copyOf(present.keySet()), records);
    }

    private void copyBoots(GroupId group) throws IOException {
        String what = "record the boots of group " + group;
        Map<ReplicaId, Long> there = answer(to.bootCounters(group), to, what);
        List<CompletableFuture<Long>> recorded = new ArrayList<>();
        answer(from.bootCounters(group), from, "list the boots of group " + group)
                .forEach((replica, counter) -> {
                    if (counter > there.getOrDefault(replica, 0L)) { // the same one again would condemn the replica
                        recorded.add(to.recordBoot(group, replica, counter));
                    }
                });
        for (CompletableFuture<Long> one : recorded) {
            answer(one, to, what);
        }
    }

    private void store(
            ConfigurationStore store, GroupId group, @Nullable VersionedConfiguration before, Configuration next)
            throws IOException {
        int version = before == null ? ConfigurationStore.NOT_EXISTING : before.version();
        CasOutcome outcome =
                answer(store.compareAndSet(group, version, next), store, "store the configuration of group " + group);
        if (outcome instanceof CasOutcome.Conflict) {
            throw new IOException("group " + group + " has changed in " + name(store)
                    + " meanwhile: has a node started? Stop all nodes, and repeat the command");
        } else if (outcome instanceof CasOutcome.InDoubt doubt) {
            throw new IOException(
                    name(store) + " did not answer: " + doubt.cause() + ". Start no node, and repeat the command");
        }
    }

    // ---- records

    /** Returns the number of records that were written. */
    private int copyRecords() throws IOException {
        SortedSet<String> names = answer(from.records().names(), from, "list the records");
        int written = 0;
        for (String name : names) {
            Optional<VersionedRecord> source = record(from, name);
            Optional<VersionedRecord> there = record(to, name);
            if (source.isPresent()
                    && !there.map(record ->
                                    Arrays.equals(record.content(), source.get().content()))
                            .orElse(false)) {
                int version = there.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
                check(
                        name,
                        to.records().compareAndSet(name, version, source.get().content()));
                written++;
            }
        }
        boolean returns = target.values().stream().anyMatch(stored -> MovedGroup.isMark(stored.configuration()));
        if (returns) { // records that were deleted since the groups were moved from there
            for (String name : answer(to.records().names(), to, "list the records")) {
                Optional<VersionedRecord> old = names.contains(name) ? Optional.empty() : record(to, name);
                if (old.isPresent()) {
                    check(name, to.records().delete(name, old.get().version()));
                }
            }
        }
        return written;
    }

    private Optional<VersionedRecord> record(ConfigurationStore store, String name) throws IOException {
        return answer(store.records().read(name), store, "return record " + name);
    }

    private void check(String name, CompletableFuture<RecordOutcome> change) throws IOException {
        RecordOutcome outcome = answer(change, to, "store record " + name);
        if (!(outcome instanceof RecordOutcome.Applied)) {
            throw new IOException("record " + name + " could not be stored in " + name(to) + ": " + outcome
                    + ". Start no node, and repeat the command");
        }
    }
}
