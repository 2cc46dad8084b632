package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What happens before a replica answers anything (R12): it records its start in the configuration store, and compares
 * disk and configuration once, or creates the group.
 */
final class Startup {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final RoleChanges roles;
    private final long bootCounter;
    private boolean bootRecorded;
    private boolean configurationKnown;
    private @Nullable VersionedConfiguration first;
    private long firstEpoch = 1;
    private long bootRetryNanos = Long.MAX_VALUE;

    Startup(ReplicaState state, ConfigurationAgent agent, RoleChanges roles, long bootCounter) {
        this.state = state;
        this.agent = agent;
        this.roles = roles;
        this.bootCounter = bootCounter;
    }

    void begin() {
        state.grants.started(state.now);
        state.effects.add(new Effect.RecordBoot(bootCounter));
        agent.read();
    }

    void bootRecorded(long highestBefore) {
        if (highestBefore >= bootCounter) { // R12: a rolled-back disk never counts
            throw new Fault(StartRefusals.rolledBack(state.self, bootCounter, highestBefore, agent.configuration()));
        }
        bootRecorded = true;
        compare();
    }

    void bootUnavailable() {
        bootRetryNanos = state.now + state.options.casRetryNanos();
    }

    void tick() {
        if (state.now >= bootRetryNanos) {
            bootRetryNanos = Long.MAX_VALUE;
            state.effects.add(new Effect.RecordBoot(bootCounter));
        }
    }

    /**
     * R22: returns whether this learner waits until another replica has created the group, and has to read the
     * configuration again.
     */
    boolean waitsForGroup() {
        return !state.started && configurationKnown && state.options.learner();
    }

    /** Handles the answer to a read; null if there is no such group. */
    void configurationRead(@Nullable VersionedConfiguration current, long epochOfNewGroup) {
        if (!state.started && agent.proposal() == null) {
            first = current;
            firstEpoch = epochOfNewGroup;
            configurationKnown = true;
            compare();
        }
    }

    /**
     * The group has a configuration. Either this replica has proposed it and thereby created the group, or another one
     * has.
     */
    void configurationSeen(VersionedConfiguration seen) {
        if (agent.isOwn(seen.configuration())) {
            state.started = true;
            roles.lead(seen);
        } else {
            first = seen;
            configurationKnown = true;
            compare();
        }
    }

    /** R12: compares disk and configuration, once, before anything is answered. */
    private void compare() {
        if (!bootRecorded || !configurationKnown || state.started || state.ended) {
            return;
        }
        if (first == null) {
            bootstrap();
            return;
        }
        Configuration configuration = first.configuration();
        Fault.throwIf(StartRefusals.contradiction(state, configuration));
        roles.checkFeatureLevel(configuration);
        Fault.throwIf(StartRefusals.lastLearner(state, configuration));
        state.started = true;
        roles.follow(first);
    }

    private void bootstrap() {
        Fault.throwIf(StartRefusals.unknownGroup(state));
        if (state.options.learner()) {
            return; // R22: another replica has to create the group; this one reads again
        }
        agent.propose(
                ConfigurationStore.NOT_EXISTING,
                new Configuration(
                        state.spare.lineageOfNewGroup(state.ids.get()),
                        firstEpoch,
                        state.self,
                        List.of(state.self),
                        state.options.minInSync(),
                        Math.min(state.options.featureLevel(), FeatureLevels.NEWEST),
                        state.isElection ? ElectionIds.tagged(state.ids.get()) : state.ids.get(),
                        "new group",
                        state.options.leases().periodNanos(),
                        List.of(),
                        0));
    }
}
