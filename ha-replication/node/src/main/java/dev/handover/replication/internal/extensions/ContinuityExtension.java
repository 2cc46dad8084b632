package dev.handover.replication.internal.extensions;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.EvidenceKey;
import dev.handover.continuity.internal.Recorder;
import dev.handover.continuity.internal.audit.EvidenceScope;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.LastRenewal;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.Probe;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.node.NodeExtension;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Attaches the records of continuity to a node, with its drills and its profile. Any thread. */
public final class ContinuityExtension implements NodeExtension {
    private final NodeRuntime node;
    private final Path directory;
    private final Recorder recorder;
    private final RecordSweeper sweeper;
    private volatile @Nullable String settingsDigest;

    /**
     * Creates the extension.
     *
     * @param directory the node's data directory
     * @param key signs the records; null for none
     */
    public ContinuityExtension(NodeRuntime node, Path directory, @Nullable EvidenceKey key) {
        this.node = node;
        this.directory = directory;
        NodeOptions options = node.options();
        recorder = Continuity.recorder(node.self(), options.continuityTargets(), directory);
        recorder.describe(new EvidenceScope(
                options.cluster(), this::settingsDigest, this::releaseOf, key, options.continuityTargets()));
        if (options.isDisposable()) {
            recorder.disposable();
        }
        sweeper = new RecordSweeper(node);
    }

    /** Computes the digest for the first record, because the JVM takes long to generate the code of the text. */
    private String settingsDigest() {
        String digest = settingsDigest;
        if (digest == null) {
            digest = EvidenceScope.digest(node.options().toString());
            settingsDigest = digest;
        }
        return digest;
    }

    /** Returns the release of the group's state machine; empty if it has none, or if the group is not joined. */
    private String releaseOf(GroupId group) {
        Replica replica = node.replica(group);
        return replica == null ? "" : replica.appliedState().release();
    }

    public Continuity continuity() {
        return recorder.continuity();
    }

    @Override
    public void start() {
        if (node.options().recordsFailovers()) {
            if (node.options().isDisposable() && node.configurationStore() instanceof DatabaseStore database) {
                recorder.silenceFrom(leader -> LastRenewal.age(DatabaseRegisters.of(database), leader));
                recorder.unsafeSettingFrom(() -> DatabaseRegisters.unsafeSetting(database));
            }
            node.events().subscribe(recorder);
            node.colours().reportLiveInstancesTo((service, covers, instances) -> {
                if (instances == null) {
                    recorder.colours().closed(service);
                } else {
                    recorder.colours().liveInstances(service, covers, instances);
                }
            });
            recorder.notBefore(node.started());
            recorder.clock(node::wallClockMillis);
            recorder.start(node.configurationStore()::records);
        } else {
            recorder.off("failovers are not recorded: HaNode.Builder.recordFailovers(false) has switched it off");
        }
        sweeper.start();
    }

    /**
     * Begins what uses the node as an application does: measuring reads, drills and the profile.
     *
     * @param exit replaces the end of the process in a drill
     * @param reserveBytes disk space that the logs leave free
     */
    public void observe(HaNode started, DrillOptions drills, @Nullable Runnable exit, long reserveBytes) {
        recorder.readsWith(group -> readThroughLeader(started, group));
        recorder.dependsOn(new NodeDependencies(started, node));
        DrilledNode drilled = new DrilledNode(started, node, drills.settle(), exit);
        node.events().subscribe(drilled);
        recorder.drillWith(drilled, drills);
        if (node.options().isDisposable()) {
            PublishedGuarantees.publish(node, recorder.continuity().profiles());
        }
        recorder.profileWith(new ProfiledNode(node, started::archiveStatus, directory, reserveBytes));
    }

    /** Reads as a caller of this node would. Returns null if the node has not joined the group. */
    private static @Nullable CompletableFuture<?> readThroughLeader(HaNode started, GroupId group) {
        return started.log(group)
                .map(log -> ((OwnCopy) log).direct(ReplicatedLog.class)) // blocked stages are no outage of the group
                .map(log -> log.read(Consistency.LINEARIZABLE, Probe.SERVED))
                .orElse(null);
    }

    @Override
    public GroupExtension groupJoined(Replica replica) {
        return new OfGroup(recorder, replica.group());
    }

    @Override
    public void paused(Duration time) {
        recorder.paused(time);
    }

    @Override
    public void beforeClose() {
        recorder.endDrills();
    }

    @Override
    public void groupsStop(Supplier<List<GroupId>> awaitInSync) {
        if (node.shutdown().hasBegun()) { // the profile is no longer written
            sweeper.stops();
        }
    }

    @Override
    public void close() {
        recorder.close();
        sweeper.close();
    }

    private record OfGroup(Recorder recorder, GroupId group) implements GroupExtension {
        @Override
        public void starts(List<NodeId> connected) {
            recorder.connected(connected);
        }

        @Override
        public void led(LogEntry barrier, long appliedIndex) {
            recorder.led(group, barrier.epoch(), barrier.index(), barrier.timestamp(), barrier.payload(), appliedIndex);
        }

        @Override
        public void left() {
            recorder.left(group);
        }

        @Override
        public void describe(Map<String, Object> status) {
            status.put("drills", true);
        }

        @Override
        public @Nullable CompletableFuture<Map<String, Object>> answer(Message.AdminRequest request) {
            return request.verb() == Message.AdminVerb.DRILL
                    ? DrillRequests.done(recorder.continuity(), group, request.argument())
                    : null;
        }
    }
}
