package dev.handover.replication.internal.context;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreDescription;
import dev.handover.event.EventBus;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.disk.DiskWriter;
import dev.handover.replication.internal.history.HistorySearch;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.PauseDetector;
import dev.handover.replication.internal.threads.SnapshotThread;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the parts of a replica use of their node: options, threads, and information about other nodes. Any thread. */
public interface NodeContext {
    /** Returns the clocks, timers, threads and random numbers of the process. */
    Environment environment();

    NodeOptions options();

    /** The thread of the state machines. */
    Applier applier();

    /** The thread that steps the protocol cores. */
    NodeLoop loop();

    /** The thread that writes the logs. */
    DiskWriter disk();

    /** Writes snapshots. */
    SnapshotThread snapshotThread();

    /** Sends and receives snapshots. */
    SnapshotThread transferThread();

    EventBus events();

    GroupLines groupLines();

    /** Returns whether the calling thread is one of the node's, which must not wait for the node. */
    default boolean isOwnThread() {
        return loop().isCurrentThread()
                || disk().isCurrentThread()
                || applier().isCallbackThread()
                || events().isOwnThread();
    }

    /** Returns the registered nodes, as they were last read. */
    List<Member> members();

    /** Returns the nodes to which there are connections. */
    List<NodeId> connected();

    /** Returns the last known announcement of that node. */
    @Nullable
    Member memberOf(NodeId peer);

    WantedVersions wantedVersions();

    /** Returns what finds histories of a group on other nodes. */
    HistorySearch histories();

    /** Returns the address at which this node listens. */
    InetSocketAddress address();

    /** Returns the announced address of another node's transport; null if it is unknown. */
    @Nullable
    InetSocketAddress addressOf(NodeId peer);

    /** Returns why there is no connection with that node, as the end of a message; empty if none was refused. */
    String refusalOf(@Nullable NodeId peer);

    ConfigurationStore configurationStore();

    /** Returns how messages for operators name the configuration store. */
    StoreDescription store();

    /** Returns the shortest options with which {@code ha-admin} reaches the cluster while this node runs. */
    default String toolOptions() {
        String store = store().option();
        if (!store.startsWith("--voters")) { // such a node answers only a tool that has announced its key there
            return store.startsWith("--database ")
                    ? store
                    : configurationStore().adminOptions();
        }
        String host = address().getHostString();
        return "--address " + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + address().getPort();
    }

    /** Returns why the configuration store does not answer; empty if it does. */
    String storeTrouble();

    /** Returns the time that a leader assigns to entries, in milliseconds since 1970. */
    long wallClockMillis();

    /** Returns null outside of tests. */
    @Nullable
    AnswerObserver answerObserver();

    /** Detects pauses of the process. */
    PauseDetector pauses();

    /**
     * Returns whether this node was registered, which shows that no other process had its id and one of its groups at
     * that time.
     */
    boolean hasUniqueId();

    /** Returns the directory of the group's log. */
    Path directoryOf(GroupId group);

    /** Returns what decides which site creates a group; null if there is no other site. */
    @Nullable
    SiteStart siteStart();
}
