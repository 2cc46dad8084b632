package dev.handover.replication.recovery.internal;

import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.FirstEpochs.Missing;
import dev.handover.replication.register.internal.GroupKind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Removes a group from the configuration store, so that the next node that joins it creates a new one. Use it when the
 * data directories of all its replicas are lost or no longer needed. {@link #plan} only checks; {@link #carryOut} makes
 * the change. The new group's epochs, lock tokens and outbox ids are above those of the old one. Blocks. Not
 * thread-safe.
 *
 * <p>A remaining directory of the old group is refused afterwards, unless {@link ForcedRecovery} starts a new history
 * with it.
 */
public final class GroupRemoval {
    private final Environment environment;
    private final GroupId group;
    private final ConfigurationStore store;
    private final Duration timeout;
    private final @Nullable VersionedConfiguration found;
    private final long knownEpoch;
    private final boolean isDisposable;
    private final Instant now;
    private boolean otherSiteWasLost;

    private GroupRemoval(
            GroupId group,
            ConfigurationStore store,
            Duration timeout,
            @Nullable VersionedConfiguration found,
            long knownEpoch,
            boolean isDisposable) {
        environment = Environment.ofHolder(store);
        now = environment.now();
        this.group = group;
        this.store = store;
        this.timeout = timeout;
        this.found = found;
        this.knownEpoch = knownEpoch;
        this.isDisposable = isDisposable;
    }

    /**
     * Checks that none of the group's nodes is running.
     *
     * @param store is not closed by this class
     * @param others addresses of the group's nodes. A node that cannot reach the store may still serve, and can only be
     *     found by connecting to it
     * @param timeout for each answer of the store and each connection
     * @throws RecoveryRefusedException if a node is running, or the store does not answer
     */
    public static GroupRemoval plan(
            GroupId group, ConfigurationStore store, List<InetSocketAddress> others, Duration timeout)
            throws RecoveryRefusedException {
        Environment environment = Environment.ofHolder(store);
        List<Member> members = ForcedRecovery.members(environment, store, timeout);
        ForcedRecovery.checkNobodyListens(environment, others, members, timeout);
        for (Member member : members) {
            if (member.logs().containsKey(group)) {
                throw new RecoveryRefusedException(
                        "node " + member.node() + " runs with group " + group + ", announced at " + member.host() + ":"
                                + member.port()
                                + ". Stop it first; a process that was killed stays announced for some seconds. Nothing"
                                + " was changed");
            }
        }
        VersionedConfiguration found = ForcedRecovery.answer(
                        environment, store.read(group), timeout, "read the configuration")
                .orElse(null);
        long knownEpoch = found == null
                ? RemovalNote.epoch(environment, store, group, timeout)
                : found.configuration().epoch();
        boolean isDisposable = ForcedRecovery.answer(
                environment, GroupKind.isDisposable(store, group), timeout, "read the configuration");
        return new GroupRemoval(group, store, timeout, found, knownEpoch, isDisposable);
    }

    /** Declares the same as {@link ForcedRecovery#otherSiteWasLost}. */
    public GroupRemoval otherSiteWasLost() {
        otherSiteWasLost = true;
        return this;
    }

    /**
     * Returns the epoch with which the next group of this name will begin.
     *
     * @throws RecoveryRefusedException if there is no higher one
     */
    public FirstEpoch firstEpoch() throws RecoveryRefusedException {
        return FirstEpochs.after(knownEpoch, otherSiteWasLost ? Missing.TURNS : Missing.NOTHING, now);
    }

    /** Returns what will be lost, in words. */
    public String loss() {
        if (found != null && isDisposable) {
            return "group " + group + " is in epoch " + found.configuration().epoch() + "; its state is in its archive:"
                    + " to keep it, start an instance instead, because none uses that state after the removal";
        }
        return found == null
                ? "no configuration of group " + group + " is stored"
                : "group " + group + " is in epoch " + found.configuration().epoch()
                        + "; everything that was acknowledged is in the data directories of "
                        + found.configuration().inSync()
                        + ": if one of them is left, start its node instead, because no copy can be used after the"
                        + " removal";
    }

    /**
     * Makes the change. The next node that joins the group begins a new one, even if an archive has its history.
     *
     * @param confirmation must be the group's name
     * @return names of what was removed, as the store uses them; empty if there was nothing
     * @throws RecoveryRefusedException if the confirmation is wrong, or the store does not answer
     * @throws IOException if the group has changed since the plan, or the answer of the store was lost; make a new
     *     plan then
     */
    public List<String> carryOut(String confirmation) throws IOException, RecoveryRefusedException {
        if (!confirmation.equals(group.value())) {
            throw new RecoveryRefusedException(
                    "'" + confirmation + "' is not the group's name, " + group + "; nothing was changed");
        }
        // first, so that no group begins without the note
        RemovalNote.write(environment, store, group, firstEpoch().epoch(), false, timeout);
        return remove(
                environment, store, group, found == null ? ConfigurationStore.NOT_EXISTING : found.version(), timeout);
    }

    /**
     * Returns whether a group was ever removed from this store, so that a new one may begin although an archive has the
     * history of the old one. False if the store keeps no records. Fails with an {@link IOException} if the store does
     * not answer.
     */
    public static CompletableFuture<Boolean> wasCarriedOut(ConfigurationStore store, GroupId group) {
        return RemovalNote.read(store, group)
                .thenApply(note -> note.isPresent() && !RemovalNote.isForRestore(note.get()));
    }

    /**
     * Returns the epoch with which a group begins that the store does not have: 1, unless one of this name was removed.
     * Fails with an {@link IOException} if the store does not answer.
     */
    public static CompletableFuture<Long> epochOfNewGroup(ConfigurationStore store, GroupId group) {
        return RemovalNote.epoch(store, group).thenApply(noted -> Math.max(1, noted));
    }

    static List<String> remove(
            Environment environment, ConfigurationStore store, GroupId group, int expectedVersion, Duration timeout)
            throws IOException {
        CompletableFuture<List<String>> removed = store.forget(group, expectedVersion);
        try {
            return environment.get(removed, TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException("group " + group + " was not removed: " + cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the configuration store did not answer within " + timeout + ": group " + group
                            + " may have been removed, or may still be; check it and try again",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted: group " + group + " may have been removed; check it and try again", e);
        }
    }
}
