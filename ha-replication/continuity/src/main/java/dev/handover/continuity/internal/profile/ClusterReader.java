package dev.handover.continuity.internal.profile;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.clock.ClockComparison;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Reads the facts of a cluster from its configuration store. */
public final class ClusterReader {
    private static final Logger LOG = Loggers.of(ClusterReader.class);

    /** Largest number of profiles that are read of nodes that do not run. */
    private static final int MAX_STOPPED = 100;

    /** Number of requests that are sent at the same time. */
    private static final int AT_ONCE = 64;

    private static final Duration KEPT = Duration.ofDays(30);
    private static final long TIMEOUT_SECONDS = 10;

    private ClusterReader() {}

    /** Reads everything once, for a tool. */
    public static CompletableFuture<ClusterFacts> read(Environment environment, ConfigurationStore store) {
        CompletableFuture<List<Member>> first = new CompletableFuture<>();
        Registration watch = store.membership().watch(first::complete);
        return environment
                .timers()
                .orTimeout(first, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenCompleteAsync((members, failure) -> watch.close(), environment.timers())
                .thenCompose(members -> read(environment, store, members, Set.of())
                        .thenApply(stored -> facts(environment.now(), store, members, stored)));
    }

    private static ClusterFacts facts(
            Instant now, ConfigurationStore store, List<Member> members, ClusterFacts.Stored stored) {
        String options = store.adminOptions();
        for (Member member : members) {
            Profile profile = stored.profiles().get(member.node());
            if (profile != null) { // a node also knows its cluster's name, and whether it has TLS
                options = profile.adminOptions();
                break;
            }
        }
        return ClusterFacts.of(now, members, stored, store.voterStatus().orElse(null), options, "");
    }

    /** Reads the profiles, the clocks, the store's servers, and the configurations of groups that are not known. */
    static CompletableFuture<ClusterFacts.Stored> read(
            Environment environment, ConfigurationStore store, List<Member> members, Set<GroupId> known) {
        RecordStore records = store.records();
        List<NodeId> running = members.stream().map(Member::node).toList();
        CompletableFuture<Map<NodeId, Profile>> profiles = stopped(records, running)
                .thenCompose(stopped ->
                        each(Stream.concat(running.stream(), stopped.stream()).toList(), node -> records.read(
                                        ProfileCodec.record(node))
                                .thenApply(found -> found.flatMap(record -> decoded(node, record)))));
        CompletableFuture<Map<GroupId, Configuration>> configurations = groups(store)
                .thenApply(stored -> Stream.concat(
                                members.stream().flatMap(member -> member.logs().keySet().stream()), stored.stream())
                        .filter(group -> !known.contains(group))
                        .distinct()
                        .toList())
                .thenCompose(groups -> each(groups, group -> store.read(group)
                        .thenApply(found -> found.map(VersionedConfiguration::configuration))));
        CompletableFuture<SortedMap<String, String>> servers = store.servers();
        CompletableFuture<ClockCheck> clocks = ClockComparison.read(records, running);
        return CompletableFuture.allOf(profiles, configurations, servers, clocks)
                .thenApply(all -> new ClusterFacts.Stored(
                        environment.join(profiles),
                        environment.join(configurations),
                        environment.join(servers),
                        environment.join(clocks)));
    }

    /** Returns the stored groups, which include those of which no node runs. */
    private static CompletableFuture<List<GroupId>> groups(ConfigurationStore store) {
        try {
            return store.groups();
        } catch (UnsupportedOperationException e) {
            LOG.trace("only the groups of running nodes are read", e);
            return CompletableFuture.completedFuture(List.of());
        }
    }

    /** Returns the nodes that have a profile and do not run. */
    private static CompletableFuture<List<NodeId>> stopped(RecordStore records, List<NodeId> running) {
        CompletableFuture<SortedSet<String>> names;
        try {
            names = records.names();
        } catch (UnsupportedOperationException e) {
            LOG.trace("only the profiles of running nodes are read", e);
            return CompletableFuture.completedFuture(List.of());
        }
        return names.thenApply(all -> all.stream()
                .filter(name -> name.startsWith(ProfileCodec.PREFIX))
                .flatMap(name -> node(name.substring(ProfileCodec.PREFIX.length())).stream())
                .filter(node -> !running.contains(node))
                .limit(MAX_STOPPED)
                .toList());
    }

    private static Optional<NodeId> node(String name) {
        try {
            return Optional.of(NodeId.of(name));
        } catch (IllegalArgumentException e) {
            LOG.debug("the record {}{} is no profile: {}", ProfileCodec.PREFIX, name, e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the profile in a record; empty if it is damaged, or has a format that this release cannot read. */
    static Optional<Profile> decoded(NodeId node, VersionedRecord record) {
        try {
            return Optional.of(ProfileCodec.decode(record.content()))
                    .filter(profile -> profile.node().equals(node));
        } catch (IllegalArgumentException e) {
            LOG.debug("the profile of node {} cannot be read, and counts as missing: {}", node, e.getMessage());
            return Optional.empty();
        }
    }

    private static <K, V> CompletableFuture<Map<K, V>> each(
            List<K> keys, Function<K, CompletableFuture<Optional<V>>> read) {
        Map<K, V> found = new ConcurrentHashMap<>();
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < keys.size(); from += AT_ONCE) {
            List<K> some = keys.subList(from, Math.min(keys.size(), from + AT_ONCE));
            done = done.thenCompose(before -> CompletableFuture.allOf(some.stream()
                    .map(key -> read.apply(key).thenAccept(value -> value.ifPresent(it -> found.put(key, it))))
                    .toArray(CompletableFuture[]::new)));
        }
        return done.thenApply(all -> found);
    }

    /** Deletes the profiles of nodes that have not run for 30 days. A node that has just returned keeps its profile. */
    static void tidy(RecordStore records, ClusterFacts facts) {
        Predicate<Profile> isOld = profile -> profile.written().plus(KEPT).isBefore(facts.now());
        for (Profile profile : facts.profiles().values()) {
            if (profile.running() || !isOld.test(profile)) {
                continue;
            }
            String name = ProfileCodec.record(profile.node());
            records.read(name)
                    .thenCompose(found -> found.filter(record -> decoded(profile.node(), record)
                                    .filter(isOld)
                                    .isPresent())
                            .map(record -> records.delete(name, record.version()))
                            .orElse(CompletableFuture.completedFuture(null)))
                    .whenComplete((outcome, failure) -> LOG.debug("deletion of {}: {} {}", name, outcome, failure));
        }
    }
}
