package dev.handover.continuity.internal.risk;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.clock.ClockComparison;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.coordination.VoterStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster from which its risks follow.
 *
 * @param members the nodes that run
 * @param profiles also those of nodes that do not run
 * @param configurations those of all groups
 * @param servers the voters or ZooKeeper's servers, each with its host; empty if they are not known
 * @param voters null if the configuration store is another service
 * @param adminOptions with which {@code ha-admin} reaches the cluster
 * @param storeProblem why the store could not be read, so that these facts are older; empty if it could
 */
public record ClusterFacts(
        Instant now,
        SortedMap<NodeId, Member> members,
        SortedMap<NodeId, Profile> profiles,
        SortedMap<GroupId, Configuration> configurations,
        SortedMap<String, String> servers,
        @Nullable VoterStatus voters,
        ClockCheck clocks,
        String adminOptions,
        String storeProblem) {
    /** Name of the part of a profile that marks its node as disposable. */
    public static final String DISPOSABLE = "handover.disposable";

    /** Name of the part with a line for each kind of a disposable node's groups with state: what they guarantee. */
    public static final String GUARANTEES = "handover.guarantees";

    /** Name of the part that says which groups can lose writes if all members are killed, or {@link #LOSES_NOTHING}. */
    public static final String LOSES = "handover.loses";

    public static final String LOSES_NOTHING = "(nothing)";

    /** Name of the part with the setting with which the node's database can lose commits; empty if there is none. */
    public static final String UNSAFE_SETTING = "handover.unsafe-setting";

    /** A running node writes its profile every hour. An older one is that of a release that it ran before. */
    private static final Duration VALID = Duration.ofDays(1);

    /** Creates the facts. Marks the profiles of the members as running. */
    public static ClusterFacts of(
            Instant now,
            List<Member> members,
            Stored stored,
            @Nullable VoterStatus voters,
            String adminOptions,
            String storeProblem) {
        SortedMap<NodeId, Member> running = new TreeMap<>();
        members.forEach(member -> running.put(member.node(), member));
        SortedMap<NodeId, Profile> profiles = new TreeMap<>();
        stored.profiles()
                .forEach((node, profile) ->
                        profiles.put(node, at(profile, running.containsKey(node), profile.written())));
        profiles.values().removeIf(profile -> !profile.running() && isDisposable(profile));
        return new ClusterFacts(
                now,
                running,
                profiles,
                new TreeMap<>(stored.configurations()),
                stored.servers(),
                voters,
                stored.clocks(),
                adminOptions,
                storeProblem);
    }

    /** Returns whether the node of this profile never returns after its end. */
    public static boolean isDisposable(Profile profile) {
        return profile.part(DISPOSABLE).isPresent();
    }

    /** Returns whether a group can lose writes if all its members are killed while this node leads. */
    public static boolean mayLoseWrites(Profile profile, GroupId group) {
        return profile.part(LOSES)
                .map(names -> List.of(names.split(" ", -1)))
                .map(names -> names.contains(group.value()) || names.contains("*"))
                .orElse(true);
    }

    /** Returns whether the node runs and is disposable. */
    public boolean isDisposable(NodeId node) {
        Member member = members.get(node);
        return member != null && "true".equals(member.attributes().get(MemberAttributes.DISPOSABLE));
    }

    /** What is read from the configuration store. */
    public record Stored(
            Map<NodeId, Profile> profiles,
            Map<GroupId, Configuration> configurations,
            SortedMap<String, String> servers,
            ClockCheck clocks) {
        public static final Stored NONE = new Stored(Map.of(), Map.of(), new TreeMap<>(), ClockComparison.GOOD);
    }

    /** Returns the profile of a running node; empty if it does not run, or its release writes none. */
    Optional<Profile> current(NodeId node) {
        return Optional.ofNullable(profiles.get(node))
                .filter(profile ->
                        profile.running() && profile.written().plus(VALID).isAfter(now));
    }

    /** Returns the profiles of the running nodes. */
    List<Profile> current() {
        return members.keySet().stream().flatMap(node -> current(node).stream()).toList();
    }

    /** Returns the in-sync nodes of a group that run, sorted. */
    List<NodeId> copies(Configuration configuration) {
        return configuration.inSync().stream()
                .map(ReplicaId::node)
                .filter(members::containsKey)
                .sorted()
                .toList();
    }

    /** Returns whether a database is the configuration store. */
    boolean hasDatabase() {
        return adminOptions.startsWith("--database ");
    }

    /** Returns the command line of {@code ha-admin} for this cluster. */
    public String admin(String command) {
        return ("ha-admin " + command + " " + adminOptions).strip();
    }

    /** Returns the part of these facts that was read from the configuration store. */
    public Stored stored() {
        return new Stored(profiles, configurations, servers, clocks);
    }

    /** Returns the same facts with other configurations. */
    public ClusterFacts with(SortedMap<GroupId, Configuration> others) {
        return new ClusterFacts(now, members, profiles, others, servers, voters, clocks, adminOptions, storeProblem);
    }

    /** Returns a copy of a profile with other values for what changes without a change of the node. */
    public static Profile at(Profile profile, boolean isRunning, Instant time) {
        return new Profile(
                profile.node(),
                isRunning,
                profile.started(),
                time,
                profile.release(),
                profile.version(),
                profile.host(),
                profile.machine(),
                profile.zone(),
                profile.address(),
                profile.dataDirectory(),
                profile.groups(),
                profile.groupCount(),
                profile.archive(),
                profile.archiveEncrypted(),
                profile.adminOptions(),
                profile.risks(),
                profile.parts());
    }
}
