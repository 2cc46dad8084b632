package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and proposes configurations. At most one proposal is in progress at a time (R6). If its answer is lost, a read
 * determines its outcome (R10).
 */
final class ConfigurationAgent {
    private final ReplicaState state;
    private final Consumer<VersionedConfiguration> listener;
    private @Nullable VersionedConfiguration known;
    private @Nullable Configuration proposal;
    private int proposalVersion;
    /** The answer to the proposal was lost. */
    private boolean inDoubt;

    /** R30: the proposal is not sent yet, because followers have leases. It counts as in progress. */
    private boolean withheld;

    private long recalledNanos;

    private boolean reading;
    /** A read was requested while an earlier one was in progress, which may miss what caused the request. */
    private boolean readAgain;

    private long retryAtNanos = Long.MAX_VALUE;
    private long nextLookNanos;
    private long answers;
    /** Numbers of the last read that was sent, and of the last one that was answered. */
    private long asked;

    private long answered;
    /** R25: the known configuration does not count until the read with this number is answered. */
    private long needed;

    /**
     * Creates a replica's view of the store.
     *
     * @param listener called for every configuration that is newer than all before it
     */
    ConfigurationAgent(ReplicaState state, Consumer<VersionedConfiguration> listener) {
        this.state = state;
        this.listener = listener;
    }

    /** Returns the newest configuration seen, or null before the first. */
    @Nullable
    VersionedConfiguration known() {
        return known;
    }

    /** Returns the newest configuration seen without its version in the store, or null before the first. */
    @Nullable
    Configuration configuration() {
        return known == null ? null : known.configuration();
    }

    /** Returns the proposal that is in progress or in doubt, or null if there is none. */
    @Nullable
    Configuration proposal() {
        return proposal;
    }

    /** Returns whether the answer to the proposal was lost and its outcome is unknown. */
    boolean inDoubt() {
        return inDoubt;
    }

    /** Returns whether nothing is in progress, in doubt, or to be retried. */
    boolean isIdle() {
        return proposal == null && !reading && retryAtNanos == Long.MAX_VALUE;
    }

    /** Returns how many reads were answered. */
    long answers() {
        return answers;
    }

    void read() {
        if (reading) {
            readAgain = true;
        } else {
            reading = true;
            asked++;
            state.effects.add(new Effect.ReadConfiguration());
        }
    }

    /**
     * R25: reads the configuration again after the process has stood still. What is known, or on its way, may be long
     * out of date.
     */
    void doubt() {
        needed = asked + 1;
        read();
    }

    /** R25: returns whether the store has not yet answered a read that was sent after the last {@link #doubt}. */
    boolean isDoubted() {
        return answered < needed;
    }

    /** Reads the configuration unless this method has done so recently. This covers watches that are late or lost. */
    void readEvery(long nanos) {
        if (state.now >= nextLookNanos) {
            nextLookNanos = state.now + nanos;
            read();
        }
    }

    /** Proposes a configuration. The caller ensures that no other proposal is in progress. */
    void propose(int expectedVersion, Configuration next) {
        state.leases.drop(); // R16: a replica that becomes a member or the leader may not have granted a lease
        proposal = next;
        proposalVersion = expectedVersion;
        inDoubt = false;
        withheld = !state.lent.haveEnded(state.now); // R30: loans end before a proposal is sent
        if (withheld) {
            recallLeases();
        } else {
            state.effects.add(new Effect.CompareAndSet(expectedVersion, next));
        }
    }

    private void recallLeases() {
        recalledNanos = state.now;
        state.lent.recallAll();
    }

    /** R30: sends the proposal that has waited for the leases of followers, if they have ended. */
    void sendWithheld() {
        Configuration next = proposal;
        if (!withheld || next == null) {
            return;
        }
        if (state.highestEpoch >= next.epoch()) {
            proposal = null; // another replica has made that epoch
        } else if (state.lent.haveEnded(state.now)) {
            withheld = false;
            state.effects.add(new Effect.CompareAndSet(proposalVersion, next));
        } else if (state.now - recalledNanos >= state.options.heartbeatNanos()) {
            recallLeases();
        }
    }

    void casCompleted(Event.CasCompleted event) {
        if (proposal == null || !proposal.nonce().equals(event.nonce())) {
            if (event.outcome() instanceof CasOutcome.Applied applied) {
                seen(applied.stored());
            }
            return;
        }
        if (event.outcome() instanceof CasOutcome.Applied applied) {
            seen(applied.stored());
        } else if (event.outcome() instanceof CasOutcome.Conflict conflict && conflict.current() != null) {
            VersionedConfiguration current = conflict.current();
            if (current.version() != proposalVersion && current.configuration().epoch() < proposal.epoch()) {
                proposal = null; // the stored version changed without a new epoch, so this proposal can never be stored
            }
            seen(current);
        } else {
            inDoubt = true; // R10: the outcome is unknown until a read shows it
            read();
        }
    }

    /**
     * Handles the answer to a read.
     *
     * @param wanted whether a proposal whose outcome is open should be repeated
     */
    void configurationRead(@Nullable VersionedConfiguration current, boolean wanted) {
        reading = false;
        answers++;
        answered = asked;
        retryAtNanos = Long.MAX_VALUE;
        if (current != null) {
            seen(current);
        }
        Configuration open = proposal;
        if (open != null && inDoubt && !readAgain) { // R10: a read that began before the doubt shows nothing
            boolean unchanged = current == null
                    ? proposalVersion == ConfigurationStore.NOT_EXISTING
                    : current.version() == proposalVersion;
            if (unchanged && wanted) { // R10: repeat the same proposal, so that it is stored at most once
                inDoubt = false;
                state.effects.add(new Effect.CompareAndSet(proposalVersion, open));
            } else if (unchanged) {
                proposal = null; // R11: if it is still stored later, the leader that it names does not lead
            } else {
                proposal = null; // the stored version changed without a new epoch, so this proposal can never be stored
            }
        }
        if (readAgain) {
            readAgain = false;
            read();
        }
    }

    void unavailable() {
        reading = false;
        readAgain = false;
        retryAtNanos = state.now + state.options.casRetryNanos();
    }

    void tick() {
        sendWithheld();
        if (state.now >= retryAtNanos) {
            retryAtNanos = Long.MAX_VALUE;
            read();
        }
    }

    /** Takes note of a configuration from any source. Older ones are ignored. */
    void seen(VersionedConfiguration current) {
        if (state.storeLease.isRequired()
                && state.started
                && !current.configuration().lineage().equals(state.lineage)) {
            return; // D4: only the whole register shows whether this replica can continue in that history
        }
        VersionedConfiguration before = known;
        if (before != null
                && current.configuration().epoch() < before.configuration().epoch()) {
            return;
        }
        known = current;
        if (before != null
                && current.configuration().epoch() == before.configuration().epoch()) {
            return;
        }
        listener.accept(current);
        if (proposal != null && current.configuration().epoch() >= proposal.epoch()) {
            proposal = null;
            inDoubt = false;
        }
    }

    /** Returns whether the configuration is the proposal in progress, as its nonce shows (R10). */
    boolean isOwn(Configuration configuration) {
        return proposal != null && proposal.nonce().equals(configuration.nonce());
    }
}
