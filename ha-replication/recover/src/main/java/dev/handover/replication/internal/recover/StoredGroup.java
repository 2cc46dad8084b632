package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.replication.recovery.internal.MovedGroup;
import dev.handover.replication.register.internal.GroupKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a configuration store has of a group.
 *
 * @param configuration null if it has none
 * @param committed the last entry that a leader has noted; null if there is none
 * @param isForgotten whether an operator has removed the group, and it has not begun again
 */
record StoredGroup(
        GroupId group,
        @Nullable Configuration configuration,
        int version,
        Map<ReplicaId, Long> boots,
        @Nullable CommittedPosition committed,
        boolean isForgotten,
        boolean isDisposable) {

    static StoredGroup read(ConfigurationStore store, GroupId group) throws IOException {
        Optional<VersionedConfiguration> found = Waits.answer(store, store.read(group));
        return new StoredGroup(
                group,
                found.map(VersionedConfiguration::configuration).orElse(null),
                found.map(VersionedConfiguration::version).orElse(ConfigurationStore.NOT_EXISTING),
                Waits.answer(store, store.bootCounters(group)),
                Waits.answer(store, CommittedPosition.read(store, group)).orElse(null),
                found.isEmpty() && Waits.answer(store, GroupRemoval.wasCarriedOut(store, group)),
                Waits.answer(store, GroupKind.isDisposable(store, group)));
    }

    static List<StoredGroup> readAll(ConfigurationStore store) throws IOException {
        List<StoredGroup> all = new ArrayList<>();
        for (GroupId group : Waits.answer(store, store.groups())) {
            all.add(read(store, group));
        }
        return all;
    }

    /** Returns the nodes that may have a copy. */
    SortedSet<NodeId> nodes() {
        SortedSet<NodeId> nodes = new TreeSet<>();
        if (configuration != null && !isDisposable && !MovedGroup.isMark(configuration)) {
            Stream.concat(boots.keySet().stream(), configuration.inSync().stream())
                    .filter(replica -> !ElectionIds.isInMemory(replica))
                    .forEach(replica -> nodes.add(replica.node()));
            nodes.removeAll(configuration.removed());
            nodes.remove(NodeId.OTHER_SITE);
        }
        return nodes;
    }

    /** Returns the highest epoch that the store knows. */
    long epoch() {
        return Math.max(
                configuration == null ? 0 : configuration.epoch(),
                committed == null ? 0 : committed.configurationEpoch());
    }

    /** R12: returns whether the store knows of a later start than the copy does. */
    boolean refusesBoot(Copy copy) {
        return boots.getOrDefault(copy.owner(), 0L) > copy.boot();
    }

    /** Returns whether the copies know of more than the store, so that it was lost or rolled back. */
    boolean isOlderThan(List<Copy> copies) {
        return !isForgotten && copies.stream().anyMatch(copy -> copy.highestEpoch() > epoch());
    }

    /** Returns whether the group would get a leader from these logs, and none of them would be refused (R12, R26). */
    boolean canContinueWith(List<Copy> logs) {
        Configuration now = configuration;
        if (now == null || !logs.stream().allMatch(log -> accepts(now, log))) {
            return false;
        }
        long inSync = logs.stream().filter(log -> now.isInSync(log.owner())).count();
        return now.followsOtherSite() || inSync >= (now.commitsWithoutOne() ? 2 : 1);
    }

    private boolean accepts(Configuration now, Copy log) {
        if (!log.lineage().equals(now.lineage()) || log.highestEpoch() > now.epoch() || refusesBoot(log)) {
            return false;
        } else if (!now.isInSync(log.owner())) {
            return true;
        } else if (committed == null || !committed.lineage().equals(log.lineage())) {
            return !log.isCopy();
        }
        long needed = now.commitsWithoutOne() ? committed.held().getOrDefault(log.owner(), 0L) : committed.index();
        return !log.isCopy()
                && log.lastIndex() >= needed
                && (needed < committed.index() || log.lastEpoch() >= committed.epoch());
    }
}
