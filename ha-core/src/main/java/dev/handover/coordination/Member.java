package dev.handover.coordination;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The announcement of a node. It says where to find the node, and is no proof that the node is alive.
 *
 * @param node name of the node
 * @param host host of its transport
 * @param port port of its transport
 * @param protocolVersion highest wire protocol that it supports
 * @param featureLevel highest entry format that it can read
 * @param logs groups that it has joined, with the id of its log of each
 * @param attributes further information for other nodes; {@link MemberAttributes} has the limits and the usual names
 */
public record Member(
        NodeId node,
        String host,
        int port,
        int protocolVersion,
        int featureLevel,
        Map<GroupId, UUID> logs,
        Map<String, String> attributes) {
    /**
     * Copies the maps, and checks port and attributes.
     *
     * @throws IllegalArgumentException if one of them is not allowed; the message names it
     */
    public Member {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port " + port + " of member " + node + " is not in 1..65535");
        }
        logs = Collections.unmodifiableMap(new TreeMap<>(logs));
        attributes = MemberAttributes.check(attributes);
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Member that
                && node.equals(that.node)
                && host.equals(that.host)
                && port == that.port
                && protocolVersion == that.protocolVersion
                && featureLevel == that.featureLevel
                && logs.equals(that.logs)
                && attributes.equals(that.attributes);
    }

    @Override
    public int hashCode() {
        return Objects.hash(node, host, port, protocolVersion, featureLevel, logs, attributes);
    }
}
