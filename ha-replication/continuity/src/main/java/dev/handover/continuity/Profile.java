package dev.handover.continuity;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node has published about itself. Text that is not known is empty. Later releases may add components.
 *
 * @param running whether the node is registered in the configuration store. If not, the profile is the last one that
 *     it wrote
 * @param started when the node was started
 * @param written when the profile was made, by the node's clock
 * @param release release of Handover
 * @param version release of the application: the attribute {@code version}, or else that of its state machines
 * @param host name of the host: the attribute {@code host}, or else what the system reports
 * @param machine equal for nodes that fail together with their host, also if they are in different containers
 * @param zone the attribute {@code zone}
 * @param address {@code HOST:PORT} of its transport
 * @param dataDirectory absolute path of its data directory
 * @param groups the first {@value #MAX_GROUPS} groups that it has joined, sorted
 * @param groupCount number of all groups that it has joined
 * @param archive place of its archive as {@code ha-admin} takes it with {@code --store}, or the class of a store of the
 *     application in parentheses; empty if it archives nothing
 * @param archiveEncrypted whether keys are needed to read the archive
 * @param adminOptions options with which {@code ha-admin} reaches this cluster, such as {@code --zookeeper zk1:2181}
 * @param risks the risks that only this node can see
 * @param parts what was added with {@code Profiles.part}, by name
 */
public record Profile(
        NodeId node,
        boolean running,
        Instant started,
        Instant written,
        String release,
        String version,
        String host,
        String machine,
        String zone,
        String address,
        String dataDirectory,
        List<GroupId> groups,
        int groupCount,
        String archive,
        boolean archiveEncrypted,
        String adminOptions,
        List<Risk> risks,
        SortedMap<String, String> parts) {
    /** Largest number of groups that a profile names. */
    public static final int MAX_GROUPS = 256;

    /** Name of the {@linkplain #part part} with the nodes of the other site, as {@code id=host:port,...}. */
    public static final String OTHER_SITE = "handover.other-site";

    /** Copies the collections. */
    public Profile {
        groups = List.copyOf(groups);
        risks = List.copyOf(risks);
        parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    }

    /** Returns the text of a part; empty if the node has published none with this name. */
    public Optional<String> part(String name) {
        return Optional.ofNullable(parts.get(name));
    }
}
