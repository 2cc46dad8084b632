package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchivedState;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.HistoryWriter;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.io.IoErrors;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.internal.RestoreCleanup;
import dev.handover.replication.protocol.FeatureLevels;
import dev.handover.replication.recovery.GroupRemoval;
import dev.handover.replication.recovery.SkippedEntries;
import dev.handover.replication.register.GroupRecord;
import dev.handover.replication.register.Register;
import dev.handover.replication.register.RegisterChange;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.RestartRules;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Restores disposable groups into their database (D10). It writes a new history of each group into the archive's table,
 * and then names them in the registers. The next instance continues from there as after any other stop, so this class
 * never starts a replica. Planning changes nothing, and an interrupted restore can be repeated. Blocks; not
 * thread-safe.
 */
public final class TableRestore {
    /**
     * The restore of one group.
     *
     * @param seen null if the register is empty
     * @param startsAtOnce whether the last instance has stopped in order, so that no store lease can be left
     */
    public record Step(RestorePlan plan, RestartRules.@Nullable State seen, boolean startsAtOnce) {}

    private final Environment environment;
    private final DatabaseStore store;
    private final ArchiveStore table;
    private final WantedState wanted;
    private final Consumer<String> remarks;

    /** Creates a restore, which closes neither store. */
    public TableRestore(DatabaseStore store, ArchiveStore table, WantedState wanted, Consumer<String> remarks) {
        environment = store.environment();
        this.store = store;
        this.table = table;
        this.wanted = wanted;
        this.remarks = remarks;
    }

    /**
     * Finds the states. A refusal names the problems of all groups.
     *
     * @param only null for all groups
     * @param onlyLost whether to leave the groups of which the database has all that the archive has
     */
    public List<Step> plan(@Nullable GroupId only, boolean onlyLost) throws IOException {
        return plan(only, onlyLost, false);
    }

    /** Does the same while instances may run. The steps are only to be shown. */
    public List<Step> preview(@Nullable GroupId only, boolean onlyLost) throws IOException {
        return plan(only, onlyLost, true);
    }

    private List<Step> plan(@Nullable GroupId only, boolean onlyLost, boolean isPreview) throws IOException {
        Set<GroupId> groups = new TreeSet<>(
                only == null ? RestoreHistory.groups(wanted.archive().store()) : List.of(only));
        if (groups.isEmpty()) {
            throw new RefusalException("nothing is archived in "
                    + wanted.archive().store().location() + "; check the directory or prefix");
        } else if (only == null) {
            groups.addAll(answer(store.groups()));
        }
        if (!isPreview) {
            checkNothingRuns(groups);
        }
        List<Step> steps = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Set<UUID> unknown = new TreeSet<>(wanted.lineages());
        for (GroupId group : groups) {
            List<RestoreHistory> histories = wanted.histories(group);
            histories.forEach(history -> unknown.remove(history.lineage()));
            try {
                plan(group, histories, only != null, onlyLost).ifPresent(steps::add);
            } catch (RestoreRefusedException | RefusalException | WantedState.UndecidedException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        unknown.forEach(lineage -> problems.add("the archive has no history " + lineage + " of " + groups));
        if (!problems.isEmpty()) {
            throw new RefusalException(String.join(". Also, ", problems) + ". Nothing was changed"
                    + (only == null ? ". 'archive restore --group' restores a single group" : ""));
        }
        return steps;
    }

    private Optional<Step> plan(GroupId group, List<RestoreHistory> histories, boolean isNamed, boolean onlyLost)
            throws IOException, RestoreRefusedException {
        Register register = answer(store.registers().read(GroupRecord.name(group)));
        RestartRules.State seen = RestartRules.State.of(register);
        if (seen == null && register.content() != null) {
            throw new RefusalException(
                    "group " + group + " has nodes with data directories, so its restore needs --group and --to");
        }
        Configuration stored = seen == null ? null : seen.configuration();
        String unchanged = isNamed ? "" : whyUnchanged(group, stored, histories);
        if (unchanged.isEmpty()
                && onlyLost
                && seen != null
                && stored != null
                && !new TableState(table, group, stored, seen.group()).isBehind(histories.get(0))) {
            unchanged = "the database has its newest state";
        }
        if (!unchanged.isEmpty()) {
            remarks.accept("Group " + group + " stays as it is: " + unchanged + ".");
            return Optional.empty();
        }
        boolean isOutdated =
                stored != null && !histories.isEmpty() && histories.get(0).epoch() > stored.epoch();
        boolean isElection = stored == null && !isNamed && ArchivedState.hasOnlyBarriers(wanted.archive(), group);
        RestorePlan plan =
                (isElection ? WantedState.newest(wanted.archive()) : wanted).plan(group, store, histories, isOutdated);
        return Optional.of(new Step(plan, seen, seen != null && seen.group().isClosed() && !isOutdated));
    }

    /** Returns why a restore of all groups leaves this one out; empty if it does not. */
    private String whyUnchanged(GroupId group, @Nullable Configuration stored, List<RestoreHistory> histories)
            throws IOException {
        Instant time = wanted.time();
        if (histories.isEmpty()) {
            return "the archive has nothing of it";
        } else if (stored == null) {
            return answer(GroupRemoval.wasCarriedOut(store, group)) ? "it was removed" : "";
        } else if (ArchivedState.hasOnlyBarriers(wanted.archive(), group)) {
            return "the archive has no command of it";
        }
        List<RestoreHistory.States> first = histories.get(histories.size() - 1).states();
        boolean beganLater = time != null
                && !first.isEmpty()
                && first.get(0).from() == 0
                && first.get(0).fromTime().isAfter(time);
        return beganLater ? "it began after that time, at " + first.get(0).fromTime() : "";
    }

    private void checkNothingRuns(Collection<GroupId> groups) throws IOException {
        CompletableFuture<List<Member>> members = environment.newFuture();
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

    /** Makes the changes. All copies are complete before the first group changes. */
    public void carryOut(
            List<Step> steps, Supplier<RestoreCleanup> cleanups, Function<GroupId, Consumer<RestoreProgress>> progress)
            throws IOException {
        List<RestoredHistory> written = new ArrayList<>();
        for (Step step : steps) {
            keepReplaced(step);
            RestartRules.State seen = step.seen();
            DisposableGroup.Notice notice = seen == null ? null : seen.group().notice();
            long epoch = Math.max(step.plan().firstEpoch().epoch(), notice == null ? 0 : notice.lostEpoch() + 1);
            written.add(RestoredHistory.write(
                    step.plan(),
                    epoch,
                    table,
                    cleanups.get(),
                    environment,
                    progress.apply(step.plan().group())));
        }
        checkNothingRuns(steps.stream().map(step -> step.plan().group()).toList());
        for (int i = 0; i < steps.size(); i++) {
            begin(steps.get(i), written.get(i));
        }
    }

    /** The result of a restore that no instance has used is not kept, so a repetition does not hide the original. */
    private void keepReplaced(Step step) throws IOException {
        RestartRules.State seen = step.seen();
        Configuration stored = seen == null ? null : seen.configuration();
        if (seen != null && stored != null && !stored.leader().node().equals(HistoryWriter.NODE)) {
            remarks.accept("Keeping the present state of group " + step.plan().group() + ".");

            ReplacedStates place = new ReplacedStates(table, wanted.keptIn());
            new TableState(table, step.plan().group(), stored, seen.group()).keep(place, environment, remarks);
        }
    }

    private void begin(Step step, RestoredHistory history) throws IOException {
        RestorePlan plan = step.plan();
        Configuration before = plan.replaced().orElse(null);
        ReplicaId absent = new ReplicaId(HistoryWriter.NODE, environment.randomUuid());
        Configuration next = new Configuration(
                history.lineage(),
                history.epoch(),
                absent,
                List.of(absent),
                before == null ? 1 : before.minInSync(),
                before == null ? FeatureLevels.BARRIER_REASON : before.featureLevel(),
                environment.randomUuid(),
                ArchivedState.RESTORED + "; " + plan.loss(),
                before == null ? 0 : before.leaseNanos());
        RegisterChange<Boolean> change = RestartRules.restore(
                step.seen(), next, history.index(), step.startsAtOnce(), environment.currentTimeMillis());
        if (!answer(store.registers().change(GroupRecord.name(plan.group()), change))) {
            throw new RefusalException("an instance or another command has changed group " + plan.group()
                    + " meanwhile. Only the groups before it are restored. Stop all instances, and repeat the command");
        }
        answer(SkippedEntries.forgetAfter(store, plan.group(), next, plan.loss().index()));
    }

    private <T> T answer(CompletableFuture<T> future) throws IOException {
        try {
            return environment.get(future, WantedState.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the database did not answer: " + IoErrors.reason(e) + ". Repeat the command", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the restore was interrupted. Repeat the command", e);
        }
    }
}
