package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.EvidenceKey;
import dev.handover.continuity.Targets;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.MemberAttributes;
import dev.handover.replication.internal.runs.JobPort;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.Persistence;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.LeaseOptions;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.Voters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of {@link HaNode.Builder}, which has these methods for its users. */
abstract class NodeSettings {
    @Nullable
    ConfigurationStore configurationStore;

    @Nullable
    Transport transport;

    final Topology.Settings layout = new Topology.Settings();

    String cluster = "default";
    Duration commandTimeout = Duration.ofSeconds(5);
    Duration sessionTimeout = Duration.ofMinutes(10);
    Duration drainTimeout = Duration.ofSeconds(2);

    @Nullable
    Duration jobGrace;

    Duration failureTimeout = Duration.ofMillis(500);

    Duration failureCeiling = Duration.ofSeconds(3);

    @Nullable
    Duration heartbeat;

    int maxCommandBytes = 1 << 20;
    int maxPending = 16_384;
    long maxPendingBytes = 64L << 20;
    long snapshotBytes = 256L << 20;
    Duration snapshotInterval = Duration.ofHours(1);
    String acceptedDifference = "";
    long snapshotMarginBytes = 256L << 20;
    long snapshotMarginEntries = ProtocolOptions.defaults().snapshotMarginEntries();
    int maxFeatureLevel = FeatureLevels.LONG_LEASE;
    double clockDrift = LeaseOptions.OFF.drift();
    boolean learner;
    final Map<String, String> attributes = new TreeMap<>();
    boolean transferToPreferred = true;
    boolean transferWhenSlow = true;
    boolean recordFailovers = true;
    Targets continuityTargets = Targets.NONE;

    final Persistence.Settings persistence = new Persistence.Settings();

    @Nullable
    EvidenceKey evidenceKey;

    @Nullable
    Voters voters;

    DrillOptions drills = DrillOptions.DEFAULTS;
    StorageOptions storage = StorageOptions.defaults();

    NodeSettings(boolean disposable) {
        layout.disposable = disposable;
        if (disposable) {
            attributes.put(MemberAttributes.DISPOSABLE, "true");
            // A restart applies the log since the last snapshot, and temporary directories are small.
            snapshotBytes = 64L << 20;
            snapshotMarginBytes = 64L << 20;
        }
    }

    /** Returns this builder as the type that has all methods. */
    abstract HaNode.Builder self();

    /**
     * Sets the store of the groups' configurations, through which nodes also find each other. Either this or {@link
     * #voters} is required. The node closes it, also if {@link HaNode.Builder#start} fails. If several nodes of one
     * process share it, the last one closes it.
     */
    public HaNode.Builder configurationStore(ConfigurationStore value) {
        configurationStore = value;
        return self();
    }

    /**
     * Keeps the groups' configurations on a few nodes of the cluster, the <em>voters</em>, instead of in a {@link
     * #configurationStore}: for example {@code a=host1:7101,b=host2:7101,c=host3:7101}, with the node ids and the
     * addresses of their transports. Set the same text on all nodes, also on those that do not vote. One, three or five
     * nodes can be voters. {@code self} makes this node the only one, for development.
     *
     * <p>While most voters answer, leaders and in-sync sets can change. Otherwise, failovers wait, and a group
     * continues while its commits get their answers: from the leader and one follower of three, or from all in-sync
     * replicas in a pair or with {@link #spare} 0. The first start needs all voters.
     *
     * @throws IllegalArgumentException if the text is not valid; the message names the part and the remedy
     */
    public HaNode.Builder voters(String value) {
        voters = Voters.parse(value);
        return self();
    }

    /**
     * Names all nodes of another site, which keeps a warm copy of each group, or whose groups this site copies:
     * {@code b1=host1:7101,b2=host2:7101,b3=host3:7101}. Set it on both sites. Each site has its own node ids and its
     * own configuration store, and both have the same {@link #cluster} name. See {@code
     * docs/operations/second-site.md}.
     *
     * <p>Two sites have these rules and limits:
     *
     * <ul>
     *   <li>The node id {@code other-site} is reserved.
     *   <li>A new group begins only after the other site has answered that it does not have it. A first site that was
     *       rebuilt with empty disks therefore copies, instead of serving an empty group.
     *   <li>On a following site, {@code awaitInSync}, {@code /ready} and {@code /in-sync} succeed when the replica has
     *       caught up, and fail while the link is down. Spring's readiness stays up once it was reached, so ask
     *       {@code health/in-sync}.
     *   <li>The other site confirms the age of the copy twice a second, so the age is up to 0.5 s above the real lag.
     *   <li>A replica gets at most 4 MiB in a round trip. The link must carry the largest command to all replicas
     *       within ten seconds. After a new connection over a long link, the copy lags for some seconds.
     *   <li>Groups are never idle. Each costs about 150 small messages a second between two sites of three nodes.
     *   <li>A {@code LogPosition} is valid only on the site that issued it. Sessions continue after a switch. A lock
     *       that is held on the old site cannot be released there, and becomes free after ten seconds.
     *   <li>A group can be switched 4,000 times, because each change of site takes a range of fencing tokens. 96 more
     *       ranges are kept for take-overs. {@code --other-site-was-lost} skips 126 ranges for each year since 2026 the
     *       first time, and at least ten each time.
     *   <li>A node that cannot read the other site's format is blocked. While it is connected, it holds feature level 4
     *       back.
     * </ul>
     *
     * @throws IllegalArgumentException if the text is not valid; the message names the part and the remedy
     */
    public HaNode.Builder otherSite(String value) {
        layout.otherSite = Voters.addresses("otherSite", value);
        return self();
    }

    /**
     * Sets whether this node is of the second site; default false. The first site creates new groups, and the second
     * one begins by copying them. The setting stays as it is after a switch or a take-over.
     */
    public HaNode.Builder secondSite(boolean value) {
        layout.secondSite = value;
        return self();
    }

    /**
     * Sets the network between nodes; required, and each node has its own. The node closes it, also if {@link
     * HaNode.Builder#start} fails.
     */
    public HaNode.Builder transport(Transport value) {
        transport = value;
        return self();
    }

    /**
     * Sets the directory of the logs; required for a node with an id. Each group has a subdirectory with its name. No
     * other process may use the directory at the same time.
     */
    public HaNode.Builder dataDirectory(Path value) {
        layout.dataDirectory = value;
        return self();
    }

    /**
     * Sets where a {@linkplain HaNode#builder() disposable} node creates the directory of its logs; default {@code
     * java.io.tmpdir}. The node removes its own directory when it is closed, and those of killed nodes when it starts.
     */
    public HaNode.Builder temporaryDirectory(Path value) {
        layout.temporaryDirectory = value;
        return self();
    }

    /**
     * Sets how long elections, and all groups of a {@linkplain HaNode#builder() disposable} node, serve while the store
     * does not answer; default 30 s, from 5 s to 1 h. After all in-sync replicas were killed, the next instance waits
     * for this time and a tenth more. A group keeps the longest lease of its nodes until all of them have ended.
     *
     * <p>Without {@linkplain #writeThrough(boolean) write-through}, that wait is 10 s longer, and the lease also bounds
     * a loss: writes are refused while the archive lacks changes of this age, or of 14 s more than the archive's
     * interval if that is longer.
     */
    public HaNode.Builder storeLease(Duration value) {
        layout.storeLease = value;
        return self();
    }

    /**
     * Sets the name of the cluster, 1 to 64 characters; default {@code default}. Nodes of other clusters are
     * refused, so that a wrong address does no harm. It does not change the location in the configuration store:
     * applications that share a ZooKeeper must also give their stores different clusters ({@code
     * ZooKeeperConfigurationStore.builder(...).cluster(...)}). A group that another cluster keeps there is refused.
     */
    public HaNode.Builder cluster(String value) {
        cluster = value;
        return self();
    }

    /**
     * Sets after how long an unanswered command or read fails; default 5 s, from 10 ms to 10 min. Too small: a
     * failover that callers would not have noticed becomes an error; too big: callers wait long when nothing can be
     * done.
     */
    public HaNode.Builder commandTimeout(Duration value) {
        commandTimeout = value;
        return self();
    }

    /**
     * Sets after how long without a command the group forgets a session and its results, in log time; default 10
     * min, from 1 s to 24 h, and at least four times {@link #commandTimeout}. Too small: if the clocks of
     * successive leaders differ by as much, active sessions end, and callers get an {@link
     * dev.handover.OutcomeUnknownException}; too big: sessions of ended processes use memory for longer.
     */
    public HaNode.Builder sessionTimeout(Duration value) {
        sessionTimeout = value;
        return self();
    }

    /**
     * Sets how long {@link HaNode#close} waits, for each group, until leader tasks have ended, and again until the
     * other replicas have everything; default 2 s, from 1 ms to 10 min. Too small: the last commands of this node end
     * with an {@link dev.handover.OutcomeUnknownException}; too big: a stop takes long when another node does not
     * answer.
     *
     * <p>A value above 20 s also lengthens the {@link #jobGracePeriod}, unless that is set.
     */
    public HaNode.Builder drainTimeout(Duration value) {
        drainTimeout = value;
        return self();
    }

    /**
     * Sets how long {@link HaNode#close} lets the run of a scheduled job finish before it interrupts it; from 1 ms to
     * 1 day. The default is 20 s, or the {@link #drainTimeout} if that is longer.
     */
    public HaNode.Builder jobGracePeriod(Duration value) {
        jobGrace = Objects.requireNonNull(value, "jobGracePeriod");
        return self();
    }

    /**
     * Sets after how much silence another node is considered failed; default 500 ms, at least three heartbeats and
     * at most 30 days. The end of a process is noticed at once; this is for hosts that vanish. Too small: pauses of
     * the garbage collector cause failovers; too big: a vanished host interrupts writes for longer.
     *
     * <p>The default grows while one of the two nodes is slow: to at most 3 s, and at most three fifths of
     * {@link #commandTimeout}. A value that is set here does not grow.
     */
    public HaNode.Builder failureTimeout(Duration value) {
        failureTimeout = value;
        failureCeiling = value;
        return self();
    }

    /**
     * Sets how long the leader of a job ({@link HaNode#leadership}) may be silent before another node begins the job;
     * from 1 s to 10 min, or zero. The default is 10 s, and zero with a second site. With zero, {@link #failureTimeout}
     * applies. The end of a process is noticed at once.
     *
     * <p>A leader that is cut off interrupts its job after four fifths of this time. A stop waits this long for an
     * interrupted job. Use the same value on all nodes: the lowest one of the in-sync replicas counts. It does not
     * apply to groups with a state machine, and is not available with a second site. Too small: pauses interrupt jobs;
     * too big: a job waits longer after its host has vanished.
     */
    public HaNode.Builder jobPatience(Duration value) {
        layout.jobPatience = Objects.requireNonNull(value, "jobPatience");
        return self();
    }

    /**
     * Sets the longest pause between two messages of a leader whose group is not idle; default a tenth of
     * {@link #failureTimeout}. Too small: unnecessary messages; too big: see {@link #failureTimeout}.
     */
    public HaNode.Builder heartbeat(Duration value) {
        heartbeat = value;
        return self();
    }

    /**
     * Sets the maximal size of a command, in bytes; default 1 MiB, at most 64 MiB. It must be the same on every
     * node, and below the transport's frame limit. Too big: a single command delays all others while it is sent.
     */
    public HaNode.Builder maxCommandBytes(int value) {
        maxCommandBytes = value;
        return self();
    }

    /**
     * Sets how many commands and reads of this node may be in progress, for each group; default 16384. Further ones
     * fail with an {@link dev.handover.OverloadedException}. When a command or read has completed, the caller can
     * submit the next one immediately. Too small: disk and network are not fully used; too big: under overload all
     * answers are late, instead of some being refused.
     */
    public HaNode.Builder maxPendingCommands(int value) {
        maxPending = value;
        return self();
    }

    /**
     * Sets the total size of the commands in progress, in bytes, for each group; default 64 MiB, at least {@link
     * #maxCommandBytes}. Too big: memory; too small: as for {@link #maxPendingCommands}.
     */
    public HaNode.Builder maxPendingBytes(long value) {
        maxPendingBytes = value;
        return self();
    }

    /**
     * Sets how many replicas must be in sync for a write; default 1. With fewer, writes fail with a
     * {@link dev.handover.RedundancyException}. With 2 in a group of two, every acknowledged write survives the
     * loss of a disk at any time, but there are no writes while one of the two nodes is not available.
     *
     * <p>The value belongs to the group. A leader raises it to its own setting, and never lowers it. To raise it to the
     * number of in-sync replicas, if there are three or more, set {@link #spare} to 0 as well.
     */
    public HaNode.Builder minInSync(int value) {
        layout.minInSync = value;
        return self();
    }

    /**
     * Sets how many in-sync replicas a write does not wait for, in groups of three and more: 0 or 1. The default is 1,
     * and 0 for groups that a release without this setting has created. Use the same value on all nodes. It can be
     * changed with a rolling restart. Disposable nodes always have 0.
     *
     * <p>With 1, a follower that pauses, has a slow disk or fails does not delay writes. Each acknowledged write is
     * still on at least two disks, and on {@link #minInSync}. The price: if the leader and a follower fail at the same
     * moment, the last replica of three waits until one of them is back. With 0, it continues alone.
     */
    public HaNode.Builder spare(int replicas) {
        layout.spare = replicas;
        return self();
    }

    /**
     * Sets how many replicas of each group are in sync; at least {@link #minInSync}. The default is no limit, and 3
     * for a node without a data directory. Use the same value on all nodes: the highest one counts, so a node without a
     * limit lifts it. It can be changed with a rolling restart.
     *
     * <p>The other replicas are {@linkplain dev.handover.Role#STANDBY standbys}. They have the whole state, answer
     * reads and forward commands, but no write waits for them. A standby gets a place that becomes free, preferably one
     * in another zone or on another host. It also gets the place of a follower if that spreads the in-sync replicas
     * over more zones or hosts. The price: only these replicas are sure to have every acknowledged write, and {@link
     * Consistency#LOCAL} reads on a standby are 10 to 100 ms older.
     *
     * <p>With a limit, closing a leader waits up to ten times {@link #drainTimeout} for a replica that is still
     * catching up, if no other one can take over.
     */
    public HaNode.Builder replicas(int count) {
        layout.replicas = count;
        return self();
    }

    /**
     * Makes this node a learner in all its groups; default false. A learner follows and answers reads, {@link
     * Consistency#LOCAL} ones without a message. It is never in sync, so no commit waits for it; it never leads,
     * and does not count as a copy. Use it for analytics, or for a site that is too far away to wait for.
     */
    public HaNode.Builder learner(boolean value) {
        learner = value;
        return self();
    }

    /**
     * Announces an attribute of this node to the other nodes, for routing, placement or display. {@link
     * MemberAttributes} has the usual names and the limits. If a name is set twice, the last value counts. Nodes of
     * releases without attributes cannot read the announcement and do not connect to this node; it connects to
     * them.
     *
     * @throws IllegalArgumentException if name or value is not allowed
     */
    public HaNode.Builder attribute(String name, String value) {
        MemberAttributes.check(name, value);
        LeaderRanks.check(name, value);
        attributes.put(name, value);
        return self();
    }

    /**
     * Sets how much this node should lead its groups, compared with the others; default 0, from -1000 to 1000. When
     * a leader fails, the reachable in-sync node with the highest priority takes over; the others wait for it for a
     * quarter of {@link #failureTimeout}. With equal priorities, no node waits. {@link #transferToPreferred} says
     * what happens when a preferred node returns. This is the same as {@link #attribute attribute("priority",
     * ...)}.
     */
    public HaNode.Builder priority(int value) {
        return attribute(MemberAttributes.PRIORITY, String.valueOf(value));
    }

    /**
     * Sets the priority in one group, instead of the one for all groups, so that leaders of many groups can be
     * spread over the nodes.
     */
    public HaNode.Builder priority(GroupId group, int value) {
        return attribute(LeaderRanks.priorityOf(group), String.valueOf(value));
    }

    /**
     * Sets the location of this node, such as a data centre or rack; default unknown. This is the same as {@link
     * #attribute attribute("zone", ...)}.
     */
    public HaNode.Builder zone(String value) {
        return attribute(MemberAttributes.ZONE, value);
    }

    /**
     * Sets the zone whose nodes should lead, regardless of the priorities of nodes elsewhere; default none. Set it
     * to the same value on all nodes. It has an effect only on nodes in that {@link #zone}.
     */
    public HaNode.Builder preferredZone(String value) {
        return attribute(MemberAttributes.PREFERRED_ZONE, value);
    }

    /**
     * Sets whether this node, when it leads, transfers the leadership to a node with a higher {@link #priority}
     * that has been in sync and reachable for ten times {@link #failureTimeout}; default true. No request fails
     * during the transfer (R18). When the leadership returns, the next transfer waits twice as long, up to 64
     * times. If false, a preferred node that was away leads again only when the present leader ends.
     */
    public HaNode.Builder transferToPreferred(boolean value) {
        transferToPreferred = value;
        return self();
    }

    /**
     * Sets whether this node gives its leaderships to faster nodes when its disk, process or network is clearly slower
     * than theirs, and ranks after them until it has been well for a while; default true. A group is transferred for
     * this reason at most once in ten minutes, and no request fails. If false, the node still measures and reports its
     * {@linkplain HaNode#score score}.
     */
    public HaNode.Builder transferWhenSlow(boolean value) {
        transferWhenSlow = value;
        return self();
    }

    /**
     * Sets whether this node records the failovers of its groups for {@link HaNode#continuity}; default true. The
     * cluster's nodes share the records in the configuration store. Use the same value on all nodes, because any of
     * them may record an event.
     *
     * <p>The record {@code failovers} has the proofs, and {@code continuity} has the incidents, switches and targets.
     * The newest 96 KiB of each are kept, and the last real event and drill of each failure. A node writes half a
     * second after an event. Otherwise it writes only its clock offset every ten minutes, and its profile once an hour.
     * A configuration store that keeps no records has the same effect as false.
     */
    public HaNode.Builder recordFailovers(boolean value) {
        recordFailovers = value;
        return self();
    }

    /**
     * Sets how long each kind of failure may interrupt the application, and how old the evidence for that may be;
     * default {@link Targets#NONE}. {@link HaNode#continuity} compares its records with these targets. Use the same
     * value on all nodes. While there is a target, the node reads through the leaders of its groups once a second, so
     * groups without work do not become idle.
     */
    public HaNode.Builder continuityTargets(Targets value) {
        continuityTargets = Objects.requireNonNull(value, "continuityTargets");
        return self();
    }

    /**
     * Archives the groups of this node in this store, with default settings; see {@link #archive(ArchiveSettings)}.
     */
    public HaNode.Builder archive(ArchiveStore store) {
        return archive(ArchiveSettings.of(store));
    }

    /**
     * Archives the groups of this node continuously, so that they can be restored when all nodes are lost. Default:
     * none, or for a disposable node a table of its database, which keeps only the newest state. One node of each group
     * uploads, a follower if there is one. Set it on all nodes. Commits never wait for it. The node closes the store,
     * also if {@link HaNode.Builder#start} fails. If several nodes of one process share it, the last one closes it.
     *
     * <p>A disposable node keeps its table beside this archive. The archive's keys do not apply to the table.
     */
    public HaNode.Builder archive(ArchiveSettings settings) {
        persistence.archive = settings;
        return self();
    }

    /**
     * Confirms that a disposable node keeps the table of its database beside another {@linkplain
     * #archive(ArchiveSettings) archive}, which it always does.
     *
     * @throws IllegalArgumentException for false
     */
    public HaNode.Builder archiveBesideTable(boolean value) {
        if (!value) {
            throw new IllegalArgumentException("archiveBesideTable is false, but no archive can replace the database's"
                    + " table, which has each write before it is acknowledged; remove the setting");
        }
        return self();
    }

    /**
     * Sets whether a {@linkplain HaNode#builder() disposable} node stores each write in the database before it
     * acknowledges it; default true. Nothing is then lost if all instances are killed at once. Without the database,
     * writes wait and then fail, and reads continue for the {@link #storeLease}.
     *
     * <p>With false, a write waits only for the memory of the in-sync instances, unless that is just one. <b>A kill of
     * all instances then loses about 2 s of writes.</b> The value has an effect on the node that leads, so use the same
     * one on all nodes. It can be changed with a rolling restart. See {@code docs/start/guarantees.md}.
     */
    public HaNode.Builder writeThrough(boolean value) {
        persistence.writesAllThrough = value;
        return self();
    }

    /**
     * Sets whether groups that {@linkplain #writeThrough(boolean) write through} return within seconds after a kill of
     * all instances, instead of after the {@link #storeLease}; default false. In return, their reads stop after 2 s
     * without the database. Jobs keep the store lease. It can be changed with a rolling restart.
     */
    public HaNode.Builder quickRestart(boolean value) {
        persistence.restartsQuickly = value;
        return self();
    }

    /** Sets the groups that {@linkplain #writeThrough(boolean) write through} in any case; default none. */
    public HaNode.Builder writeThrough(GroupId... groups) {
        persistence.writtenThrough = Set.copyOf(List.of(groups));
        return self();
    }

    /**
     * Signs the records of failovers that this node writes, and the checkpoints in its log; default null, which
     * means that they are not signed. Give each node that may lead a key, the same or its own.
     */
    public HaNode.Builder evidenceKey(@Nullable EvidenceKey value) {
        evidenceKey = value;
        return self();
    }

    /**
     * Sets when drills begin automatically, and what they may do to this node; default {@link DrillOptions#DEFAULTS},
     * with which drills begin only on request. {@link Continuity#drills()} runs and reports them. Without {@link
     * #recordFailovers} there are no drills.
     */
    public HaNode.Builder drills(DrillOptions value) {
        drills = value;
        return self();
    }

    /**
     * Sets the highest feature level that this node supports; default 6, the newest. A group adopts a higher level
     * only if all its connected nodes support it, and never returns to a lower one. To be able to return to the
     * previous release, give the upgraded nodes the highest level of that release. Too low: a group with a higher level
     * refuses the node. Below 6, groups that write through have the lease of {@link #quickRestart}.
     */
    public HaNode.Builder maxFeatureLevel(int value) {
        maxFeatureLevel = value;
        return self();
    }

    /**
     * Sets after how many bytes of log a snapshot is taken, for each group; default 256 MiB (64 MiB on a disposable
     * node), from 1 KiB. Too small: the disk writes the state repeatedly; too big: the log uses much of the disk and
     * takes long to apply at a
     * start. The approximate size of the state is a good value.
     */
    public HaNode.Builder snapshotBytes(long value) {
        snapshotBytes = value;
        return self();
    }

    /**
     * Sets after how long a snapshot is taken if there were any changes; default 1 h, from 100 ms to 30 days. Too
     * small: unnecessary work; too big: a group with few writes applies its old log at every start.
     */
    public HaNode.Builder snapshotInterval(Duration value) {
        snapshotInterval = value;
        return self();
    }

    /**
     * Lets this node's state machines differ from those of one build of the application, such as a faulty release that
     * this one replaces; default empty, for none. A replica that stops because of a difference logs the value. Other
     * builds are still compared.
     */
    public HaNode.Builder acceptDifferenceFrom(String build) {
        acceptedDifference = build.strip();
        return self();
    }

    /**
     * Sets how many entries before the newest snapshot stay in the log, for replicas that were away for a while;
     * default 65,536. Entries after the previous snapshot are always kept. Too small: such replicas receive the
     * whole state; too big: the log uses more of the disk.
     */
    public HaNode.Builder snapshotMarginEntries(long value) {
        snapshotMarginEntries = value;
        return self();
    }

    /**
     * Sets the maximal number of log bytes that are kept for {@link #snapshotMarginEntries}; default 256 MiB (64 MiB on
     * a disposable node), from 0 to 16 TiB. Whole segments are deleted. Too small: replicas that were away receive the
     * whole state; too big: the log uses more of the disk. If the state is much smaller than the log, use a small
     * value.
     */
    public HaNode.Builder snapshotMarginBytes(long value) {
        snapshotMarginBytes = value;
        return self();
    }

    /**
     * Enables linearizable reads of the leader without messages (R16), with leases of this period. Zero means
     * off: each read needs a round trip to the in-sync replicas. That is the default, except for the shared state of
     * disposable nodes, which has leases of 200 ms, also on followers. A period applies to all groups. The value has an
     * effect on the node that leads. Use the same one on all nodes, and only when all run a release that supports it.
     * From two heartbeats to one minute; {@link #failureTimeout} is a good value.
     *
     * <p>Leases make two assumptions. The monotonic clock of no other node runs faster than this node's by more
     * than {@link #readLeaseClockDrift}. And when a machine was suspended, or a virtual machine stopped or moved,
     * its wall clock is corrected before its processes continue. Where this does not hold, do not use leases: a
     * read can return old state after a failover.
     *
     * <p>A failover from a leader that vanished or stopped responding, and the first commits of a restarted node
     * that leads at once, wait for up to one period. A stop and a transfer of the leadership do not. Too small:
     * leases end before they are renewed, and reads need round trips.
     */
    public HaNode.Builder readLeases(Duration period) {
        layout.readLease = Objects.requireNonNull(period, "period");
        return self();
    }

    /**
     * Sets whether in-sync followers get read leases, too, so that they answer linearizable reads from their own copy
     * without a message (R30); default false, except with the default leases of disposable nodes. It needs {@link
     * #readLeases}, and makes the same assumptions about the clocks of all nodes. Use the same value on all nodes. It
     * is not available with a second site.
     *
     * <p>Writes pay for it: a commit waits for every follower that has a lease, also for the {@linkplain #spare spare}
     * one. A follower that lags loses its lease after two heartbeats. One that dies, pauses or is cut off stops all
     * writes until its lease has ended, for up to the period or {@link #failureTimeout}, whichever is shorter.
     */
    public HaNode.Builder followerReadLeases(boolean value) {
        layout.followerLeases = value;
        return self();
    }

    /**
     * Sets by which fraction another node's monotonic clock may run faster than this node's; default 0.1, from 0 to
     * below 1. Too small: see {@link #readLeases}; too big: leases end early.
     */
    public HaNode.Builder readLeaseClockDrift(double value) {
        clockDrift = value;
        return self();
    }

    /**
     * Sets the sizes of files and of the reserve on the disk; default {@link StorageOptions#defaults}. Each group
     * has two segments from the beginning.
     */
    public HaNode.Builder storage(StorageOptions value) {
        storage = value;
        return self();
    }

    /**
     * Checks the settings as {@link HaNode.Builder#start} does, except for the store, the transport and the directory.
     * Starts and opens nothing.
     *
     * @throws IllegalArgumentException if a setting is invalid; the message names the value and the remedy
     */
    public HaNode.Builder validate() {
        options();
        return self();
    }

    /** Checks all settings except the store, the transport and the directory, and returns them. */
    final NodeOptions options() {
        return options(layout.disposable ? Topology.Store.DATABASE : Topology.Store.EXTERNAL, null, () -> "");
    }

    /** Returns the checked settings with this store, and the table that the node has opened for its archive. */
    final NodeOptions options(Topology.Store store, @Nullable ArchiveSettings table, Supplier<String> kernelId) {
        // R34: a command must outlast the failover
        Duration ceiling = Collections.min(
                List.of(failureCeiling, commandTimeout.dividedBy(5).multipliedBy(3)));
        Duration grace = jobGrace != null ? jobGrace : Collections.max(List.of(JobPort.DEFAULT_GRACE, drainTimeout));
        var timeouts = new NodeOptions.Timeouts(
                commandTimeout, sessionTimeout, drainTimeout, failureTimeout, ceiling, layout.jobPatience(), grace);
        NodeOptions.within("readLeases", layout.readLease(), Duration.ZERO, Duration.ofMinutes(1));
        if (heartbeat != null) {
            NodeOptions.within("heartbeat", heartbeat, Duration.ofNanos(1), Duration.ofDays(30));
        }
        Duration beat = heartbeat == null ? failureTimeout.dividedBy(10) : heartbeat;
        ProtocolOptions defaults = ProtocolOptions.defaults();
        ProtocolOptions protocol = new ProtocolOptions(
                beat.toNanos(),
                failureTimeout.toNanos(),
                defaults.casRetryNanos(),
                drainTimeout.toNanos(),
                layout.minInSync,
                maxFeatureLevel,
                learner,
                batchBytes(defaults.maxAppendBytes()),
                defaults.maxInFlightBytes(),
                defaults.maxUncommittedBytes(),
                defaults.maxUnappliedBytes(),
                layout.tailBytes(defaults.tailBytes()),
                defaults.joinLagEntries(),
                snapshotMarginEntries,
                layout.leases(clockDrift));
        Topology topology = layout.resolve(store, "true".equals(attributes.get(MemberAttributes.DISPOSABLE)));
        return new NodeOptions(
                cluster,
                topology,
                timeouts,
                new NodeOptions.CommandLimits(maxCommandBytes, maxPending, maxPendingBytes),
                new NodeOptions.SnapshotPolicy(snapshotBytes, snapshotInterval, snapshotMarginBytes),
                protocol,
                layout.sharedLeases(clockDrift, beat),
                MemberAttributes.check(ReplicaLimits.withKernel(
                        ReplicaLimits.announce(attributes, topology.copies().limit(), learner), kernelId)),
                transferToPreferred,
                transferWhenSlow,
                recordFailovers,
                continuityTargets,
                persistence.resolve(layout.disposable, table),
                acceptedDifference);
    }

    /** Returns the size of messages with several entries or commands, which must fit into the transport's frames. */
    private int batchBytes(int wanted) {
        return transport == null ? wanted : Math.min(wanted, transport.maxFrameBytes() / 2);
    }
}
