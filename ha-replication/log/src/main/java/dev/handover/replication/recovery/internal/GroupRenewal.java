package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.FirstEpochs.Missing;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The changes that {@code ha-admin recover} makes to one group in a configuration store. Internal: the caller has made
 * sure that no node runs. Blocks.
 */
public final class GroupRenewal {
    private final Environment environment;
    private final ConfigurationStore store;
    private final GroupId group;
    private final Duration timeout;

    /** Creates the object. The timeout is for each answer of the store, which is not closed by this class. */
    public GroupRenewal(ConfigurationStore store, GroupId group, Duration timeout) {
        environment = Environment.ofHolder(store);
        this.store = store;
        this.group = group;
        this.timeout = timeout;
    }

    /** Returns whether a group without a configuration was only removed to get that of a recovered copy. */
    public static CompletableFuture<Boolean> wasInterrupted(ConfigurationStore store, GroupId group) {
        return RemovalNote.read(store, group)
                .thenApply(note -> note.isPresent() && RemovalNote.isForRestore(note.get()));
    }

    /**
     * Returns the epoch with which the next history begins.
     *
     * @param known the highest epoch that was found anywhere
     * @param storeIsOld whether there may have been later ones
     */
    public FirstEpoch firstEpoch(long known, boolean storeIsOld, boolean otherSiteWasLost)
            throws RecoveryRefusedException {
        return FirstEpochs.after(
                Math.max(known, RemovalNote.epoch(environment, store, group, timeout)),
                otherSiteWasLost ? Missing.TURNS : storeIsOld ? Missing.EPOCHS : Missing.NOTHING,
                environment.now());
    }

    /**
     * Stores the first configuration of a new history.
     *
     * @param version of the configuration that is replaced
     * @param withoutBoots whether the boot records must be removed, because they would refuse the new leader's copy
     */
    public void begin(int version, Configuration next, boolean withoutBoots)
            throws IOException, RecoveryRefusedException {
        if (withoutBoots) { // they can only be removed together with the configuration
            RemovalNote.write(environment, store, group, next.epoch(), true, timeout);
            remove(version);
        }
        NewHistory.replace(
                environment, store, group, withoutBoots ? ConfigurationStore.NOT_EXISTING : version, next, timeout);
    }

    /** Removes the group, so that the next node begins it without data in this epoch. */
    public void beginEmpty(int version, long epoch) throws IOException, RecoveryRefusedException {
        RemovalNote.write(environment, store, group, epoch, false, timeout);
        remove(version);
    }

    /** Removes the configuration with this version, and the boot records. */
    public void remove(int version) throws IOException {
        GroupRemoval.remove(environment, store, group, version, timeout);
    }
}
