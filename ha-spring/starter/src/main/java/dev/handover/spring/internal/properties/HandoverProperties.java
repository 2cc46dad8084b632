package dev.handover.spring.internal.properties;

import dev.handover.NodeId;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.DrillWindow;
import dev.handover.continuity.EvidenceKey;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Targets;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of an application. A property that is not set has the default of the builder that it configures, so
 * that each default exists once. Unknown properties are an error. Values are checked when they are bound; whether a
 * required one is missing is checked when a bean needs it.
 *
 * <p>The descriptions are shown in editors and in {@code docs/reference/properties.md}. They are plain text, and end
 * with the default unless an annotation has it.
 *
 * @param store The configuration store. 'database' uses the application's DataSource, and suits instances without fixed
 *     names and disks. The other two need handover.voters or the properties below handover.zookeeper. Default: 'voters'
 *     or 'zookeeper', whichever has properties.
 * @param nodeId Name of this node. It must be unique in the cluster and stay the same after a restart. Required with a
 *     data directory, unless the application has its own HaNode. Default: generated for a disposable instance; 'local'
 *     with the voters 'self' or the embedded ZooKeeper.
 * @param dataDirectory Directory of the logs, which no other process may use at the same time. With the database
 *     or ZooKeeper, an instance without one is disposable; on ZooKeeper, it has no replicated data. Voters require it.
 *     Default: 'handover-data/NODE' if all voters are on this host or ZooKeeper is embedded; otherwise
 *     none.
 * @param temporaryDirectory Directory below which a disposable instance keeps its logs until it stops. Default:
 *     'java.io.tmpdir'.
 * @param storeLease How long jobs and disposable instances serve while the store does not answer. When all of them were
 *     killed, new ones wait for a little longer than that. Default: 30s.
 * @param writeThrough Whether disposable instances store each write in the database before they acknowledge it. With
 *     false, a kill of all instances loses about 2s of writes. Default: true.
 * @param writeThroughGroups Groups that write through even if the others do not, such as 'shared'. Default: none.
 * @param quickRestart Whether the state returns within seconds after a kill of all instances, instead of after the
 *     store lease. In return, reads stop after 2s without the database. Default: false.
 * @param cluster Name of the cluster. All its nodes need the same name, and clusters that share a database or a
 *     ZooKeeper need different names. In ZooKeeper, it also names the cluster's znode. Default: spring.application.name
 *     with the database and for disposable instances; otherwise 'default', with the znode 'handover'.
 * @param voters Nodes that act as the configuration store, so that no other service is needed. Use 'self' for
 *     development, or list three or five, such as 'a=10.0.0.1:7101,b=10.0.0.2:7101,c=10.0.0.3:7101'. Every node needs
 *     the same list, even if it is not a voter. See docs/operations/voters.md. Default: none.
 * @param commandTimeout Timeout of commands and reads. If it is too short, callers get errors during a failover. If it
 *     is too long, they wait although no answer will come. Default: 5s.
 * @param failureTimeout Time without a message after which a node is considered dead. It matters for hosts that vanish,
 *     because the end of a process is noticed immediately. If it is too short, garbage collections cause failovers. A
 *     vanished host interrupts writes for this long. Unless it is set, it grows to at most 3s while instances are
 *     slow. Default: 500ms.
 * @param minInSync Least number of in-sync replicas; with fewer, writes are refused. The value of an existing group is
 *     raised to it, but never lowered. Default: 1.
 * @param spare Number of in-sync replicas that a write does not wait for, in groups of three and more: 0 or 1. See
 *     docs/operations/fixed-hosts.md#a-slow-or-failed-follower. Disposable instances always have 0. Default: 1.
 * @param replicas Number of in-sync replicas of each group. The other instances stand by. See
 *     docs/operations/upgrades.md#standbys. Default: no limit, but 3 for instances without a data directory.
 * @param enabled Whether Handover is switched on.
 * @param allowUnprotectedMethods Whether the application starts although annotated methods cannot be protected. Without
 *     a group, election or fence, methods with @LeaderOnly and @Fenced then run unfenced on every instance. With
 *     Handover switched off, methods with @Guarded run without a guard. For development and tests.
 * @param allowUntestedSpringBoot Whether the application starts with a Spring Boot that is newer than the versions with
 *     which Handover was tested. A version older than 3.5 is always refused.
 * @param join When groups and elections are joined. 'ready' waits until all runners of the application have run.
 *     'start' joins when the context has started, so that runners can use the logs.
 * @param handOverTimeout How long a stop waits until another instance leads.
 * @param stopDelay How long the web server continues after the leadership was transferred, before it begins to drain.
 *     Choose a little more than load balancers take to notice that this instance is no longer ready.
 * @param readiness Whether the application is ready only after it has caught up with its groups, and no longer when a
 *     replica has stopped itself.
 * @param groups Group of the StateMachine bean with this name. Default: the group in the bean's @HandoverGroup.
 * @param guards Guards protect calls to other services. NAME is the guard's name in any spelling, so 'stockservice'
 *     configures 'Stock_Service'. See docs/guides/guards.md.
 * @param sessionTimeout Time without a command after which the group forgets a session of commands (not of HTTP). It
 *     must be at least four times handover.command-timeout. Clocks that differ by this much end active sessions.
 *     Sessions of dead processes use memory for this long. Default: 10m.
 * @param drainTimeout How long a stop waits, for each group, until the other replicas have everything. It is also
 *     the default grace period of LeaderOnly methods without a schedule. Default: 2s.
 * @param jobGracePeriod How long a stop lets a running LeaderOnly method finish before it interrupts it. Default: 20s
 *     for scheduled methods, or a longer time that is set for draining or for Spring's shutdown. Others get 2s.
 * @param jobPatience How long the instance that runs a job may be silent before another one begins the job, and how
 *     long a stop waits for an interrupted job. The end of a process is noticed at once. With 0,
 *     handover.failure-timeout applies. Default: 10s, but 0 with a second site.
 * @param heartbeat Longest time between two messages of a leader, unless its group is idle. Default: a tenth of
 *     handover.failure-timeout.
 * @param readLeases How long the leader may answer linearizable reads without asking the other replicas. This relies on
 *     clocks. See docs/guides/commands-and-reads.md#read-leases. Default: 200ms for the shared state of disposable
 *     instances, otherwise off.
 * @param followerReadLeases Whether followers answer linearizable reads without asking the leader. Needs
 *     handover.read-leases. A follower that fails then stops all writes for up to that time. Default: true with the
 *     default leases of disposable instances, otherwise false.
 * @param learner Whether this node only follows and answers reads. It is then never in sync and never leads. Default:
 *     false.
 * @param zone Zone of this node, such as a data centre or rack. Replicas in one zone are reported as a risk. Default:
 *     none.
 * @param priority Rank of this node as a leader, from -1000 to 1000. The in-sync node with the highest one leads. See
 *     docs/operations/upgrades.md#choose-which-node-leads. Default: 0.
 * @param preferredZone Zone whose nodes lead before all others, whatever their priority. Use the same on all nodes, and
 *     set handover.zone on each. Default: none.
 * @param transferToPreferred Whether this node gives its leaderships to an in-sync node that has a higher priority or
 *     is in the preferred zone. Otherwise, that node leads only when this one stops or fails. Default: true.
 * @param weight Share of the partitions that this node leads, relative to the other nodes, from 1 to 1000. See
 *     docs/guides/partitions.md#weights-zones-and-priorities. Default: 1.
 * @param host Name of the machine on which this node runs, if its virtual machine shares it with others. Replicas on
 *     one host are reported as a risk. Default: nodes on one kernel count as one host.
 * @param maxCommandSize Largest size of a command. Must be the same on every node. Default: 1MB.
 * @param maxPendingCommands Largest number of commands and reads in progress, for each group; further ones are refused.
 *     Default: 16384.
 * @param maxPendingSize Largest total size of the commands in progress, for each group. Default: 64MB.
 * @param maxFeatureLevel Highest feature level of this node. Set it on upgraded nodes to keep the way back to the
 *     last release. See docs/operations/upgrades.md#roll-back. Default: the newest.
 * @param transferWhenSlow Whether this node gives its leaderships to other nodes when its disk, process or network is
 *     clearly slower than theirs. See docs/operations/upgrades.md#slow-leaders. Default: true.
 * @param otherSite All nodes of the other site, as 'b1=host1:7101,b2=host2:7101'. Set it on both sites. See
 *     docs/operations/second-site.md. Default: none.
 * @param secondSite Whether this node belongs to the second site, which begins by copying the first. Default: false.
 * @param recordFailovers Whether this node records the failovers of its groups, as proof of what the application
 *     survives. Default: true.
 * @param continuity Targets for failovers, and the key that signs their records. A target is the longest interruption
 *     that a failure may cause. Use the same targets on all nodes. See docs/operations/prevention.md#targets.
 * @param drills A drill is a failover that is caused on purpose. See docs/operations/prevention.md#drills.
 * @param snapshotSize Size of the log after which a snapshot is taken, for each group. About the size of the state is a
 *     good value. Default: 64MB on disposable instances, otherwise 256MB.
 * @param snapshotInterval Time after which a snapshot is taken even after few changes. Default: 1h.
 * @param acceptDifferenceFrom Build of the application from which this instance's state machines may differ. A replica
 *     that stops because of a difference logs the value. Default: none.
 * @param tracing Traces of commands. See docs/guides/spring.md#observations-and-traces.
 * @param storage The files of the logs.
 * @param archive An archive is a continuous copy of the groups in another place. See docs/operations/archive.md.
 * @param zookeeper ZooKeeper as the configuration store. See docs/operations/zookeeper.md.
 * @param transport Connections between the nodes.
 * @param ssl Your own certificates for TLS between the nodes, and on handover.election.fast-take-over. See
 *     docs/operations/security.md.
 * @param election An election without a log, which needs ZooKeeper. See
 *     docs/operations/zookeeper.md#an-election-without-a-log.
 * @param blueGreen Switches between two versions under load. See docs/guides/blue-green.md.
 * @param cache Caches that all instances share. See docs/guides/sessions-and-caches.md.
 * @param sessions HTTP sessions that all instances share. See docs/guides/sessions-and-caches.md.
 * @param serialization Java serialization of HTTP sessions and cached values.
 * @param operators The login of the operations page. See
 *     docs/operations/monitor.md#a-login-that-works-without-the-database.
 * @param web Answers to HTTP requests. See docs/guides/spring.md#http-answers.
 */
@ConfigurationProperties(prefix = "handover", ignoreUnknownFields = false)
public record HandoverProperties(
        @Nullable Store store,
        @Nullable String nodeId,
        @Nullable String dataDirectory,
        @Nullable String temporaryDirectory,
        @Nullable Duration storeLease,
        @Nullable Boolean writeThrough,
        @Nullable List<String> writeThroughGroups,
        @Nullable Boolean quickRestart,
        @Nullable String cluster,
        @Nullable List<String> voters,
        @Nullable Duration commandTimeout,
        @Nullable Duration failureTimeout,
        @Nullable Integer minInSync,
        @Nullable Integer spare,
        @Nullable Integer replicas,
        @DefaultValue("true") boolean enabled,
        @DefaultValue("false") boolean allowUnprotectedMethods,
        @DefaultValue("false") boolean allowUntestedSpringBoot,
        @DefaultValue("ready") Join join,
        @DefaultValue("10s") Duration handOverTimeout,
        @DefaultValue("0s") Duration stopDelay,
        @DefaultValue("true") boolean readiness,
        @DefaultValue Map<String, String> groups,
        @DefaultValue Map<String, GuardProperties> guards,
        @Nullable Duration sessionTimeout,
        @Nullable Duration drainTimeout,
        @Nullable Duration jobGracePeriod,
        @Nullable Duration jobPatience,
        @Nullable Duration heartbeat,
        @Nullable Duration readLeases,
        @Nullable Boolean followerReadLeases,
        @Nullable Boolean learner,
        @Nullable String zone,
        @Nullable Integer priority,
        @Nullable String preferredZone,
        @Nullable Boolean transferToPreferred,
        @Nullable Integer weight,
        @Nullable String host,
        @Nullable DataSize maxCommandSize,
        @Nullable Integer maxPendingCommands,
        @Nullable DataSize maxPendingSize,
        @Nullable Integer maxFeatureLevel,
        @Nullable Boolean transferWhenSlow,
        @Nullable String otherSite,
        @Nullable Boolean secondSite,
        @Nullable Boolean recordFailovers,
        @DefaultValue Continuity continuity,
        @DefaultValue Drills drills,
        @Nullable DataSize snapshotSize,
        @Nullable Duration snapshotInterval,
        @Nullable String acceptDifferenceFrom,
        @DefaultValue Tracing tracing,
        @DefaultValue Storage storage,
        @DefaultValue Archive archive,
        @DefaultValue Zookeeper zookeeper,
        @DefaultValue Transport transport,
        @DefaultValue Ssl ssl,
        @DefaultValue Election election,
        @NestedConfigurationProperty @DefaultValue BlueGreenProperties blueGreen,
        @NestedConfigurationProperty @DefaultValue CacheProperties cache,
        @NestedConfigurationProperty @DefaultValue SessionProperties sessions,
        @NestedConfigurationProperty @DefaultValue SerializationProperties serialization,
        @NestedConfigurationProperty @DefaultValue OperatorProperties operators,
        @DefaultValue Web web) {
    private static final Duration DEFAULT_COMMAND_TIMEOUT = Duration.ofSeconds(5); // the default of HaNode

    /**
     * Longest duration. Longer ones mean "for ever" and are reduced to this one, because they would not fit into
     * nanoseconds.
     */
    private static final Duration FOR_EVER = Duration.ofDays(3650);

    private static final Duration SHORTEST_FAILURE_TIMEOUT = Duration.ofMillis(10);

    /** Default directory in development for the logs of a node and the data of the embedded ZooKeeper. */
    public static final Path DEVELOPMENT = Path.of("handover-data");

    static final String CLUSTER_PATTERN = "[A-Za-z0-9][A-Za-z0-9_.-]{0,63}";

    public HandoverProperties {
        nodeId = PropertyValues.stripped(nodeId);
        if (nodeId != null && !nodeId.isEmpty()) { // an empty value, as from ${NODE:}, matters only if there is a node
            PropertyValues.node(nodeId);
        }
        if (dataDirectory != null && !dataDirectory.isBlank()) {
            PropertyValues.directory("handover.data-directory", dataDirectory);
        }
        if (cluster != null && (!cluster.matches(CLUSTER_PATTERN) || cluster.equals("zookeeper"))) {
            throw new InvalidPropertyException(
                    "handover.cluster",
                    "'" + cluster + "' cannot be the name of a cluster and its znode",
                    "Use 1 to 64 letters, digits, and after the first character also '-', '_' and '.'; 'zookeeper' is"
                            + " ZooKeeper's own.");
        }
        StoreSetting.checkOthers(store, voters, zookeeper, election);
        boolean isNameless =
                nodeId == null && dataDirectory == null && StoreSetting.isExternal(store, voters, zookeeper, election);
        StoreSetting.checkDisposable(
                isNameless || StoreSetting.isDisposable(store, dataDirectory), nodeId, storeLease, temporaryDirectory);
        if (!StoreSetting.isDisposable(store, dataDirectory)) {
            StoreSetting.refuseWriteThrough(writeThrough, writeThroughGroups, quickRestart);
        }
        if (VoterSetting.of(voters) != null) {
            checkNoZooKeeper(zookeeper, election);
        }
        ElectionSetting.checkOneSite(election.path, otherSite);
        PropertyValues.checkPositive("handover.command-timeout", commandTimeout, "5s");
        PropertyValues.checkPositive("handover.failure-timeout", failureTimeout, "500ms");
        PropertyValues.checkPositive("handover.hand-over-timeout", handOverTimeout, "10s");
        if (stopDelay.isNegative()) {
            throw new InvalidPropertyException(
                    "handover.stop-delay", stopDelay + " is negative", "Use a duration such as 1s, or leave it out.");
        }
        PropertyValues.checkPositive("handover.session-timeout", sessionTimeout, "10m");
        PropertyValues.checkPositive("handover.drain-timeout", drainTimeout, "2s");
        PropertyValues.checkPositive("handover.job-grace-period", jobGracePeriod, "20s");
        PropertyValues.checkPositive("handover.heartbeat", heartbeat, "50ms");
        PropertyValues.checkPositive("handover.snapshot-interval", snapshotInterval, "1h");
        if (failureTimeout != null && failureTimeout.compareTo(SHORTEST_FAILURE_TIMEOUT) < 0) {
            throw new InvalidPropertyException(
                    "handover.failure-timeout",
                    failureTimeout + " is shorter than an ordinary pause of a process",
                    "Use 10ms at least; 500ms is the default.");
        }
        handOverTimeout = handOverTimeout.compareTo(FOR_EVER) > 0 ? FOR_EVER : handOverTimeout;
        stopDelay = stopDelay.compareTo(FOR_EVER) > 0 ? FOR_EVER : stopDelay;
        PropertyValues.checkSize("handover.max-command-size", maxCommandSize, Integer.MAX_VALUE, "1MB");
        PropertyValues.checkSize("handover.max-pending-size", maxPendingSize, Long.MAX_VALUE, "64MB");
        PropertyValues.checkSize("handover.snapshot-size", snapshotSize, Long.MAX_VALUE, "256MB");
        PropertyValues.checkRange("handover.priority", priority, -1000, 1000);
        PropertyValues.checkRange("handover.weight", weight, 1, 1000);
        if (minInSync != null && minInSync < 1) {
            throw new InvalidPropertyException(
                    "handover.min-in-sync",
                    minInSync + " is below 1",
                    "Use 1 to go on alone after a failure, 2 to have every write on two disks at any time.");
        }
    }

    private static void checkNoZooKeeper(Zookeeper zookeeper, Election election) {
        boolean named = zookeeper.connectString != null
                && !String.join("", zookeeper.connectString).isBlank();
        if (named || zookeeper.embedded) {
            throw new InvalidPropertyException(
                    VoterSetting.KEY,
                    "is set beside handover.zookeeper." + (named ? "connect-string" : "embedded")
                            + ", and the configuration of the groups can be in one place only",
                    "Remove one of the two, on all instances the same. Instances that have data of groups keep the"
                            + " place that they have.");
        }
        ElectionSetting.refuseBeside(election.path, VoterSetting.KEY);
    }

    /** Returns the nodes that keep the configuration of the groups; null if another service does. */
    public @Nullable VoterSetting voterSetting() {
        return VoterSetting.of(voters);
    }

    /** Returns whether everything runs on this host, so that names, directories and addresses have defaults. */
    boolean isDevelopment() {
        VoterSetting setting = voterSetting();
        return zookeeper.embedded || setting != null && setting.isLocal();
    }

    /** Returns whether this process needs no others, and therefore no name of its own. */
    public boolean isAlone() {
        VoterSetting setting = voterSetting();
        return zookeeper.embedded || setting != null && setting.isSelf();
    }

    /** Returns whether the application's database keeps the configuration of the groups. */
    public boolean hasDatabase() {
        return store == Store.DATABASE;
    }

    /** Returns whether the node has a generated id and a temporary directory. */
    public boolean isDisposable() {
        return StoreSetting.isDisposable(store, dataDirectory)
                || nodeId == null
                        && dataDirectory == null
                        && StoreSetting.isExternal(store, voters, zookeeper, election);
    }

    /** Returns where this node listens. */
    public NodeAddress address() {
        return new NodeAddress(this);
    }

    /** Returns the names of all properties. Those of maps end with the name of the map. */
    static List<String> names() {
        List<String> names = new ArrayList<>();
        names("handover", HandoverProperties.class, names);
        return names;
    }

    /** Returns the names that have settings below them, the shortest first. */
    static List<String> parents() {
        return names().stream()
                .map(name -> name.substring(0, name.lastIndexOf('.')))
                .distinct()
                .sorted()
                .toList();
    }

    /** Adds the names of a group of settings. */
    static void names(String prefix, Class<?> type, List<String> names) {
        for (RecordComponent component : type.getRecordComponents()) {
            String name = prefix + "."
                    + component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            if (component.getType().isRecord()) {
                names(name, component.getType(), names);
            } else {
                names.add(name);
            }
        }
    }

    /** Where the configuration of the groups is kept. */
    public enum Store {
        /** In the application's database. */
        DATABASE,
        /** On the nodes that handover.voters names. */
        VOTERS,
        /** In ZooKeeper. */
        ZOOKEEPER
    }

    /** When groups are joined. */
    public enum Join {
        /** When the application is ready, after its runners. */
        READY,
        /** When the application's context has started. */
        START
    }

    /**
     * What the application promises about failures. Use the same settings on all nodes.
     *
     * @param maxProofAge How old the last proof of a failure may be. Default: 90d.
     * @param target How long each failure may interrupt the application.
     * @param signingKey File with the Ed25519 key (PEM) that signs this node's records of failovers. Default: none, so
     *     records are not signed.
     * @param availability Percentage of minutes in which no caller may wait longer than the shortest target, such as
     *     99.9. Default: none, so minutes have no error budget.
     */
    public record Continuity(
            @Nullable Duration maxProofAge,
            @DefaultValue Target target,
            @Nullable String signingKey,
            @Nullable Double availability) {
        public Continuity {
            targets(maxProofAge, target, availability);
        }

        Targets targets() {
            return targets(maxProofAge, target, availability);
        }

        private static Targets targets(@Nullable Duration maxAge, Target target, @Nullable Double availability) {
            String key = "handover.continuity.max-proof-age";
            try {
                Targets targets = maxAge == null ? Targets.NONE : Targets.NONE.withMaxAge(maxAge);
                for (Map.Entry<Failure, Duration> each : target.all().entrySet()) {
                    key = "handover.continuity.target." + each.getKey().id();
                    targets = targets.with(each.getKey(), each.getValue());
                }
                key = "handover.continuity.availability";
                return availability == null ? targets : targets.withAvailability(availability);
            } catch (IllegalArgumentException e) {
                throw new InvalidPropertyException(key, e);
            }
        }

        public @Nullable EvidenceKey evidenceKey() {
            if (signingKey == null || signingKey.isBlank()) {
                return null;
            }
            try {
                return EvidenceKey.read(Path.of(signingKey.strip()));
            } catch (IllegalArgumentException | UncheckedIOException e) { // also thrown for an invalid path
                throw new InvalidPropertyException(
                        "handover.continuity.signing-key",
                        String.valueOf(e.getMessage()),
                        "Name the file of an Ed25519 key in PEM, or leave it out: then records are not signed.");
            }
        }
    }

    /**
     * The longest interruption that each failure may cause (RTO). While a target is set, each node reads through the
     * leaders of its groups once a second, to measure interruptions as callers see them.
     *
     * @param handOver Target for a leadership transfer, as in every deployment. Default: none.
     * @param killed Target for the end of the leader's process. Default: none.
     * @param silent Target for the loss of the leader's machine or network. Default: none.
     * @param stopped Target for a leader that stops itself because of a fault. Default: none.
     * @param rebuilt How long a replica with an empty disk may take until it is in sync again. Default: none.
     * @param storeAway Target for the interruption while the configuration store does not answer. Default: none.
     * @param restored How long a restore from the archive may take. Default: none.
     */
    record Target(
            @Nullable Duration handOver,
            @Nullable Duration killed,
            @Nullable Duration silent,
            @Nullable Duration stopped,
            @Nullable Duration rebuilt,
            @Nullable Duration storeAway,
            @Nullable Duration restored) {
        private Map<Failure, Duration> all() {
            Map<Failure, @Nullable Duration> given = new EnumMap<>(Failure.class);
            given.put(Failure.HAND_OVER, handOver);
            given.put(Failure.KILLED, killed);
            given.put(Failure.SILENT, silent);
            given.put(Failure.STOPPED, stopped);
            given.put(Failure.REBUILT, rebuilt);
            given.put(Failure.STORE_AWAY, storeAway);
            given.put(Failure.RESTORED, restored);
            Map<Failure, Duration> set = new EnumMap<>(Failure.class);
            given.forEach((failure, target) -> {
                if (target != null) {
                    set.put(failure, target);
                }
            });
            return set;
        }
    }

    /**
     * Drills.
     *
     * @param window When a drill with a leadership transfer starts automatically, once a week for the whole cluster,
     *     such as 'TUE-THU 10:00-16:00 Europe/Berlin'. Default: never.
     * @param supervised Whether a supervisor, such as systemd or Kubernetes, restarts this process when it ends.
     *     Drills may end the process then.
     * @param abortAfter Time of failed reads by callers after which a drill is aborted, unless the failure has a
     *     target. Default: 10s.
     * @param settle How long the set of in-sync nodes of a group must have been unchanged before a drill. Default: 1m.
     */
    record Drills(
            @Nullable String window,
            @DefaultValue("false") boolean supervised,
            @Nullable Duration abortAfter,
            @Nullable Duration settle) {
        Drills {
            if (window != null && !window.isBlank()) {
                window(window);
            }
        }

        private static DrillWindow window(String text) {
            try {
                return DrillWindow.parse(text);
            } catch (IllegalArgumentException e) {
                throw new InvalidPropertyException(
                        "handover.drills.window",
                        String.valueOf(e.getMessage()),
                        "Use days, times and a zone, such as 'TUE-THU 10:00-16:00 Europe/Berlin', or leave it out.");
            }
        }

        DrillOptions options() {
            DrillOptions options = DrillOptions.DEFAULTS
                    .withWindow(window == null || window.isBlank() ? null : window(window))
                    .withSupervised(supervised);
            options = abortAfter == null ? options : options.withAbortAfter(abortAfter);
            return settle == null ? options : options.withSettle(settle);
        }
    }

    /**
     * Traces.
     *
     * @param propagate Whether a command carries the context of its trace to each replica that applies it, which adds
     *     about a hundred bytes to each traced command. Every node of the group must run a release of the starter that
     *     supports this, even if it does not set the property.
     */
    public record Tracing(@DefaultValue("false") boolean propagate) {}

    /**
     * Answers to HTTP requests.
     *
     * @param problemDetails Whether a request whose controller or filter throws an exception of Handover is answered
     *     with a status that says whether the client may send it again (503 with Retry-After, 504 or 422) and a problem
     *     detail.
     */
    record Web(@DefaultValue("true") boolean problemDetails) {}

    /**
     * Files of the logs.
     *
     * @param segmentSize Size of one file of a log. Default: 64MB.
     * @param reserve Space that must stay free on the disk. Default: 64MB.
     */
    record Storage(@Nullable DataSize segmentSize, @Nullable DataSize reserve) {
        Storage {
            PropertyValues.checkSize("handover.storage.segment-size", segmentSize, Long.MAX_VALUE, "64MB");
        }
    }

    /**
     * Archive.
     *
     * @param store Where the groups are archived: 'file:/mnt/backup', 's3://bucket/prefix', or what an
     *     ArchiveStoreProvider opens. Use the same on every node. Disposable instances also keep their
     *     newest state in the database. Default: the ArchiveStore bean, or none.
     * @param besideTable Only true is accepted: disposable instances always keep their table beside the store.
     *     Default: true.
     * @param keys Keys that encrypt the archive, each as NAME:KEY with 32 bytes in Base64. The first one encrypts, all
     *     of them decrypt. Default: no encryption.
     * @param interval Longest time until a change is uploaded. Default: 1s.
     * @param retention How far back a group can be restored. Default: 30d.
     * @param backlog How much log a node keeps only for the archive, while the archive cannot be reached. Default: 4GB.
     * @param rehearse Whether the application restores its groups from the archive instead of joining them, reports how
     *     long that took and what would have been lost, and ends.
     */
    public record Archive(
            @Nullable String store,
            @Nullable Boolean besideTable,
            @Nullable List<String> keys,
            @Nullable Duration interval,
            @Nullable Duration retention,
            @Nullable DataSize backlog,
            @DefaultValue("false") boolean rehearse) {}

    /**
     * ZooKeeper.
     *
     * @param connectString Servers as host:port, with an optional chroot at the end: 'zk1:2181,zk2:2181/shop'. Default:
     *     none.
     * @param embedded Whether the application runs its own ZooKeeper, for development. Nothing else has to be set then.
     *     While this process is stopped, no failover is possible.
     * @param port Port of the embedded ZooKeeper on the loopback interface, for instances in other directories on this
     *     host. Default: a free one, which stays the same after a restart.
     * @param dataDirectory Data directory of the embedded ZooKeeper. Instances on this host with the same directory
     *     share the ZooKeeper. Default: 'handover-data/zookeeper'.
     * @param sessionTimeout Time without contact after which ZooKeeper removes this process from the members. An
     *     election waits that long for a dead leader. The failover of a group does not depend on it. Default: 10s.
     * @param username User by which this process authenticates itself to ZooKeeper (digest scheme), for the node and
     *     for the election. All instances need the same one, and only they may then change the znodes that are created.
     *     Default: none.
     * @param password Password of handover.zookeeper.username. It goes to the server in clear text, so use TLS with it.
     *     Default: none.
     * @param acl Access list of the znodes that are created, in the form 'scheme:id:permissions' of zkCli.sh, such as
     *     'x509:CN=orders-1:cdrwa'. Default: only the user has access, or every client if there is no user.
     * @param ssl TLS to ZooKeeper.
     */
    public record Zookeeper(
            @Nullable List<String> connectString,
            @DefaultValue("false") boolean embedded,
            @Nullable String port,
            @Nullable String dataDirectory,
            @Nullable Duration sessionTimeout,
            @Nullable String username,
            @Nullable String password,
            @Nullable List<String> acl,
            @DefaultValue ZookeeperSsl ssl) {
        public Zookeeper {
            if (embedded && ssl.bundle != null) {
                throw new InvalidPropertyException(
                        ZookeeperSsl.KEY,
                        "is '" + ssl.bundle + "' beside handover.zookeeper.embedded=true",
                        "The embedded ZooKeeper is for development, has no TLS and listens on loopback: leave the"
                                + " bundle out, or name servers in handover.zookeeper.connect-string.");
            }
            String servers = connectString == null ? "" : String.join(",", connectString);
            if (!servers.isBlank() && ZooKeeperSupport.FOUND != null) {
                ZooKeeperSupport.FOUND.checkConnectString(servers);
            }
            if (embedded && !servers.isBlank()) {
                throw new InvalidPropertyException(
                        "handover.zookeeper.embedded",
                        "is true beside the connect string '" + servers + "'",
                        "Use the embedded ZooKeeper for development, or those of handover.zookeeper.connect-string,"
                                + " and leave the other property out.");
            }
            boolean ofKubernetes = port != null && port.startsWith("tcp://"); // set for a service handover-zookeeper
            if (embedded || !ofKubernetes) {
                PropertyValues.checkPort(
                        "handover.zookeeper.port", PropertyValues.portNumber("handover.zookeeper.port", port));
            }
            PropertyValues.checkPositive("handover.zookeeper.session-timeout", sessionTimeout, "10s");
            checkAccess(username, password, acl);
        }

        /** Returns whether there are settings for connections to a ZooKeeper that runs elsewhere. */
        boolean hasAccessSettings() {
            return username != null || acl != null || sessionTimeout != null || ssl.bundle != null;
        }

        private static void checkAccess(
                @Nullable String username, @Nullable String password, @Nullable List<String> acl) {
            if ((username == null) != (password == null)) {
                throw new InvalidPropertyException(
                        username == null ? "handover.zookeeper.password" : "handover.zookeeper.username",
                        "is one half of the credentials",
                        "Set handover.zookeeper.username and handover.zookeeper.password, or neither.");
            }
            if (ZooKeeperSupport.FOUND != null) {
                ZooKeeperSupport.FOUND.checkAccess(username, password, acl);
            }
        }

        /** Returns the port of the embedded ZooKeeper; 0 for any free one. */
        public int embeddedPort() {
            Integer given = PropertyValues.portNumber("handover.zookeeper.port", port);
            return given == null ? 0 : given;
        }

        public String requiredConnectString() {
            if (connectString == null) {
                throw new InvalidPropertyException(
                        VoterSetting.KEY,
                        "is not set, and no ZooKeeper is named instead",
                        VoterSetting.REMEDY_WITH_ZOOKEEPER);
            }
            return PropertyValues.required(
                    "handover.zookeeper.connect-string",
                    String.join(",", connectString),
                    VoterSetting.REMEDY_WITH_ZOOKEEPER);
        }

        public Path directory() {
            return dataDirectory == null
                    ? DEVELOPMENT.resolve("zookeeper")
                    : PropertyValues.directory("handover.zookeeper.data-directory", dataDirectory);
        }
    }

    /**
     * An election without a log, for work that only one instance does. If there is a group, let its leader do that
     * work.
     *
     * @param path Znode of the election, such as /jobs/billing. There is a LeaderElection bean when this is set.
     *     Default: none.
     * @param candidate Name of this process in the election. Default: handover.node-id.
     * @param priority Candidates with a higher priority come first when the next leader is elected.
     * @param zone Zone of this process. Candidates in the zone of the last leader come first. Default: none.
     * @param fastTakeOver Address as host:port by which the other candidates notice the end of this process within
     *     milliseconds. Port 0 selects a free one. Default: off.
     * @param recordDirectory Directory in which this candidate records the failovers of the election that it sees.
     *     Default: none, so nothing is recorded.
     */
    public record Election(
            @Nullable String path,
            @Nullable String candidate,
            @DefaultValue("0") int priority,
            @DefaultValue("") String zone,
            @Nullable String fastTakeOver,
            @Nullable String recordDirectory) {
        public Election {
            if (recordDirectory != null && !recordDirectory.isBlank()) {
                PropertyValues.directory("handover.election.record-directory", recordDirectory);
            }
        }

        /** Returns where failovers are recorded; null if they are not. */
        public @Nullable Path records() {
            return recordDirectory == null || recordDirectory.isBlank() ? null : Path.of(recordDirectory);
        }

        public @Nullable InetSocketAddress fastTakeOverAddress() {
            if (fastTakeOver == null) {
                return null;
            }
            int colon = fastTakeOver.lastIndexOf(':');
            String port = fastTakeOver.substring(colon + 1);
            boolean hasScheme = fastTakeOver.contains("/");
            if (colon < 1 || hasScheme || !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65535) {
                throw new InvalidPropertyException(
                        "handover.election.fast-take-over",
                        "'" + fastTakeOver + "' is not host:port",
                        "Give an address of this host that the other candidates can dial, for example 10.0.0.1:7102.");
            }
            return new InetSocketAddress(fastTakeOver.substring(0, colon), Integer.parseInt(port));
        }
    }

    /**
     * Addresses of this node for the other nodes.
     *
     * @param host Address or name on which this node listens. The other nodes must be able to dial it, unless
     *     handover.transport.advertised-host is set. Required if no default applies. Default: this node's host in
     *     handover.voters; all interfaces with the database; 127.0.0.1 if all voters are on this host or ZooKeeper is
     *     embedded.
     * @param port Port on which this node listens; 0 selects a free one. Required if no default applies. Default: this
     *     node's port in handover.voters; otherwise a free one for disposable instances, with the database, if all
     *     voters are on this host, or if ZooKeeper is embedded.
     * @param advertisedHost Address that the other nodes dial. Set it behind address translation, or when this node
     *     listens on all interfaces. Default: where this node listens, or with the database the address of this host.
     * @param advertisedPort Port that the other nodes dial. Needs handover.transport.advertised-host. Default: the port
     *     on which this node listens.
     * @param maxFrameSize Largest message between nodes. It must be larger than handover.max-command-size. Default:
     *     16MB.
     * @param secret Secret by which voters and the nodes of two sites recognise each other: at least 32 random
     *     characters, the same on all nodes. They need it unless handover.ssl.bundle is set. Default: the environment
     *     variable HANDOVER_SECRET.
     */
    public record Transport(
            @Nullable String host,
            @Nullable String port,
            @Nullable String advertisedHost,
            @Nullable Integer advertisedPort,
            @Nullable DataSize maxFrameSize,
            @Nullable String secret) {
        public Transport {
            PropertyValues.checkSize("handover.transport.max-frame-size", maxFrameSize, Integer.MAX_VALUE, "16MB");
            host = PropertyValues.stripped(host);
            PropertyValues.checkHost("handover.transport.host", host);
            advertisedHost = advertisedHost == null || advertisedHost.isBlank() ? null : advertisedHost;
            PropertyValues.checkHost("handover.transport.advertised-host", advertisedHost);
            PropertyValues.checkPort(
                    "handover.transport.port", PropertyValues.portNumber("handover.transport.port", port));
            PropertyValues.checkPort("handover.transport.advertised-port", advertisedPort);
            if (advertisedPort != null && advertisedHost == null) {
                throw new InvalidPropertyException(
                        "handover.transport.advertised-port",
                        advertisedPort + " stands alone",
                        "Set handover.transport.advertised-host, too.");
            }
        }

        String requiredHost() {
            return PropertyValues.required(
                    "handover.transport.host",
                    host,
                    "Name an address of this host by which the other nodes can dial it, for example 10.0.0.1.");
        }

        int requiredPort() {
            Integer given = PropertyValues.portNumber("handover.transport.port", port);
            return PropertyValues.required(
                    "handover.transport.port",
                    given,
                    "Choose the port for the traffic between the nodes, for example 7101; 0 has the system choose a"
                            + " free one.");
        }
    }

    /**
     * TLS between the nodes.
     *
     * @param bundle Name of the SSL bundle with this node's key and certificate, and the authorities of the other
     *     nodes. The certificate names the node; disposable instances share one. Set it on all nodes or on none.
     *     Default: TLS with keys that the nodes make.
     */
    public record Ssl(@Nullable String bundle) {
        public Ssl {
            notBlank("handover.ssl.bundle", bundle);
        }

        private static void notBlank(String key, @Nullable String bundle) {
            if (bundle != null && bundle.isBlank()) {
                throw new InvalidPropertyException(
                        key, "is empty", "Name a bundle of spring.ssl.bundle, or leave the property out.");
            }
        }
    }

    /**
     * TLS to ZooKeeper.
     *
     * @param bundle Name of the SSL bundle with the authority of ZooKeeper's servers, and with the key and certificate
     *     of this process, unless the servers have ssl.clientAuth=none. The connect string must name the servers'
     *     secure port. Default: no TLS, unless ZooKeeper's system properties switch it on.
     */
    public record ZookeeperSsl(@Nullable String bundle) {
        public static final String KEY = "handover.zookeeper.ssl.bundle";

        public ZookeeperSsl {
            Ssl.notBlank(KEY, bundle);
        }
    }

    public NodeId requiredNodeId() {
        if (nodeId != null && nodeId.isEmpty()) {
            return PropertyValues.node(nodeId); // throws an exception that explains what a node's name must look like
        }
        if (nodeId == null && (isAlone() || isDisposable())) { // the latter in tests and rehearsals only
            return NodeId.of("local");
        }
        return PropertyValues.node(PropertyValues.required(
                "handover.node-id",
                nodeId,
                "Give this process a name that is unique in its cluster and kept over restarts, for example"
                        + " orders-1."));
    }

    public Path requiredDataDirectory() {
        if (dataDirectory == null && isDevelopment()) {
            return DEVELOPMENT.resolve(requiredNodeId().value());
        }
        return PropertyValues.directory(
                "handover.data-directory",
                PropertyValues.required(
                        "handover.data-directory",
                        dataDirectory,
                        "Choose a directory that outlives restarts of this process, for example /var/lib/orders."));
    }

    public Duration commandTimeoutOrDefault() {
        return commandTimeout == null ? DEFAULT_COMMAND_TIMEOUT : commandTimeout;
    }
}
