package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.FirstEpochs.Missing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Gives a group a new history, which begins with one replica whose data directory was made from an archive. Replicas of
 * the old history then refuse to start with their data. {@link #plan} only checks; {@link #begin} makes the change.
 * Blocks. Not thread-safe.
 */
public final class NewHistory {
    private final Environment environment;
    private final GroupId group;
    private final ConfigurationStore store;
    private final List<InetSocketAddress> others;
    private final Duration timeout;
    private final @Nullable VersionedConfiguration found;
    private final @Nullable CommittedPosition committed;
    private final List<InetSocketAddress> stopped;
    private final @Nullable String warning;

    private NewHistory(
            GroupId group,
            ConfigurationStore store,
            List<InetSocketAddress> others,
            List<InetSocketAddress> stopped,
            Duration timeout,
            @Nullable VersionedConfiguration found,
            @Nullable CommittedPosition committed,
            boolean checksNodes)
            throws RecoveryRefusedException {
        this.environment = Environment.ofHolder(store);
        this.group = group;
        this.store = store;
        this.others = List.copyOf(others);
        this.timeout = timeout;
        this.found = found;
        this.committed = committed;
        this.stopped = List.copyOf(stopped);
        if (checksNodes) {
            checkNothingRuns();
        }
        warning = checksNodes ? checkFormerLeader() : null;
    }

    /**
     * Checks that none of the group's nodes is running.
     *
     * @param others addresses of the group's nodes. A node that cannot reach the store may still serve, and can only be
     *     found by connecting to it
     * @param stopped addresses at which no node of the group runs any more, whatever listens there
     */
    public static NewHistory plan(
            GroupId group,
            ConfigurationStore store,
            List<InetSocketAddress> others,
            List<InetSocketAddress> stopped,
            Duration timeout)
            throws RecoveryRefusedException {
        ForcedRecovery.checkHasDirectories(Environment.ofHolder(store), store, group, timeout);
        return read(group, store, others, stopped, timeout, true);
    }

    /**
     * Reads what a restore into the database needs. Its caller checks the nodes, and makes the change.
     */
    public static NewHistory ofDisposable(GroupId group, ConfigurationStore store, Duration timeout)
            throws RecoveryRefusedException {
        return read(group, store, List.of(), List.of(), timeout, false);
    }

    private static NewHistory read(
            GroupId group,
            ConfigurationStore store,
            List<InetSocketAddress> others,
            List<InetSocketAddress> stopped,
            Duration timeout,
            boolean checksNodes)
            throws RecoveryRefusedException {
        Environment environment = Environment.ofHolder(store);
        VersionedConfiguration found = ForcedRecovery.answer(
                        environment, store.read(group), timeout, "read the configuration")
                .orElse(null);
        CommittedPosition committed = ForcedRecovery.answer(
                        environment, CommittedPosition.read(store, group), timeout, "tell what was committed")
                .orElse(null);
        return new NewHistory(group, store, others, stopped, timeout, found, committed, checksNodes);
    }

    private @Nullable String checkFormerLeader() throws RecoveryRefusedException {
        return FormerLeader.refuseIfListening(
                        environment, committed, ForcedRecovery.members(environment, store, timeout), stopped, timeout)
                .orElse(null);
    }

    private void checkNothingRuns() throws RecoveryRefusedException {
        List<Member> members = ForcedRecovery.members(environment, store, timeout);
        ForcedRecovery.checkNobodyListens(environment, others, members, timeout);
        ForcedRecovery.checkNobodyRuns(
                members,
                group,
                "Nothing was changed. If the group is to go on with what that node has, no restore is needed. Otherwise"
                        + " stop it, and run this again; a killed node stays announced for some seconds");
    }

    /** Returns what the operator should make sure of before the change; empty if there is nothing. */
    public Optional<String> warning() {
        return Optional.ofNullable(warning);
    }

    /** Returns the configuration that the group has now; empty if the store has none. */
    public Optional<Configuration> configuration() {
        return Optional.ofNullable(found).map(VersionedConfiguration::configuration);
    }

    /** Returns the last entry that the group is known to have committed; empty if none is known. */
    public Optional<CommittedPosition> committed() {
        return Optional.ofNullable(committed);
    }

    /**
     * Returns the epoch for {@link #begin}.
     *
     * @param archivedEpoch the highest epoch of the group that is known outside the configuration store
     * @param otherSiteWasLost see {@link ForcedRecovery#otherSiteWasLost}
     * @throws RecoveryRefusedException if there is no higher one, or the store does not answer
     */
    public FirstEpoch firstEpoch(long archivedEpoch, boolean otherSiteWasLost) throws RecoveryRefusedException {
        long stored = found == null ? 0 : found.configuration().epoch();
        long known = Math.max(
                Math.max(archivedEpoch, committed == null ? 0 : committed.configurationEpoch()),
                found == null ? RemovalNote.epoch(environment, store, group, timeout) : stored);
        Missing missing = otherSiteWasLost ? Missing.TURNS : stored < known ? Missing.EPOCHS : Missing.NOTHING;
        return FirstEpochs.after(known, missing, environment.now());
    }

    /**
     * Makes the change. The replica leads the group alone from its next start on.
     *
     * @param epoch an epoch above all those that the group has ever had
     * @param featureLevel feature level that the replica's data needs
     * @param loss what may be lost; it is kept as the reason of the configuration
     * @return the configuration that was stored
     * @throws RecoveryRefusedException if the group has changed since the plan, or one of its nodes has started
     * @throws IOException if the answer of the store was lost, so that the change may or may not have been made
     */
    public Configuration begin(ReplicaId replica, UUID lineage, long epoch, int featureLevel, String loss)
            throws IOException, RecoveryRefusedException {
        checkNothingRuns();
        if (warning == null) {
            checkFormerLeader();
        }
        Configuration before = found == null ? null : found.configuration();
        if (before != null && epoch <= before.epoch()) {
            throw new IllegalArgumentException("epoch " + epoch + " is not above " + before.epoch());
        }
        Configuration next = new Configuration(
                lineage,
                epoch,
                replica,
                List.of(replica),
                before == null ? 1 : before.minInSync(),
                FeatureLevels.combine(
                        Math.max(featureLevel, FeatureLevels.BARRIER_REASON),
                        before == null ? 1 : before.featureLevel()),
                environment.randomUuid(),
                Configuration.FORCED_RECOVERY + ": " + loss,
                before == null ? 0 : before.leaseNanos(),
                List.of(),
                0);
        return replace(
                environment,
                store,
                group,
                found == null ? ConfigurationStore.NOT_EXISTING : found.version(),
                next,
                timeout);
    }

    /** Stores a configuration in place of the one with this version. */
    static Configuration replace(
            Environment environment,
            ConfigurationStore store,
            GroupId group,
            int expectedVersion,
            Configuration next,
            Duration timeout)
            throws IOException, RecoveryRefusedException {
        CasOutcome outcome = outcome(environment, store.compareAndSet(group, expectedVersion, next), timeout);
        if (outcome instanceof CasOutcome.Applied) {
            return next;
        }
        if (outcome instanceof CasOutcome.Conflict conflict) {
            VersionedConfiguration current = conflict.current();
            if (current != null && current.configuration().nonce().equals(next.nonce())) {
                return next;
            }
            throw new RecoveryRefusedException("the configuration has changed meanwhile: "
                    + (current == null ? "it is gone" : current.configuration())
                    + ". Nothing was changed; check the new state and try again");
        }
        throw new IOException(
                "the configuration store did not answer: whether the new configuration is stored is not known."
                        + " Repeat the command; it then completes the recovery");
    }

    private static CasOutcome outcome(Environment environment, CompletableFuture<CasOutcome> asked, Duration timeout)
            throws IOException {
        try {
            return environment.get(asked, TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the configuration store refused the new configuration: " + e.getCause(), e);
        } catch (TimeoutException e) {
            return new CasOutcome.InDoubt("no answer within " + timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new CasOutcome.InDoubt("interrupted");
        }
    }
}
