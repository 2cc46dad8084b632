package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.admin.PlanFacts.Archive;
import dev.handover.admin.PlanFacts.Node;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.GroupKind;
import dev.handover.replication.voters.internal.Voters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Writes the recovery plan of a cluster, from what its configuration store has and its nodes report. */
final class PlanCommand {
    private final SortedMap<GroupId, Configuration> groups;
    private final Map<NodeId, InetSocketAddress> voters;
    private final Map<NodeId, Member> members = new TreeMap<>();
    private final Map<NodeId, Profile> profiles = new TreeMap<>();

    private PlanCommand(SortedMap<GroupId, Configuration> groups, Map<NodeId, InetSocketAddress> voters) {
        this.groups = groups;
        this.voters = voters;
    }

    static ExitCode run(Arguments arguments, ConfigurationStore store, Output output) throws IOException {
        Continuity continuity = RisksCommand.read(store);
        String list = arguments.get("--voters");
        PlanCommand command = new PlanCommand(
                new TreeMap<>(Store.configurations(store, Store.answer(store.groups(), store))),
                list == null ? Map.of() : Voters.parse(list).addresses());
        if (command.groups.isEmpty()) {
            throw new IOException(
                    "no group is stored there, so there is nothing to plan; check " + Store.options(store));
        }
        Nodes.announced(store).forEach(member -> command.members.put(member.node(), member));
        continuity.profiles().all().forEach(profile -> command.profiles.put(profile.node(), profile));
        List<GroupId> disposable = new ArrayList<>();
        for (GroupId group : command.groups.keySet()) {
            if (Store.answer(GroupKind.isDisposable(store, group), store)) {
                disposable.add(group);
            }
        }
        PlanShell shell = new PlanShell(arguments);
        Markdown out = new Markdown();
        Nodes.Access access = new Nodes.Access(store, Nodes.cluster(arguments), Nodes.Security.of(arguments));
        PlanOverview.title(out, Environment.ofHolder(store).now(), new StatusCommand(access).verdict());
        if (disposable.size() == command.groups.size()) {
            PlanDisposable plan = new PlanDisposable(out, command.facts(arguments), shell, command.profiles.values());
            plan.overview();
            plan.recoveries();
            new PlanRecords(out, continuity).write();
            output.document("plan", out.toString());
            return ExitCode.DONE;
        } else if (!disposable.isEmpty()) {
            disposable.forEach(command.groups::remove);
            output.say("The plan is not complete: it leaves out the disposable groups " + disposable
                    + ". Give their instances a cluster name of their own.");
        }
        PlanFacts facts = command.facts(arguments);
        PlanOverview overview = new PlanOverview(out, facts, shell);
        overview.beforeProcedures();
        new PlanRecoveries(out, facts, shell).write();
        overview.afterProcedures();
        new PlanRecords(out, continuity).write();
        output.document("plan", out.toString());
        overview.gaps().forEach(gap -> output.say("The plan is not complete: " + gap));
        return ExitCode.DONE;
    }

    private PlanFacts facts(Arguments arguments) {
        return new PlanFacts(nodes(), groups, otherSite(), arguments.has(Database.OPTION));
    }

    private String otherSite() {
        return profiles.values().stream()
                .sorted(Comparator.comparing(profile -> !profile.running()))
                .flatMap(profile -> profile.part(Profile.OTHER_SITE).stream())
                .findFirst()
                .orElse("");
    }

    private List<Node> nodes() {
        SortedSet<NodeId> ids = new TreeSet<>(voters.keySet());
        ids.addAll(members.keySet());
        ids.addAll(profiles.keySet());
        groups.values().forEach(group -> ids.addAll(PlanFacts.inSync(group)));
        return ids.stream()
                .map(id -> node(id, members.get(id), profiles.get(id)))
                .filter(node -> node.votes() || !node.groups().isEmpty() || (node.runs() && node.described()))
                .toList();
    }

    private Node node(NodeId id, @Nullable Member member, @Nullable Profile profile) {
        InetSocketAddress voter = voters.get(id);
        String address = voter != null
                ? address(voter.getHostString(), voter.getPort())
                : member != null ? address(member.host(), member.port()) : profile != null ? profile.address() : "";
        SortedSet<GroupId> own = groupsOf(id, member, profile);
        if (profile == null) {
            Map<String, String> attributes = member == null ? Map.of() : member.attributes();
            return new Node(
                    id,
                    address.replaceFirst(":[0-9]+$", ""),
                    attributes.getOrDefault(MemberAttributes.ZONE, ""),
                    address,
                    "",
                    "",
                    voter != null,
                    member != null,
                    false,
                    own,
                    null);
        }
        String release = (profile.version().isEmpty() ? "" : "application " + profile.version() + " ")
                + (profile.release().isEmpty() ? "" : "Handover " + profile.release());
        return new Node(
                id,
                profile.host(),
                profile.zone(),
                address,
                release.strip(),
                profile.dataDirectory(),
                voter != null,
                member != null,
                true,
                own,
                profile.archive().isEmpty() ? null : new Archive(profile.archive(), profile.archiveEncrypted()));
    }

    private SortedSet<GroupId> groupsOf(NodeId id, @Nullable Member member, @Nullable Profile profile) {
        SortedSet<GroupId> own = new TreeSet<>();
        groups.forEach((group, stored) -> {
            boolean joined = (member != null && member.logs().containsKey(group))
                    || (profile != null && profile.groups().contains(group));
            if (PlanFacts.inSync(stored).contains(id) || (joined && !stored.isRemoved(id))) {
                own.add(group);
            }
        });
        return own;
    }

    private static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
