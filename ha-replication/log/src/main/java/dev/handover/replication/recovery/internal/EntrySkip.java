package dev.handover.replication.recovery.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.recovery.RecoveryRefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Makes a group skip one entry of its log, at which the state machines of all replicas throw. The decision is stored
 * next to the configuration and announced by a new epoch. Replicas follow it when they start again. If it is
 * interrupted, the same call completes it. Blocks.
 */
public final class EntrySkip {
    private final Environment environment;
    private final ConfigurationStore store;
    private final GroupId group;
    private final Duration timeout;

    /**
     * Prepares the operation, and changes nothing yet.
     *
     * @param store is not closed by this class
     * @param timeout for each answer of the store
     */
    public EntrySkip(ConfigurationStore store, GroupId group, Duration timeout) {
        this.environment = Environment.ofHolder(store);
        this.store = store;
        this.group = group;
        this.timeout = timeout;
    }

    /**
     * Stores and announces the decision. The caller has checked that every in-sync replica has stopped at this entry. A
     * replica that has applied the entry stops with an error when it learns of the decision.
     *
     * @param epoch of the entry; index and epoch identify an entry permanently
     * @param confirmation must be the group's name
     * @return the configuration that announces the decision
     * @throws RecoveryRefusedException if the confirmation is wrong, or the group is unknown or was changed at the same
     *     time
     * @throws IOException if the store did not answer; the same call then completes the decision
     */
    public Configuration carryOut(long index, long epoch, String confirmation)
            throws IOException, RecoveryRefusedException {
        if (!confirmation.equals(group.value())) {
            throw new RecoveryRefusedException(
                    "'" + confirmation + "' is not the group's name, " + group + "; nothing was changed");
        }
        VersionedConfiguration found = answer(store.read(group))
                .orElseThrow(() -> new RecoveryRefusedException("the configuration store knows no group " + group));
        if (found.configuration().followsOtherSite()) {
            throw new RecoveryRefusedException("this site only follows group " + group + ". Skip the entry on the site"
                    + " that leads. If replicas have stopped here, run 'ha-admin site follow' afterwards");
        }
        record(index, epoch, found.configuration());
        return announce(index, epoch, found);
    }

    private void record(long index, long epoch, Configuration configuration)
            throws IOException, RecoveryRefusedException {
        RecordStore records = store.records();
        String name = SkippedEntries.recordName(group);
        Optional<VersionedRecord> stored = answer(records.read(name));
        // At any other level, the record belongs to an earlier group.
        boolean counts = FeatureLevels.hasSkippedEntries(configuration.featureLevel());
        SkippedEntries before =
                stored.isPresent() && counts ? SkippedEntries.decode(stored.get()) : SkippedEntries.NONE;
        if (before.contains(index, epoch)) {
            return;
        }
        RecordOutcome outcome = answer(records.compareAndSet(
                name,
                stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING),
                before.with(index, epoch).encode()));
        if (outcome instanceof RecordOutcome.Conflict) {
            throw new RecoveryRefusedException(
                    "another entry of group " + group + " is being skipped; check the new state and try again");
        } else if (outcome instanceof RecordOutcome.InDoubt doubt) {
            throw new IOException("the configuration store did not answer: " + doubt.cause() + ". Repeat the command");
        }
    }

    private Configuration announce(long index, long epoch, VersionedConfiguration found)
            throws IOException, RecoveryRefusedException {
        Configuration base = found.configuration();
        Configuration next = new Configuration(
                base.lineage(),
                base.epoch() + 1,
                base.leader(),
                base.inSync(),
                base.minInSync(),
                FeatureLevels.withSkippedEntries(base.featureLevel()),
                WriteThroughIds.nonceAfter(base, base.epoch() + 1, environment.randomUuid()),
                Configuration.SKIPPED_ENTRY + " at index " + index + " of epoch " + epoch + ", by an operator",
                base.leaseNanos(),
                base.removed(),
                base.spare());
        CasOutcome outcome = answer(store.compareAndSet(group, found.version(), next));
        if (outcome instanceof CasOutcome.Applied) {
            return next;
        } else if (outcome instanceof CasOutcome.Conflict conflict) {
            VersionedConfiguration current = conflict.current();
            if (current != null && current.configuration().nonce().equals(next.nonce())) {
                return next;
            }
            throw new RecoveryRefusedException("the configuration has changed meanwhile: "
                    + (current == null ? "it is gone" : current.configuration())
                    + ". Check it, and repeat the command");
        }
        throw new IOException(
                "the configuration store did not answer. Repeat the command; it then completes the decision");
    }

    private <T> T answer(CompletableFuture<T> asked) throws IOException {
        try {
            return environment.get(asked, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    "the configuration store did not answer: " + Objects.requireNonNullElse(e.getCause(), e), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the configuration store did not answer within " + timeout + ". Repeat the command", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted; repeat the command", e);
        }
    }
}
