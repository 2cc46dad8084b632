package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.replication.protocol.internal.SpareSetting;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.FirstEpochs.Missing;
import dev.handover.replication.register.internal.GroupKind;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Starts a new history of a group from a replica that cannot take over by itself (R13): one that was not in sync, or
 * the only in-sync one that is left of a group whose commits did not wait for all (R26). Commands that this replica
 * lacks are lost, and it cannot be determined which they are. {@link #plan} only checks;
 * {@link #carryOut} makes the change. Not thread-safe; blocks.
 *
 * <p>The store is changed first, then the directory. If the process ends between the two, repeat the call.
 */
public final class ForcedRecovery implements Closeable {
    private final Environment environment;
    private final OfflineLog log;
    /** The copies that were named and are in the in-sync set, if one of them alone may lack committed entries. */
    private final Set<ReplicaId> inSyncCopies = new TreeSet<>();

    private final ConfigurationStore store;
    private final Duration timeout;
    private final @Nullable VersionedConfiguration found;
    private final boolean storeWasLost;
    private final boolean restored;
    private final boolean begun;
    private final boolean done;
    private final Instant now;
    /** The highest epoch in the store and in all copies that were named. */
    private long knownEpoch;

    private boolean otherSiteMayHaveLed;

    private ForcedRecovery(
            OfflineLog log,
            ConfigurationStore store,
            Duration timeout,
            @Nullable VersionedConfiguration found,
            boolean storeWasLost,
            boolean restored) {
        environment = Environment.of(log.directory());
        now = environment.now();
        this.log = log;
        this.store = store;
        this.timeout = timeout;
        this.found = found;
        this.storeWasLost = storeWasLost;
        this.restored = restored;
        done = !restored
                && found != null
                && isFromThis(found.configuration(), log)
                && isOfItsLineage(found.configuration(), log);
        begun = found != null
                && isFromThis(found.configuration(), log)
                && !isOfItsLineage(found.configuration(), log)
                && found.configuration().reason().contains("of lineage " + log.lineage() + " ");
    }

    /**
     * Checks whether a forced recovery is necessary. The directory stays locked until {@link #close}.
     *
     * @param directory directory of the chosen replica, whose node must be stopped
     * @param store is not closed by this class
     * @param storeWasLost whether the operator says that the configuration store was lost, wiped or rolled back
     * @param copies directories of the group's other replicas that can be read here, whose nodes must be stopped. The
     *     recovery is refused if one of them has more entries
     * @param others addresses of the group's other nodes. A node that cannot reach the store may still serve (R14), and
     *     can only be found by connecting to it
     * @param timeout for each answer of the store and each connection
     * @throws RecoveryRefusedException if it is not necessary
     * @throws IOException if the directory is in use, is damaged or has no log
     */
    public static ForcedRecovery plan(
            Path directory,
            ConfigurationStore store,
            boolean storeWasLost,
            List<Path> copies,
            List<InetSocketAddress> others,
            Duration timeout)
            throws IOException, RecoveryRefusedException {
        return plan(OfflineLog.own(directory), store, storeWasLost, false, copies, others, timeout);
    }

    /**
     * Like {@link #plan}, for a directory that was restored from a backup because all data directories of the group are
     * lost. Such a copy may be of a replica in the in-sync set, and its node may have started since the copy was made;
     * both are accepted here. {@link #carryOut} then also removes the group's boot records, which would refuse the
     * copy.
     */
    public static ForcedRecovery planFromBackup(
            Path directory,
            ConfigurationStore store,
            boolean storeWasLost,
            List<Path> copies,
            List<InetSocketAddress> others,
            Duration timeout)
            throws IOException, RecoveryRefusedException {
        return plan(OfflineLog.own(directory), store, storeWasLost, true, copies, others, timeout);
    }

    private static ForcedRecovery plan(
            OfflineLog log,
            ConfigurationStore store,
            boolean storeWasLost,
            boolean restored,
            List<Path> copies,
            List<InetSocketAddress> others,
            Duration timeout)
            throws IOException, RecoveryRefusedException {
        try {
            ForcedRecovery planned = plan(log, store, storeWasLost, restored, timeout);
            if (planned.done) {
                return planned;
            }
            checkNobodyListens(planned.environment, others, members(planned.environment, store, timeout), timeout);
            for (Path copy : copies) {
                planned.compareWith(copy);
            }
            return planned;
        } catch (IOException | RecoveryRefusedException | RuntimeException e) {
            log.close();
            throw e;
        }
    }

    private static ForcedRecovery plan(
            OfflineLog log, ConfigurationStore store, boolean storeWasLost, boolean restored, Duration timeout)
            throws IOException, RecoveryRefusedException {
        Environment environment = Environment.of(log.directory());
        GroupId group = log.group();
        checkHasDirectories(environment, store, group, timeout);
        if (log.lineage() == null || log.lastIndex() == 0) {
            throw new RecoveryRefusedException("the log of group " + group + " in " + log.directory()
                    + " is empty: there is nothing to recover. Choose the copy with the longest log"
                    + " ('ha-admin log verify')");
        }
        if (log.awaitsSnapshot()) {
            throw new RecoveryRefusedException("the snapshot at index " + log.snapshotIndex() + " in "
                    + log.directory() + " was received, but is not installed yet;"
                    + " start this node once, stop it, and try again. Nothing was changed");
        }
        VersionedConfiguration found = answer(environment, store.read(group), timeout, "read the configuration")
                .orElse(null);
        ForcedRecovery planned = new ForcedRecovery(log, store, timeout, found, storeWasLost, restored);
        planned.knownEpoch = Math.max(
                log.highestEpoch(),
                found == null
                        ? RemovalNote.epoch(environment, store, group, timeout)
                        : found.configuration().epoch());
        planned.otherSiteMayHaveLed = storeWasLost && hasGivenWay(log.directory());
        boolean isHalfRestored = restored && found == null && wasRemovedForRestore(environment, store, group, timeout);
        if (!planned.begun && !planned.done && !isHalfRestored) {
            checkConfiguration(found == null ? null : found.configuration(), log, storeWasLost, restored);
        }
        if (!planned.done) {
            checkNobodyRuns(
                    members(environment, store, timeout),
                    group,
                    "If it can serve, no forced recovery is needed. Otherwise stop it (a killed node stays announced"
                            + " for some seconds) and compare its log with 'ha-admin log verify': the longest copy"
                            + " is the one to recover");
        }
        return planned;
    }

    /** Refuses a disposable group, because none of its nodes could start with a recovered directory. */
    static void checkHasDirectories(Environment environment, ConfigurationStore store, GroupId group, Duration timeout)
            throws RecoveryRefusedException {
        if (answer(environment, GroupKind.isDisposable(store, group), timeout, "read the configuration")) {
            throw new RecoveryRefusedException("group " + group + " is disposable, so its instances have no data"
                    + " directory. Start an instance: it continues from the archive by itself. For an earlier state,"
                    + " run 'ha-admin archive restore' without --to. To give up the state,"
                    + " or to give the group to nodes with data directories, stop all instances and run 'ha-admin"
                    + " group forget " + group + " " + store.adminOptions() + "' first. Nothing was changed");
        }
    }

    private static boolean wasRemovedForRestore(
            Environment environment, ConfigurationStore store, GroupId group, Duration timeout)
            throws RecoveryRefusedException {
        return answer(environment, RemovalNote.read(store, group), timeout, "tell whether the group was removed")
                .filter(RemovalNote::isForRestore)
                .isPresent();
    }

    /** Returns whether this site has ever set a log aside for the other one. It may be the log that is recovered. */
    private static boolean hasGivenWay(Path directory) throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, "left-[0-9]*")) {
            return left.iterator().hasNext();
        }
    }

    /**
     * Refuses the recovery if the other copy has more. The epoch counts before the index: of two copies with the same
     * history, the one that ends in the later epoch is newer, even if its log is shorter (R3).
     */
    private void compareWith(Path directory) throws IOException, RecoveryRefusedException {
        if (directory.toRealPath().equals(log.directory())) {
            throw new RecoveryRefusedException(
                    directory + " is the copy that is to be recovered; name only the others");
        }
        try (OfflineLog other = OfflineLog.read(directory)) {
            if (!other.group().equals(group())) {
                throw new RecoveryRefusedException(
                        other.directory() + " holds the log of group " + other.group() + ", not of " + group());
            }
            knownEpoch = Math.max(knownEpoch, other.highestEpoch());
            if (other.lineage() == null || begun || isLeftBehind(other)) {
                return; // it never had a lineage, or the new history has already begun and only has to be completed
            }
            if (!Objects.equals(other.lineage(), log.lineage())) {
                throw new RecoveryRefusedException(
                        other.directory() + " is of lineage " + other.lineage() + ", this copy of "
                                + log.lineage() + ": they cannot be compared. Find out which history the group had last"
                                + " ('ha-admin config show'), and leave the other one out");
            }
            if (!restored
                    && found != null
                    && found.configuration().isInSync(other.replica())
                    && found.configuration().epoch() >= other.highestEpoch()) {
                checkNotEnough(found.configuration(), other);
            }
            if (other.awaitsSnapshot()) {
                throw new RecoveryRefusedException(
                        "the snapshot at index " + other.snapshotIndex() + " in " + other.directory()
                                + " was received, but is not installed yet; start that node once, stop it, and try"
                                + " again");
            }
            boolean holdsMore = other.lastEpoch() != log.lastEpoch()
                    ? other.lastEpoch() > log.lastEpoch()
                    : other.lastIndex() > log.lastIndex();
            if (holdsMore) {
                throw new RecoveryRefusedException("the copy in " + other.directory() + " ends at index "
                        + other.lastIndex() + " of epoch " + other.lastEpoch() + ", this one at index "
                        + log.lastIndex()
                        + " of epoch " + log.lastEpoch() + ": recover that one");
            }
        }
    }

    /** Returns whether an earlier run has begun the present history from this backup, in place of that copy's. */
    private boolean isLeftBehind(OfflineLog other) {
        return found != null
                && isFromThis(found.configuration(), log)
                && isOfItsLineage(found.configuration(), log)
                && !isOfItsLineage(found.configuration(), other);
    }

    /** Refuses if the group can continue without loss, because this other in-sync copy exists. */
    private void checkNotEnough(Configuration configuration, OfflineLog other) throws RecoveryRefusedException {
        if (!configuration.commitsWithoutOne()) {
            throw new RecoveryRefusedException(other.replica() + " in " + other.directory()
                    + " is in the in-sync set: it has everything that was acknowledged. Start its node;"
                    + " it takes over by itself");
        }
        inSyncCopies.add(other.replica());
        if (configuration.isInSync(log.replica())) {
            inSyncCopies.add(log.replica());
        }
        if (inSyncCopies.size() > 1) {
            throw new RecoveryRefusedException(inSyncCopies
                    + " are in the in-sync set: together they have everything that was acknowledged. Start their"
                    + " nodes; one of them takes over by itself");
        }
    }

    /** Returns whether a forced recovery of this replica has stored the configuration, which has not changed since. */
    private static boolean isFromThis(Configuration configuration, OfflineLog log) {
        return configuration.isForcedRecovery()
                && configuration.leader().equals(log.replica())
                && configuration.inSync().size() == 1;
    }

    private static boolean isOfItsLineage(Configuration configuration, OfflineLog log) {
        return configuration.lineage().equals(log.lineage());
    }

    private static void checkConfiguration(
            @Nullable Configuration configuration, OfflineLog log, boolean storeWasLost, boolean restored)
            throws RecoveryRefusedException {
        if (configuration == null) {
            if (!storeWasLost) {
                throw new RecoveryRefusedException("the configuration store knows no group " + log.group()
                        + ": is it the right one, with the right cluster name? If it was wiped, restore it from a"
                        + " backup;"
                        + " if there is none, add --store-was-lost");
            }
            return;
        }
        if (!Objects.equals(configuration.lineage(), log.lineage())) {
            throw new RecoveryRefusedException("the log is of lineage " + log.lineage() + ", group " + log.group()
                    + " of lineage " + configuration.lineage()
                    + ": the group has continued without this copy. "
                    + RebuildAdvice.of(configuration, log.replica()));
        }
        if (configuration.epoch() < log.highestEpoch() && !storeWasLost) {
            throw new RecoveryRefusedException("the configuration store is at epoch " + configuration.epoch()
                    + ", this replica has seen epoch " + log.highestEpoch()
                    + ": the store was rolled back. Restore its newest state; if that is lost, add --store-was-lost");
        }
        if (!restored
                && configuration.isInSync(log.replica())
                && !configuration.commitsWithoutOne() // otherwise it cannot take over alone (R26)
                && configuration.epoch() >= log.highestEpoch()) {
            throw new RecoveryRefusedException(log.replica() + " is in the in-sync set " + configuration.inSync()
                    + ": it has everything that was acknowledged, so there is nothing to recover, or the recovery is"
                    + " already done."
                    + " Start its node; it takes over by itself. If this directory was restored from a backup, do not"
                    + " start it: add --restored-backup");
        }
    }

    /** @param remedy what to do if a node runs */
    static void checkNobodyRuns(List<Member> members, GroupId group, String remedy) throws RecoveryRefusedException {
        for (Member member : members) {
            UUID other = member.logs().get(group);
            if (other != null) {
                throw new RecoveryRefusedException("node " + member.node() + " runs with replica "
                        + new ReplicaId(member.node(), other) + " of group " + group + ", announced at "
                        + member.host()
                        + ":" + member.port() + ". " + remedy);
            }
        }
    }

    /**
     * Refuses if a process listens at one of the addresses, unless it is announced there: such a node reaches the
     * store, and its announcement shows whether it has the group. It can be a voter without groups.
     */
    static void checkNobodyListens(
            Environment environment, List<InetSocketAddress> others, List<Member> members, Duration timeout)
            throws RecoveryRefusedException {
        for (InetSocketAddress other : others) {
            if (!FormerLeader.isAnnounced(other.getHostString() + ":" + other.getPort(), members)) {
                checkNobodyListens(PortProbe.of(environment), other, timeout);
            }
        }
    }

    private static void checkNobodyListens(PortProbe probe, InetSocketAddress other, Duration timeout)
            throws RecoveryRefusedException {
        try {
            probe.connect(other, (int) Math.min(TimeUnit.MILLISECONDS.convert(timeout), Integer.MAX_VALUE));
        } catch (IOException e) {
            return; // no process listens there, as required
        }
        throw new RecoveryRefusedException("a process listens at " + other
                + ": a node that serves without the configuration store would lose what it acknowledges. Stop"
                + " it first");
    }

    static List<Member> members(Environment environment, ConfigurationStore store, Duration timeout)
            throws RecoveryRefusedException {
        CompletableFuture<List<Member>> first = new CompletableFuture<>();
        Registration watch = store.membership().watch(first::complete);
        try {
            return answer(environment, first, timeout, "return the running nodes");
        } finally {
            watch.close();
        }
    }

    static <T> T answer(Environment environment, CompletableFuture<T> future, Duration timeout, String what)
            throws RecoveryRefusedException {
        try {
            return environment.get(future, TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new RecoveryRefusedException("the configuration store could not " + what + ": "
                    + Objects.requireNonNullElse(e.getCause(), e) + ". Bring it back first; nothing was changed");
        } catch (TimeoutException e) {
            throw new RecoveryRefusedException("the configuration store did not " + what + " within " + timeout
                    + ". Bring it back first; nothing was changed");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RecoveryRefusedException("interrupted; nothing was changed");
        }
    }

    /** Returns the highest epoch that the chosen replica has adopted. */
    public long highestEpoch() {
        return log.highestEpoch();
    }

    /**
     * Declares that the group had a second site, which is lost for good. The new history then begins above the epochs
     * that this site may have had.
     */
    public ForcedRecovery otherSiteWasLost() {
        otherSiteMayHaveLed = true;
        return this;
    }

    /**
     * Returns the epoch with which the new history will begin. Check {@link FirstEpoch#displacesOtherSite} before
     * {@link #carryOut} if the group has a second site.
     *
     * @throws RecoveryRefusedException if there is no higher one
     */
    public FirstEpoch firstEpoch() throws RecoveryRefusedException {
        long stored = found == null ? 0 : found.configuration().epoch();
        if (done || begun && !restored) {
            return new FirstEpoch(stored, false, "Epochs continue at " + stored + ", which an earlier run has stored.");
        }
        Missing missing = otherSiteMayHaveLed
                ? Missing.TURNS
                : storeWasLost || stored < knownEpoch ? Missing.EPOCHS : Missing.NOTHING;
        return FirstEpochs.after(knownEpoch, missing, now);
    }

    /** Returns the group, whose name the operator must confirm. */
    public GroupId group() {
        return log.group();
    }

    /**
     * Returns whether this replica was already recovered and has not been started since. Then {@link #carryOut} changes
     * nothing: start the node.
     */
    public boolean isDone() {
        return done;
    }

    /** Returns what may be lost, in words. */
    public String loss() {
        String end = "the log of " + log.replica() + " of lineage " + log.lineage() + " ends at index "
                + log.lastIndex() + " of epoch " + log.lastEpoch();
        if (found == null) {
            return end + "; the configuration was lost, so it is unknown what other replicas acknowledged after it";
        }
        Configuration configuration = found.configuration();
        List<ReplicaId> others = new ArrayList<>(configuration.inSync());
        if (configuration.commitsWithoutOne()) {
            others.remove(log.replica());
        }
        return end + "; what " + others + " acknowledged after it, up to epoch " + configuration.epoch() + ", is lost";
    }

    /**
     * Makes the change: the group gets a new lineage, which this replica leads alone from its next start on. Replicas
     * of the old lineage then refuse to start with their data.
     *
     * @param confirmation must be the group's name
     * @return the configuration that was stored
     * @throws RecoveryRefusedException if the confirmation is wrong, or the configuration has changed meanwhile
     * @throws IOException if the answer of the store was lost, or the directory could not be written; repeat the call
     *     then
     */
    public Configuration carryOut(String confirmation) throws IOException, RecoveryRefusedException {
        if (!confirmation.equals(group().value())) {
            throw new RecoveryRefusedException(
                    "'" + confirmation + "' is not the group's name, " + group() + "; nothing was changed");
        }
        if (done && found != null) {
            return found.configuration();
        }
        Configuration next = begun && !restored && found != null ? found.configuration() : store();
        log.changeLineage(next.lineage(), Math.max(next.epoch(), log.highestEpoch()));
        return next;
    }

    /** The snapshots have the level if the store has lost it. */
    private int featureLevel(@Nullable Configuration base) throws IOException {
        int level = base == null ? FeatureLevels.NEWEST : Math.max(base.featureLevel(), FeatureLevels.BARRIER_REASON);
        for (SnapshotInfo snapshot : log.snapshots()) {
            level = FeatureLevels.combine(level, snapshot.featureLevel());
        }
        return level;
    }

    private Configuration store() throws IOException, RecoveryRefusedException {
        Configuration base = found == null ? null : found.configuration();
        Configuration next = new Configuration(
                SpareSetting.lineageAfter(log.lineage(), environment.randomUuid()),
                firstEpoch().epoch(),
                log.replica(),
                List.of(log.replica()),
                base == null ? 1 : base.minInSync(),
                featureLevel(base),
                environment.randomUuid(),
                Configuration.FORCED_RECOVERY + ": " + loss(),
                base == null ? 0 : base.leaseNanos(),
                List.of(),
                0);
        int version = found == null || restored ? ConfigurationStore.NOT_EXISTING : found.version();
        if (found != null && restored) { // boot records can only be removed together with the configuration
            // If the process ends before the new one is stored, the note keeps the epoch and lets a second run finish.
            RemovalNote.write(environment, store, group(), next.epoch(), true, timeout);
            GroupRemoval.remove(environment, store, group(), found.version(), timeout);
        }
        return NewHistory.replace(environment, store, group(), version, next, timeout);
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
