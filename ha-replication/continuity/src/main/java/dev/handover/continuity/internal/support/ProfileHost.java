package dev.handover.continuity.internal.support;

import dev.handover.Configuration;
import dev.handover.Expiring;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the profile and the risks need from a node. Internal, for {@code HaNode}. Any thread may call it. */
public interface ProfileHost extends Expiring {
    /**
     * What does not change while a node runs.
     *
     * @param reserveBytes free space below which the node accepts no commands
     * @see dev.handover.continuity.Profile
     */
    record Setup(
            NodeId node,
            Map<String, String> attributes,
            String address,
            Path dataDirectory,
            long reserveBytes,
            String archive,
            boolean archiveEncrypted,
            String adminOptions) {}

    /**
     * How far a replica is behind.
     *
     * @param applying whether the entries are on its disk, and wait for its state machine
     */
    record Lag(GroupId group, NodeId replica, boolean applying, long entries) {}

    /** Returns the settings of the node. */
    Setup setup();

    /** Returns the node's configuration store. */
    ConfigurationStore store();

    /** Returns the node's wall clock, in milliseconds since 1970. */
    long clockMillis();

    /** Returns whether the node is registered, so that no other process has its id. */
    boolean isRegistered();

    /** Returns the registered nodes, as they were last read. */
    List<Member> members();

    /** Returns the groups that the node has joined, each with the release of its state machine, which may be empty. */
    SortedMap<GroupId, String> groups();

    /** Returns the configurations that the node's replicas know. */
    Map<GroupId, Configuration> configurations();

    /** Returns the lags above zero of the node's state machines, and of the followers of the groups that it leads. */
    List<Lag> lags();

    /** Returns why groups are not archived, or not whole, although the node has an archive. */
    SortedMap<GroupId, String> archiveProblems();

    /** Returns the nodes of the other site, as the setting {@code otherSite} has them; empty if there is none. */
    default String otherSite() {
        return "";
    }

    /** Returns the groups whose copy on the following site is not current, each with the reason and the remedy. */
    default SortedMap<GroupId, String> siteProblems() {
        return new TreeMap<>();
    }
}
