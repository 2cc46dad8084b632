package dev.handover.spring.internal.properties;

import dev.handover.GroupId;
import dev.handover.coordination.MemberAttributes;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the properties of a node to its builder. */
public final class NodePropertyMapper {
    private NodePropertyMapper() {}

    /** Returns the builder of the node's transport, without TLS. Without a host, it listens on all interfaces. */
    public static NettyTransport.Builder transport(
            HandoverProperties.Transport settings, @Nullable String host, int port) {
        NettyTransport.Builder builder =
                host == null ? NettyTransport.builder().port(port) : NettyTransport.builder(host, port);
        String advertisedHost = settings.advertisedHost();
        Integer advertisedPort = settings.advertisedPort();
        if (advertisedHost != null) {
            builder.advertisedAddress(advertisedHost, advertisedPort == null ? 0 : advertisedPort);
        }
        ifSet(settings.secret(), builder::secret);
        ifSet(settings.maxFrameSize(), size -> builder.maxFrameBytes(Math.toIntExact(size.toBytes())));
        return builder;
    }

    /** Returns the builder of a disposable node, with the settings that only such a node has. */
    public static HaNode.Builder disposable(HandoverProperties properties) {
        HaNode.Builder builder = HaNode.builder();

        ifSet(properties.temporaryDirectory(), path -> builder.temporaryDirectory(Path.of(path)));
        ifSet(properties.writeThrough(), all -> builder.writeThrough(all));
        ifSet(properties.writeThroughGroups(), names -> builder.writeThrough(groups(names)));
        ifSet(properties.quickRestart(), builder::quickRestart);
        ifSet(
                properties.archive().besideTable(),
                beside -> PropertyNames.checked(
                        "handover.archive.beside-table", Map.of(), () -> builder.archiveBesideTable(beside)));
        return builder;
    }

    private static GroupId[] groups(List<String> names) {
        return PropertyNames.checked("handover.write-through-groups", Map.of(), () -> names.stream()
                .filter(name -> !name.isBlank())
                .map(name -> GroupId.of(name.strip()))
                .toArray(GroupId[]::new));
    }

    /** Sets everything except the name of the node, its directory and its connections. */
    public static void apply(HandoverProperties properties, HaNode.Builder builder) {
        ifSet(properties.cluster(), builder::cluster);
        ifSet(properties.commandTimeout(), builder::commandTimeout);
        ifSet(properties.sessionTimeout(), builder::sessionTimeout);
        ifSet(properties.drainTimeout(), builder::drainTimeout);
        ifSet(properties.failureTimeout(), builder::failureTimeout);
        ifSet(properties.jobGracePeriod(), builder::jobGracePeriod);
        ifSet(properties.jobPatience(), builder::jobPatience);
        ifSet(properties.storeLease(), builder::storeLease);
        ifSet(properties.heartbeat(), builder::heartbeat);
        ifSet(properties.minInSync(), builder::minInSync);
        ifSet(properties.spare(), builder::spare);
        ifSet(properties.replicas(), builder::replicas);
        ifSet(properties.learner(), builder::learner);
        ifSet(properties.zone(), zone -> attribute(builder, MemberAttributes.ZONE, zone));
        ifSet(properties.host(), host -> attribute(builder, MemberAttributes.HOST, host));
        ifSet(properties.priority(), builder::priority);
        ifSet(properties.preferredZone(), zone -> attribute(builder, MemberAttributes.PREFERRED_ZONE, zone));
        ifSet(properties.transferToPreferred(), builder::transferToPreferred);
        ifSet(properties.weight(), weight -> attribute(builder, MemberAttributes.WEIGHT, weight.toString()));
        ifSet(properties.readLeases(), builder::readLeases);
        ifSet(properties.followerReadLeases(), builder::followerReadLeases);
        ifSet(properties.maxFeatureLevel(), builder::maxFeatureLevel);
        ifSet(properties.transferWhenSlow(), builder::transferWhenSlow);
        String nodes = properties.otherSite();
        if (nodes != null && !nodes.isBlank()) {
            PropertyNames.checked("handover.other-site", Map.of(), () -> builder.otherSite(nodes));
        }
        ifSet(properties.secondSite(), builder::secondSite);
        ifSet(properties.recordFailovers(), builder::recordFailovers);
        builder.continuityTargets(properties.continuity().targets());
        builder.drills(PropertyNames.checked(
                "handover.drills",
                PropertyNames.below("handover.drills", "abortAfter", "settle"),
                properties.drills()::options));
        builder.evidenceKey(properties.continuity().evidenceKey());
        ifSet(properties.maxCommandSize(), size -> builder.maxCommandBytes(Math.toIntExact(size.toBytes())));
        ifSet(properties.maxPendingCommands(), builder::maxPendingCommands);
        ifSet(properties.maxPendingSize(), size -> builder.maxPendingBytes(size.toBytes()));
        ifSet(properties.snapshotSize(), size -> builder.snapshotBytes(size.toBytes()));
        ifSet(properties.snapshotInterval(), builder::snapshotInterval);
        ifSet(properties.acceptDifferenceFrom(), builder::acceptDifferenceFrom);
        builder.storage(
                PropertyNames.checked("handover.storage", PropertyNames.NODE, () -> storage(properties.storage())));
    }

    /** Spring Boot's {@code PropertyMapper} would not do: versions 3.5 and 4 treat null differently. */
    private static <T> void ifSet(@Nullable T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    private static void attribute(HaNode.Builder builder, String name, String value) {
        if (!value.isBlank()) { // as from ${ZONE:}
            PropertyNames.checked("handover." + name, Map.of(), () -> builder.attribute(name, value.strip()));
        }
    }

    private static StorageOptions storage(HandoverProperties.Storage settings) {
        StorageOptions options = StorageOptions.defaults();
        if (settings.segmentSize() != null) {
            options = options.withSegmentBytes(settings.segmentSize().toBytes());
        }
        return settings.reserve() == null
                ? options
                : options.withReserveBytes(settings.reserve().toBytes());
    }
}
