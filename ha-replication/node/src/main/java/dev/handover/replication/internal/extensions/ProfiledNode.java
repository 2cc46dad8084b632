package dev.handover.replication.internal.extensions;

import dev.handover.Configuration;
import dev.handover.Expiring;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.continuity.internal.support.ProfileHost;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.FollowerStatus;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives the profile and the risks access to the state of a node. Any thread. */
final class ProfiledNode implements ProfileHost {
    private final NodeRuntime node;
    private final Function<GroupId, Optional<ArchiveStatus>> archives;
    private final Setup setup;

    /** Describes a node whose transport has started. */
    ProfiledNode(
            NodeRuntime node, Function<GroupId, Optional<ArchiveStatus>> archives, Path directory, long reserveBytes) {
        this.node = node;
        this.archives = archives;
        ArchiveSettings archive = node.options().archive();
        setup = new Setup(
                node.self(),
                node.options().attributes(),
                text(node.address()),
                directory.toAbsolutePath(),
                reserveBytes,
                archive == null ? "" : archive.store().location(),
                archive != null && archive.keys().encrypts(),
                adminOptions(node));
    }

    private static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    private static String adminOptions(NodeRuntime node) {
        String cluster = node.options().cluster();
        boolean hasTls =
                node.transport() instanceof Expiring tls && !tls.expiries().isEmpty();
        String store = node.configurationStore().adminOptions();
        boolean isNamed = store.startsWith("--database ") && store.endsWith(" --cluster " + cluster);
        return store
                + (cluster.equals("default") || isNamed ? "" : " --node-cluster " + cluster)
                + (hasTls ? " --tls-certificate FILE --tls-key FILE --tls-trust FILE" : "");
    }

    @Override
    public Setup setup() {
        return setup;
    }

    @Override
    public ConfigurationStore store() {
        return node.configurationStore();
    }

    @Override
    public long clockMillis() {
        return node.wallClockMillis();
    }

    @Override
    public boolean isRegistered() {
        return node.hasUniqueId()
                && node.idCheck().refusal() == null
                && !node.shutdown().hasBegun();
    }

    @Override
    public List<Member> members() {
        return node.members();
    }

    @Override
    public SortedMap<GroupId, String> groups() {
        SortedMap<GroupId, String> groups = new TreeMap<>();
        node.replicas()
                .forEach(replica ->
                        groups.put(replica.group(), replica.appliedState().release()));
        return groups;
    }

    @Override
    public Map<GroupId, Configuration> configurations() {
        Map<GroupId, Configuration> known = new HashMap<>();
        for (Replica replica : node.replicas()) {
            Standing standing = replica.standing();
            if (standing.configuration() != null && standing.fault() == null) { // a stopped replica learns no more
                known.put(replica.group(), standing.configuration());
            }
        }
        return known;
    }

    @Override
    public List<Lag> lags() {
        List<Lag> lags = new ArrayList<>();
        for (Replica replica : node.replicas()) {
            GroupStatus status = replica.status();
            long committed = Math.min(status.commitIndex(), status.lastIndex());
            if (status.fault() == null && committed > status.appliedIndex()) {
                lags.add(new Lag(replica.group(), node.self(), true, committed - status.appliedIndex()));
            }
            for (FollowerStatus follower : status.followers()) {
                // One that has acknowledged nothing yet is receiving a snapshot.
                if (follower.reachable() && follower.durableIndex() > 0 && follower.durableIndex() < committed) {
                    lags.add(
                            new Lag(replica.group(), follower.id().node(), false, committed - follower.durableIndex()));
                }
            }
        }
        return lags;
    }

    @Override
    public SortedMap<GroupId, String> archiveProblems() {
        SortedMap<GroupId, String> problems = new TreeMap<>();
        for (Replica replica : node.replicas()) {
            archives.apply(replica.group())
                    .filter(ProfiledNode::isFailing)
                    .ifPresent(status -> problems.put(status.group(), status.problem()));
        }
        return problems;
    }

    /** A store that was away for less than a minute is no risk. */
    private static boolean isFailing(ArchiveStatus status) {
        Duration age = status.age();
        return !status.problem().isEmpty()
                && (status.archivedIndex() == 0 || status.damaged() > 0 || age == null || age.toMinutes() > 0);
    }

    @Override
    public String otherSite() {
        OtherSite other = node.options().topology().otherSite();
        return other == null
                ? ""
                : other.nodes().entrySet().stream()
                        .map(each -> each.getKey() + "=" + text(each.getValue()))
                        .collect(Collectors.joining(","));
    }

    @Override
    public SortedMap<GroupId, String> siteProblems() {
        SortedMap<GroupId, String> problems = new TreeMap<>();
        for (Replica replica : node.replicas()) {
            ReplicaSite site = replica.site();
            Standing standing = replica.standing();
            // A stopped replica of the leading site knows nothing of the copy, which the others go on supplying.
            if (site != null && (standing.fault() == null || standing.followsOtherSite())) {
                SiteStatus status = site.status();
                if (!status.isCurrent()) {
                    problems.put(replica.group(), status.detail());
                }
            }
        }
        return problems;
    }

    @Override
    public List<Expiry> expiries() {
        ArchiveSettings archive = node.options().archive();
        List<Expiry> all = new ArrayList<>();
        for (Object part :
                new @Nullable Object[] {node.transport(), store(), archive == null ? null : archive.store()}) {
            if (part instanceof Expiring expiring) {
                all.addAll(expiring.expiries());
            }
        }
        return all;
    }
}
